package io.etcdaws;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Loads a second copy of the program and the tests, with changed methods. So a test can watch the program, which needs no hooks. */
public final class RewritingLoader extends ClassLoader {
    /** Gets the name of the method's class, such as {@code io.etcdaws.Samples}. */
    private final BiFunction<String, MethodVisitor, MethodVisitor> rewrite;

    public RewritingLoader(BiFunction<String, MethodVisitor, MethodVisitor> rewrite) {
        super(RewritingLoader.class.getClassLoader());
        this.rewrite = rewrite;
    }

    /** Calls the copy of a static method. Its arguments and its result must have types of the JDK. */
    public Object call(Class<?> type, String name, Object... arguments) throws ReflectiveOperationException {
        Method method = Stream.of(loadClass(type.getName()).getDeclaredMethods())
                .filter(it -> it.getName().equals(name))
                .findFirst()
                .orElseThrow();
        method.setAccessible(true);
        return method.invoke(null, arguments);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.etcdaws.")) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        try (InputStream file = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            new ClassReader(file)
                    .accept(
                            new ClassVisitor(Opcodes.ASM9, writer) {
                                @Override
                                public MethodVisitor visitMethod(
                                        int access,
                                        String method,
                                        String descriptor,
                                        @Nullable String signature,
                                        String @Nullable [] exceptions) {
                                    return rewrite.apply(
                                            name, super.visitMethod(access, method, descriptor, signature, exceptions));
                                }
                            },
                            0);
            byte[] bytes = writer.toByteArray();
            return defineClass(name, bytes, 0, bytes.length, getClass().getProtectionDomain());
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
