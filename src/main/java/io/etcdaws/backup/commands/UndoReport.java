package io.etcdaws.backup.commands;

import com.google.gson.JsonObject;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.KeyUndoAction;
import io.etcdaws.backup.rules.undo.TerminalEscaper;
import io.etcdaws.backup.rules.undo.UndoCommandLine;
import io.etcdaws.backup.undo.KeyDifference;
import io.etcdaws.backup.undo.UndoWriter;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.files.FileErrors;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What {@code undo} prints.
 *
 * @param present etcd's revision when the plan was made
 */
record UndoReport(KeyDifference difference, long present) {
    CommandReport ofPlan() {
        List<String> lines = new ArrayList<>();
        lines.add("Back to revision " + difference.request().revision() + ", read from " + difference.source()
                + ". etcd is at revision " + present + ".");
        for (KeyUndoAction action : KeyUndoAction.values()) {
            long count = difference.count(action);
            if (count > 0) {
                lines.add(heading(action, count) + ":");
                difference.listed(action).forEach(it -> list(it, lines));
                addRest(count - difference.listed(action).size(), lines);
            }
        }
        lines.add(keys(difference.writeCount()) + " to change."
                + (difference.sameCount() == 0
                        ? ""
                        : " No change is needed for " + keys(difference.sameCount()) + "."));
        if (Stream.of(KeyUndoAction.values()).allMatch(it -> difference.count(it) == 0)) {
            lines.addAll((difference.sameCount() == 0 ? whyNoKey() : whyAllAreSame()).lines());
        }
        return CommandReport.of(lines, json());
    }

    private record Source(long revision, String source, long same) {}

    record Group(long count, List<Key> keys) {}

    record Key(String key, Optional<String> now, Optional<String> then) {}

    private record Result(long written, Group changedMeanwhile, Group tooLarge, Optional<String> wayBack) {}

    private Fix whyNoKey() {
        KeyDifference.Request request = difference.request();
        KeySelection keys = request.selection();
        return keys.keyAsPrefix()
                .map(all -> Fix.of(
                        "No key has exactly this name, then or now. For all that begin like it, run",
                        all.undoCommand(request.revision(), request.deletesNew())
                                .asDryRun()))
                .orElse(Fix.of("No key has this prefix, then or now"
                        + (keys.exceptions().isEmpty() ? "" : ", apart from the exceptions") + ". Check its spelling"))
                .then("to undo a deletion, name a moment before it. The command history shows deletions");
    }

    /** People name the moment of the mistake, which includes the mistake. */
    private Fix whyAllAreSame() {
        KeyDifference.Request request = difference.request();
        long last = difference.lastWriteOfSame();
        return last > request.revision()
                ? Fix.NONE
                : Fix.of(
                        "That moment includes the last write, at revision " + last
                                + ". To see the way back to before that write, run",
                        request.selection()
                                .undoCommand(last - 1, request.deletesNew())
                                .asDryRun());
    }

    private static String heading(KeyUndoAction action, long count) {
        return switch (action) {
            case BRING_BACK -> "Bring back " + keys(count) + ", deleted since";
            case REVERT -> "Revert " + keys(count) + ", changed since";
            case DELETE -> "Delete " + keys(count) + ", created since";
            case KEEP_NEW -> "Keep " + keys(count) + ", created since (--delete-new deletes such keys)";
            case KEEP_LEASED -> "Leave " + keys(count) + " with a lease alone";
            case KEEP_LOCK -> "Leave the membership lock of etcd-aws alone";
        };
    }

    private static String field(KeyUndoAction action) {
        return switch (action) {
            case BRING_BACK -> "bringBack";
            case REVERT -> "revert";
            case DELETE -> "delete";
            case KEEP_NEW -> "keepNew";
            case KEEP_LEASED -> "keepLeased";
            case KEEP_LOCK -> "keepLock";
        };
    }

