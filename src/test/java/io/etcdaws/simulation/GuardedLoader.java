package io.etcdaws.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Loads an instrumented copy of the program. Each {@link Guard} method first checks whether it is switched off, and
 * reports its result. All other code is unchanged.
 */
final class GuardedLoader extends ClassLoader {
    private static final String OWN = "io.etcdaws.";
    private static final String GUARD = "io/etcdaws/simulation/Guard";

    GuardedLoader() {
        super(GuardedLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OWN)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        try (InputStream file = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = guarded(name.replace('.', '/'), file.readAllBytes());
            return defineClass(name, bytes, 0, bytes.length, getClass().getProtectionDomain());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] guarded(String owner, byte[] original) {
        Map<String, Guard> guards = Arrays.stream(Guard.values())
                .filter(guard -> guard.owner.equals(owner))
                .collect(Collectors.toMap(guard -> guard.method, guard -> guard));
        if (guards.isEmpty()) {
            return original;
        }
        ClassReader reader = new ClassReader(original);
        ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
        ClassVisitor instrumenter = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                    int access,
                    String name,
                    String descriptor,
                    @Nullable String signature,
                    String @Nullable [] exceptions) {
                MethodVisitor method = super.visitMethod(access, name, descriptor, signature, exceptions);
                Guard guard = guards.get(name);
                String answer = descriptor.substring(descriptor.indexOf(')') + 1);
                return guard == null ? method : new GuardedMethod(method, guard, answer);
            }
        };
        reader.accept(instrumenter, 0);
        return writer.toByteArray();
    }

    private static final class GuardedMethod extends MethodVisitor {
        private final Guard guard;
        private final String answer;

        private GuardedMethod(MethodVisitor next, Guard guard, String answer) {
            super(Opcodes.ASM9, next);
            this.guard = guard;
            this.answer = answer;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            Label on = new Label();
            pushGuard();
            call("isOff", "()Z");
            super.visitJumpInsn(Opcodes.IFEQ, on);
            pushGuard();
            call(answer.equals("Z") ? "permits" : "permission", "()" + answer);
            super.visitInsn(answer.equals("Z") ? Opcodes.IRETURN : Opcodes.ARETURN);
            super.visitLabel(on);
            super.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.ARETURN || opcode == Opcodes.IRETURN) {
                super.visitInsn(Opcodes.DUP);
                pushGuard();
                super.visitInsn(Opcodes.SWAP);
                call("answered", "(" + answer + ")V");
            }
            super.visitInsn(opcode);
        }

        private void pushGuard() {
            super.visitFieldInsn(Opcodes.GETSTATIC, GUARD, guard.name(), "L" + GUARD + ";");
        }

        private void call(String method, String descriptor) {
            super.visitMethodInsn(Opcodes.INVOKEVIRTUAL, GUARD, method, descriptor, false);
        }
    }
}
