package io.etcdaws.cli;

/** The launchers and images of the first two releases make their class archive with this class. */
public final class Rehearsal {
    private Rehearsal() {}

    public static void main(String[] arguments) throws Exception {
        io.etcdaws.startup.Rehearsal.main(arguments);
    }
}