    private static void list(KeyDifference.Listed entry, List<String> lines) {
        lines.add("  " + entry.key().quoted());
        entry.now().ifPresent(it -> lines.add("    now:  " + it));
        entry.then().ifPresent(it -> lines.add("    then: " + it));
    }

    private static void addRest(long count, List<String> lines) {
        if (count > 0) {
            lines.add("  and " + count + " more");
        }
    }

    static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }

    private JsonObject json() {
        Map<String, Group> groups = new LinkedHashMap<>();
        for (KeyUndoAction action : KeyUndoAction.values()) {
            groups.put(field(action), group(difference.count(action), difference.listed(action).stream()));
        }
        return Json.merged(
                new Source(difference.request().revision(), difference.source(), difference.sameCount()), groups);
    }

    static Group group(long count, Stream<KeyDifference.Listed> listed) {
        return new Group(
                count,
                listed.map(it -> new Key(
                                TerminalEscaper.inAscii(it.key().toString()),
                                it.now().map(TerminalEscaper::inAscii),
                                it.then().map(TerminalEscaper::inAscii)))
                        .toList());
    }

    CommandReport ofResult(UndoWriter undo) {
        List<String> lines = new ArrayList<>();
        Group changed = skipped(undo.changed(), "changed by somebody meanwhile", lines);
        Group tooLarge = skipped(undo.tooLarge(), "too large for etcd's --max-request-bytes", lines);
        lines.add(undo.written() == 0 ? "No key was put back." : "Put back " + keys(undo.written()) + ".");
        Optional<UndoCommandLine> wayBack =
                undo.revisionBefore().stream().mapToObj(difference::wayBack).findFirst();
        wayBack.ifPresent(
                it -> lines.addAll(Fix.of("To undo this undo, run", it).lines()));
        JsonObject json = Json.merged(
                json(),
                new Result(undo.written(), changed, tooLarge, wayBack.map(it -> TerminalEscaper.inAscii(it.line()))));
        long skipped = undo.changed().count() + undo.tooLarge().count();
        CommandReport report = CommandReport.of(lines, json);
        return skipped == 0
                ? report
                : report.failing(
                        ExitCode.REFUSED,
                        new Problem(
                                "did not put back " + keys(skipped),
                                Fix.of("see the difference that is left", again().asDryRun())));
    }

    private static Group skipped(UndoWriter.Skipped skipped, String why, List<String> lines) {
        if (skipped.count() > 0) {
            lines.add("Left " + keys(skipped.count()) + " alone, " + why + ":");
            skipped.first().forEach(key -> lines.add("  " + key.quoted()));
            addRest(skipped.count() - skipped.first().size(), lines);
        }
        return group(
                skipped.count(),
                skipped.first().stream().map(key -> new KeyDifference.Listed(key, Optional.empty(), Optional.empty())));
    }

    /** A write whose answer was lost may have been applied, so the way back is shown even if no key is known to be written. */
    CommandReport ofInterruption(UndoWriter undo, ExitCode code, Exception why) {
        Fix wayBack = Fix.of(
                "To undo this undo, also after you have gone on, run",
                difference.wayBack(undo.revisionBefore().orElse(present)));
        return CommandReport.of(wayBack.lines(), ofResult(undo).json())
                .failing(
                        code,
                        problemOf(why)
                                .after("stopped after at least " + undo.written() + " of "
                                        + keys(difference.writeCount()) + ": ")
                                .then(Fix.of("go on", again())));
    }

    static Problem problemOf(Exception failure) {
        return failure instanceof Problem.Source it ? it.problem() : Problem.of(FileErrors.describe(failure));
    }

    /** The way back that a second run prints would leave out the keys of this one. */
    String ofSignal() {
        return Fix.of("Interrupted. Some keys may be put back already. To go on, run", again())
                .then("to undo this undo, also after you have gone on, run", difference.wayBack(present))
                .toString();
    }

    private UndoCommandLine again() {
        KeyDifference.Request request = difference.request();
        return request.selection().undoCommand(request.revision(), request.deletesNew());
    }
}
