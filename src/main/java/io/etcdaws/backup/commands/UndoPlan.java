package io.etcdaws.backup.commands;

import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.cli.Report;
import java.util.Optional;
import java.util.function.Consumer;

/** What {@code undo} is about to do. */
interface UndoPlan {
    Report describe();

    /** What the operator must confirm; empty if nothing is written. */
    Optional<String> question();

    /** How to go on if a signal ends the process. */
    String lastWords();

    Report apply(Consumer<String> progress) throws CommandFailed;
}
