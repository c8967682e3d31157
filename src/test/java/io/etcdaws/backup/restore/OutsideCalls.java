package io.etcdaws.backup.restore;

import io.etcdaws.RewritingLoader;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.lang.invoke.CallSite;
import java.lang.invoke.ConstantCallSite;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Notes the outside calls of one run, and lets some of them fail. Fakes announce their calls. Those of the local disk are seen in a
 * {@link #loader copy of the program}.
 */
public final class OutsideCalls {
    private static final String SELF = OutsideCalls.class.getName().replace('.', '/');
    private static final URL PROGRAM = Objects.requireNonNull(
                    RestoreExecutor.class.getProtectionDomain().getCodeSource())
            .getLocation();

    /** These parts of a file's name differ from run to run. */
    private static final Pattern RANDOM = Pattern.compile("(-scratch-|\\.unfinished-|\\.(?=[0-9]{9}))[0-9a-f-]*");

    /** A scratch directory is made or deleted in one call. Its many steps would double the time of a test. */
    private static final Pattern ON_DISK =
            Pattern.compile("Files\\..*|FileChannel.open|ScratchDirectory.(in|delete.*)");

    private static Optional<OutsideCalls> running = Optional.empty();

    /** A call with its arguments, and how often the run has made it before. */
    record Call(String name, int repetition) {
        boolean isThisOrRepeats(Call earlier) {
            return name.equals(earlier.name) && repetition >= earlier.repetition;
        }
    }

    private final Predicate<Call> failing;
    private final List<Call> made = new ArrayList<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private Path temporary = ScratchDirectory.ON_DISK;

    OutsideCalls(Predicate<Call> failing) {
        this.failing = failing;
    }

    /** The directory stands for {@code /var/tmp}. */
    <T> T during(Path directory, Callable<T> work) throws Exception {
        temporary = directory;
        use(Optional.of(this));
        try {
            return work.call();
        } finally {
            use(Optional.empty());
        }
    }

    private static synchronized void use(Optional<OutsideCalls> calls) {
        running = calls;
    }

    List<Call> made() {
        return made;
    }

    /** Notes a call, and returns whether it fails. */
    static synchronized boolean fails(String call) {
        if (running.isEmpty()) {
            return false;
        }
        OutsideCalls run = running.get();
        String name = RANDOM.matcher(call).replaceAll("$1");
        Call made = new Call(name, run.counts.merge(name, 1, Integer::sum) - 1);
        run.made.add(made);
        return run.failing.test(made);
    }

    /** The same for a call that throws if it fails. */
    static void make(String call) throws IOException {
        if (fails(call)) {
            throw new IOException(call + " has failed");
        }
    }

    /**
     * Copies the program, so that it announces each call of {@code Files}, each {@code FileChannel.open}, each flush and each look at the free space.
     *
     * @param standIns has a static method for each of the replaced ones, whose first parameter is the receiver if there is one
     * @param replaced such as {@code ScratchEtcd.serve}
     */
    static RewritingLoader loader(Class<?> standIns, List<String> replaced) {
        return new RewritingLoader((type, method) -> isOfProgram(type) && !type.endsWith(".ScratchDirectory")
                ? new Rewriter(method, standIns, replaced)
                : method);
    }

    private static boolean isOfProgram(String type) {
        return String.valueOf(RestoreExecutor.class.getResource("/" + type.replace('.', '/') + ".class"))
                .startsWith(PROGRAM.toString());
    }

    // Called by that copy.

    public static synchronized Path temporary() {
        return running.map(it -> it.temporary).orElse(ScratchDirectory.ON_DISK);
    }

    public static long getUsableSpace(FileStore disk) {
        return fails("disk is full") ? 0 : 100L << 30;
    }

    /** A real flush would only cost time. */
    public static void force(FileChannel file, boolean withMetadata) throws IOException {
        make("disk flush");
    }

    public static CallSite link(MethodHandles.Lookup caller, String name, MethodType type, MethodHandle real)
            throws ReflectiveOperationException {
        MethodHandle onDisk = caller.findStatic(
                OutsideCalls.class,
                "onDisk",
                MethodType.methodType(Object.class, String.class, MethodHandle.class, Object[].class));
        return new ConstantCallSite(MethodHandles.insertArguments(
                        onDisk, 0, name, real.asFixedArity().asSpreader(Object[].class, type.parameterCount()))
                .asCollector(Object[].class, type.parameterCount())
                .asType(type));
    }

    /** As in the JDK, a question such as {@code Files.exists} gets the answer false if the disk fails. */
    public static @Nullable Object onDisk(String name, MethodHandle real, Object[] arguments) throws Throwable {
        String paths = Stream.of(arguments)
                .filter(Path.class::isInstance)
                .map(Object::toString)
                .collect(Collectors.joining(" "));
        if (!fails("disk " + name + " " + paths)) {
            return real.invoke(arguments);
        }
        if (name.matches("is.*|exists|notExists")) {
            return false;
        }
        throw new FileSystemException(paths, null, "Input/output error");
    }

    private static final class Rewriter extends MethodVisitor {
        private static final Handle LINK = new Handle(
                Opcodes.H_INVOKESTATIC,
                SELF,
                "link",
                MethodType.methodType(
                                CallSite.class,
                                MethodHandles.Lookup.class,
                                String.class,
                                MethodType.class,
                                MethodHandle.class)
                        .toMethodDescriptorString(),
                false);

        private final String standIns;
        private final List<String> replaced;

        Rewriter(MethodVisitor method, Class<?> standIns, List<String> replaced) {
            super(Opcodes.ASM9, method);
            this.standIns = standIns.getName().replace('.', '/');
            this.replaced = replaced;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode == Opcodes.GETSTATIC && owner.endsWith("/ScratchDirectory") && name.equals("ON_DISK")) {
                super.visitMethodInsn(Opcodes.INVOKESTATIC, SELF, "temporary", "()" + descriptor, false);
            } else {
                super.visitFieldInsn(opcode, owner, name, descriptor);
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            String call = owner.substring(owner.lastIndexOf('/') + 1) + "." + name;
            String asStatic =
                    opcode == Opcodes.INVOKESTATIC ? descriptor : "(L" + owner + ";" + descriptor.substring(1);
            if (ON_DISK.matcher(call).matches()) {
                super.visitInvokeDynamicInsn(
                        name, descriptor, LINK, new Handle(Opcodes.H_INVOKESTATIC, owner, name, descriptor, false));
            } else if (call.equals("FileStore.getUsableSpace") || call.equals("FileChannel.force")) {
                super.visitMethodInsn(Opcodes.INVOKESTATIC, SELF, name, asStatic, false);
            } else if (replaced.contains(call)) {
                super.visitMethodInsn(Opcodes.INVOKESTATIC, standIns, name, asStatic, false);
            } else {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            }
        }
    }
}
