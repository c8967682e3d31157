package io.etcdaws.cli;

/** A command of the command line. Most are a {@link Query} or a {@link Change}. */
public interface Command {
    Usage usage();

    /** Does the work, and returns what is printed. An expected failure is a {@link CommandFailed} or an {@link IOException}. */
    Report run(Session session) throws Exception;
}
