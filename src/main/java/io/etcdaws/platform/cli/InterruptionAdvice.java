package io.etcdaws.platform.cli;

import java.util.function.Supplier;

/** Tells the operator how to go on if Ctrl-C or a signal ends the process in the middle of a change. */
public final class InterruptionAdvice {
    private final Thread hook;

    public InterruptionAdvice(CommandSession session, Supplier<String> line) {
        hook = new Thread(() -> session.say(line.get()), "etcd-aws-last-words");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** The change has ended, and reports its own result. */
    public void withdraw() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The process is ending already.
        }
    }
}
