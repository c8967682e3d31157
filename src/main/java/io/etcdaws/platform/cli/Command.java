package io.etcdaws.platform.cli;

import java.io.IOException;
import java.util.List;

/** A command of the command line. Most are a {@link ReadOnlyCommand} or a {@link MutatingCommand}. */
public interface Command {
    CommandUsage usage();

    /** Checks that the options and arguments fit together. It runs before {@link #run}, and reads nothing but the command line. */
    default void check(ParsedCommandLine parsedCommandLine) throws UsageException {}

    /** Does the work, and returns what is printed. An expected failure is a {@link CommandFailedException} or an {@link IOException}. */
    CommandReport run(CommandSession session) throws Exception;

    /** Is called instead of {@link #run} if the command line cannot be parsed. The session has no options. */
    default void misused(List<String> words, UsageException problem, CommandSession session) throws IOException {}
}
