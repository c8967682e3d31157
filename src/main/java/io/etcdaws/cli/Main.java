package io.etcdaws.cli;

/** The main class of the first two releases. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) throws Exception {
        io.etcdaws.startup.Main.main(arguments);
    }
}
