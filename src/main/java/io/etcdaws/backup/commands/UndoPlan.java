package io.etcdaws.backup.commands;

import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import java.util.Optional;
import java.util.function.Consumer;

/** What {@code undo} is about to do. */
interface UndoPlan {
    CommandReport describe();

    /** What the operator must confirm; empty if nothing is written. */
    Optional<String> question();

    /** How to go on if a signal ends the process. */
    String lastWords();

    CommandReport apply(Consumer<String> progress) throws CommandFailedException;
}
