import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Rewrites a jar so that its lambdas are not serializable. All Scala lambdas are serializable. The class archive cannot
 * hold such lambdas, so Java generates their classes at each start. etcd-aws never serializes a lambda.
 *
 * <p>The archive cannot hold classes compiled for Java 5 either, such as picocli's, so they are upgraded to Java 8. {@link PlainSwitches}
 * rewrites the switches over types in the same pass.
 *
 * <p>The build runs this step from source: {@code java -cp asm.jar PlainLambdas.java some.jar TIME}. All files get that time.
 */
public final class PlainLambdas {
    private static final String FACTORY = "java/lang/invoke/LambdaMetafactory";

    /** The flags of {@code LambdaMetafactory}. */
    private static final int FLAG_SERIALIZABLE = 1;

    private static final int FLAG_BRIDGES = 4;

    private static final int CLASS_VERSION_WITH_LAMBDAS = Opcodes.V1_8;

    private static final Handle SHORT_FORM = new Handle(
            Opcodes.H_INVOKESTATIC,
            FACTORY,
            "metafactory",
            "(Ljava/lang/invoke/MethodHandles$Lookup;Ljava/lang/String;Ljava/lang/invoke/MethodType;"
                    + "Ljava/lang/invoke/MethodType;Ljava/lang/invoke/MethodHandle;Ljava/lang/invoke/MethodType;)"
                    + "Ljava/lang/invoke/CallSite;",
            false);

    private final FileSystem jar;
    private final ClassLoader loader;
    private final Map<String, Set<String>> methods = new HashMap<>();

    private PlainLambdas(FileSystem jar, ClassLoader loader) {
        this.jar = jar;
        this.loader = loader;
    }

    public static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[0]);
        try (FileSystem jar = FileSystems.newFileSystem(file);
                URLClassLoader loader = new URLClassLoader(new URL[] {file.toUri().toURL()});
                Stream<Path> files = Files.walk(jar.getPath("/"))) {
            PlainLambdas plain = new PlainLambdas(jar, loader);
            for (Path each : files.filter(it -> it.toString().endsWith(".class")).toList()) {
                Files.write(each, plain.rewritten(Files.readAllBytes(each)));
            }
            plain.setTimes(FileTime.from(Instant.parse(arguments[1])));
        }
    }

    /** This file system stores the times in an extra field of each entry. Ant would copy that field, and ignore its own fixed time. */
    private void setTimes(FileTime time) throws IOException {
        try (Stream<Path> files = Files.walk(jar.getPath("/"))) {
            for (Path each : files.filter(Files::isRegularFile).toList()) {
                Files.getFileAttributeView(each, BasicFileAttributeView.class).setTimes(time, time, time);
            }
        }
    }

    private byte[] rewritten(byte[] bytes) {
        ClassReader reader = new ClassReader(bytes);
        int version = reader.readShort(6);
        if (version < Opcodes.V1_6) {
            return modernized(reader);
        }
        if (version < CLASS_VERSION_WITH_LAMBDAS) {
            return bytes;
        }
        // Copies the unchanged parts as they are.
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, new PlainSwitches(writer)) {
                    @Override
                    public MethodVisitor visitMethod(int access, String name, String type, String generic, String[] thrown) {
                        return new CallSites(super.visitMethod(access, name, type, generic, thrown));
                    }
                },
                0);
        return writer.toByteArray();
    }

    /** Adds the stack map frames that newer verifiers require, and raises the class version. */
    private byte[] modernized(ClassReader reader) {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES) {
            @Override
            protected ClassLoader getClassLoader() {
                return loader;
            }
        };
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public void visit(
                            int version, int access, String name, String generic, String parent, String[] interfaces) {
                        super.visit(Opcodes.V1_8, access, name, generic, parent, interfaces);
                    }
                },
                ClassReader.SKIP_FRAMES);
        return writer.toByteArray();
    }

    /** Replaces the {@code altMetafactory} calls of serializable lambdas with plain {@code metafactory} calls. */
    private final class CallSites extends MethodVisitor {
        CallSites(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String type, Handle bootstrap, Object... details) {
            if (isPlainButForSerializing(name, Type.getReturnType(type), bootstrap, details)) {
                super.visitInvokeDynamicInsn(name, type, SHORT_FORM, details[0], details[1], details[2]);
            } else {
                super.visitInvokeDynamicInsn(name, type, bootstrap, details);
            }
        }
    }

    /**
     * Whether the lambda needs {@code altMetafactory} only to be serializable. The details are the interface method's
     * type, the implementation, the instantiated type and the flags. With {@code FLAG_BRIDGES}, the number of bridges
     * and their types follow.
     */
    private boolean isPlainButForSerializing(String name, Type lambda, Handle bootstrap, Object... details) {
        if (!bootstrap.getOwner().equals(FACTORY) || !bootstrap.getName().equals("altMetafactory")) {
            return false;
        }
        int flags = (Integer) details[3];
        if (flags == FLAG_SERIALIZABLE) {
            return true;
        }
        if (flags != (FLAG_SERIALIZABLE | FLAG_BRIDGES)) {
            return false;
        }
        for (Object bridge : Arrays.asList(details).subList(5, details.length)) {
            if (methods(lambda.getInternalName()).contains(name + bridge)) {
                return false;
            }
        }
        return true;
    }

    /** The names and descriptors of an interface's methods, including inherited ones. */
    private Set<String> methods(String type) {
        Set<String> known = methods.get(type);
        if (known != null) {
            return known;
        }
        Set<String> found = new HashSet<>();
        methods.put(type, found);
        try (InputStream content = open(type)) {
            ClassReader reader = new ClassReader(content);
            for (String parent : reader.getInterfaces()) {
                found.addAll(methods(parent));
            }
            reader.accept(
                    new ClassVisitor(Opcodes.ASM9) {
                        @Override
                        public MethodVisitor visitMethod(
                                int access, String name, String type, String generic, String[] thrown) {
                            found.add(name + type);
                            return null;
                        }
                    },
                    ClassReader.SKIP_CODE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }

    private InputStream open(String type) throws IOException {
        Path file = jar.getPath(type + ".class");
        InputStream content = Files.exists(file)
                ? Files.newInputStream(file)
                : ClassLoader.getSystemResourceAsStream(type + ".class");
        if (content == null) {
            throw new IOException("no class " + type);
        }
        return content;
    }
}
