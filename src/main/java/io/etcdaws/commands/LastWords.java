package io.etcdaws.commands;

import io.etcdaws.cli.Session;

/** Tells the operator how to go on if Ctrl-C or a signal ends the process in the middle of a change. */
final class LastWords {
    private final Thread hook;

    LastWords(Session session, String line) {
        hook = new Thread(() -> session.say(line), "etcd-aws-last-words");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** The change has ended, and reports its own result. */
    void withdraw() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The process is ending already.
        }
    }
}
