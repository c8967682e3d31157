package io.etcdaws.backup.commands;

import com.google.gson.JsonObject;
import io.etcdaws.backup.rules.TimeProof;
import io.etcdaws.backup.rules.undo.UndoCommandLine;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.cli.CommandReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Adds to the plan of an undo what is proven about its time.
 *
 * @param including the undo that includes all writes up to that time
 */
record UndoPlanForTime(UndoPlan plan, TimeProof proof, UndoCommandLine including) implements UndoPlan {
    @Override
    public CommandReport describe() {
        CommandReport report = plan.describe();
        List<String> lines = new ArrayList<>(List.of(report.text().stripTrailing(), proof.line() + "."));
        proof.doubt()
                .ifPresent(it -> lines.addAll(Fix.of("Note that " + it)
                        .then(TimeProof.toInclude(including))
                        .lines()));
        return CommandReport.of(lines, withProof(report));
    }

    @Override
    public Optional<String> question() {
        return plan.question();
    }

    @Override
    public String lastWords() {
        return plan.lastWords();
    }

    @Override
    public CommandReport apply(Consumer<String> progress) throws CommandFailedException {
        CommandReport report = plan.apply(progress);
        return new CommandReport(report.text(), withProof(report), report.exitCode(), report.problem());
    }

    private JsonObject withProof(CommandReport report) {
        record Proof(Optional<Instant> provenUntil, long includingRevision) {}
        return Json.merged(report.json(), new Proof(proof.completeUntil(), proof.including()));
    }
}
