package io.etcdaws.simulation.program;

import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.simulation.Clients;
import java.util.HashSet;
import java.util.Set;

/** What an operator means by a restore, over all its commands. It follows from the world, and never from what the program makes of it. */
public final class Purpose {
    /** The command that the operator runs, or runs next. */
    RestoreExecutor.Invocation invocation;

    /** Whether the operator wants older data: a moment, an old file, or a snapshot that the operator has named. */
    boolean goesBack;

    boolean acceptsSuspect;

    /** Whether the operator gave {@code --replace} although the data of a node could not be read. */
    boolean replacesUnread;

    /** Whether the command is {@code snapshot bootstrap}. */
    boolean isFirst;

    /** How often the operator has followed advice. */
    int advised;

    /** The writes that were out of reach when the operator agreed to lose what is out of reach. */
    final Set<Clients.Write> givenUp = new HashSet<>();

    Purpose(RestoreExecutor.Invocation invocation) {
        this.invocation = invocation;
        this.goesBack = !invocation.request().until().isLatest();
    }

    boolean acceptsLossOf(Clients.Write write) {
        return goesBack || givenUp.contains(write);
    }
}
