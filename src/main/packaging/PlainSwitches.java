import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Replaces each {@code switch} over types with a chain of {@code instanceof}. The class archive cannot hold such a switch, so Java
 * would generate a class for it in each process. This step can go when the archive holds the call sites of {@code SwitchBootstraps}.
 */
final class PlainSwitches extends ClassVisitor {

    private record Chain(String name, String descriptor, List<Type> cases) {}

    private final List<Chain> chains = new ArrayList<>();
    private String owner = "";
    private boolean isInterface;

    PlainSwitches(ClassVisitor next) {
        super(Opcodes.ASM9, next);
    }

    @Override
    public void visit(int version, int access, String name, String generic, String parent, String[] interfaces) {
        owner = name;
        isInterface = (access & Opcodes.ACC_INTERFACE) != 0;
        super.visit(version, access, name, generic, parent, interfaces);
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String type, String generic, String[] thrown) {
        return new MethodVisitor(Opcodes.ASM9, super.visitMethod(access, name, type, generic, thrown)) {
            @Override
            public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... cases) {
                if (!isSwitchOverTypes(bootstrap, cases)) {
                    super.visitInvokeDynamicInsn(name, descriptor, bootstrap, cases);
                    return;
                }
                Chain chain = new Chain(
                        "typeSwitch$" + chains.size(),
                        descriptor,
                        Stream.of(cases).map(Type.class::cast).toList());
                chains.add(chain);
                super.visitMethodInsn(Opcodes.INVOKESTATIC, owner, chain.name(), descriptor, isInterface);
            }
        };
    }

    /** A switch that also has constants as cases stays as it is. */
    private static boolean isSwitchOverTypes(Handle bootstrap, Object[] cases) {
        return bootstrap.getOwner().equals("java/lang/runtime/SwitchBootstraps")
                && bootstrap.getName().equals("typeSwitch")
                && Stream.of(cases).allMatch(Type.class::isInstance);
    }

    @Override
    public void visitEnd() {
        chains.forEach(this::write);
        super.visitEnd();
    }

    /**
     * Writes a method with the contract of {@code SwitchBootstraps.typeSwitch}. It takes the value and the index of the first case to
     * try. It returns the index of the case that matches, the number of cases if none does, and -1 for null.
     */
    private void write(Chain chain) {
        int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
        MethodVisitor code = super.visitMethod(access, chain.name(), chain.descriptor(), null, null);
        code.visitCode();
        Label notNull = new Label();
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitJumpInsn(Opcodes.IFNONNULL, notNull);
        returnOrGoOn(code, -1, notNull);
        for (int index = 0; index < chain.cases().size(); index++) {
            Label next = new Label();
            code.visitVarInsn(Opcodes.ILOAD, 1);
            code.visitIntInsn(Opcodes.SIPUSH, index);
            code.visitJumpInsn(Opcodes.IF_ICMPGT, next);
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitTypeInsn(Opcodes.INSTANCEOF, chain.cases().get(index).getInternalName());
            code.visitJumpInsn(Opcodes.IFEQ, next);
            returnOrGoOn(code, index, next);
        }
        code.visitIntInsn(Opcodes.SIPUSH, chain.cases().size());
        code.visitInsn(Opcodes.IRETURN);
        code.visitMaxs(2, 2);
        code.visitEnd();
    }

    private static void returnOrGoOn(MethodVisitor code, int result, Label otherwise) {
        code.visitIntInsn(Opcodes.SIPUSH, result);
        code.visitInsn(Opcodes.IRETURN);
        code.visitLabel(otherwise);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
    }
}
