package io.etcdaws.platform.cli;

import java.io.IOException;
import java.util.List;

/** A command of the command line. Most are a {@link Query} or a {@link Change}. */
public interface Command {
    Usage usage();

    /** Checks that the options and arguments fit together. It runs before {@link #run}, and reads nothing but the command line. */
    default void check(Invocation invocation) throws Misuse {}

    /** Does the work, and returns what is printed. An expected failure is a {@link CommandFailed} or an {@link IOException}. */
    Report run(Session session) throws Exception;

    /** Is called instead of {@link #run} if the command line cannot be parsed. The session has no options. */
    default void misused(List<String> words, Misuse problem, Session session) throws IOException {}
}
