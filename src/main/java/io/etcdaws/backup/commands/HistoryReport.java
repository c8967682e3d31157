package io.etcdaws.backup.commands;

import io.etcdaws.backup.namespace.KubernetesObjectDecoder;
import io.etcdaws.backup.rules.deletion.ChangeTimestamp;
import io.etcdaws.backup.rules.deletion.DeletionEvent;
import io.etcdaws.backup.rules.deletion.DeletionEventGrouper;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeyHistoryEntry;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.backup.rules.undo.TerminalEscaper;
import io.etcdaws.backup.undo.KeyHistory;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.etcd.KeyChange;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** Prints a history line by line, or collects its beginning for JSON. */
final class HistoryReport implements KeyHistory.Listener {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    /** A JSON document is built in memory. */
    private static final int MOST_JSON_CHARACTERS = 1_000_000;

    record Change(
            long revision,
            long lastRevision,
            Optional<String> at,
            Optional<String> key,
            Optional<String> prefix,
            long written,
            long deleted,
            Optional<String> value) {}

    private record Deletion(long revision, long lastRevision, long deleted, String wayBack, boolean exact) {}

    private record History(
            List<Change> changes, List<String> notes, boolean truncated, Optional<Deletion> largestDeletion) {}

    private final DeletionEventGrouper grouper;
    private final Optional<Consumer<String>> lines;
    private final List<Change> changes = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private long characters;
    private long count;

    HistoryReport(KeySet selection, Optional<Consumer<String>> lines) {
        this.grouper = new DeletionEventGrouper(selection);
        this.lines = lines;
    }

    @Override
    public void changed(KeyHistoryEntry entry) {
        count++;
        if (lines.isPresent()) {
            String time = entry.at().map(TIME::format).orElse("time not recorded");
            lines.get()
                    .accept(String.format(
                            Locale.ROOT, "%-24s  revision %d  %s", time, entry.revision(), entry.describe()));
        } else if (characters < MOST_JSON_CHARACTERS) {
            Change json = json(entry);
            characters += Json.line(json).length();
            changes.add(json);
        }
    }

    @Override
    public void seen(KeyChange change, Optional<Instant> at) {
        EtcdKey key = EtcdKey.of(change.key().toArrayUnsafe());
        if (!grouper.follows(key)) {
            return;
        }
        ChangeTimestamp timestamp = new ChangeTimestamp(change.revision(), at);
        if (change.isDeletion()) {
            grouper.deleted(timestamp, key);
        } else {
            grouper.written(
                    timestamp, key, change.version() == 1, change.lease() != 0, KubernetesObjectDecoder.decode(change));
        }
    }

    static Change json(KeyHistoryEntry entry) {
        Optional<String> name = Optional.of(TerminalEscaper.inAscii(entry.key().toString()));
        return new Change(
                entry.revision(),
                entry.lastRevision(),
                entry.at().map(TIME::format),
                name.filter(_ -> entry.keys() == 1),
                name.filter(_ -> entry.keys() != 1),
                entry.written(),
                entry.deleted(),
                entry.value().flatMap(KeyHistoryEntry.Value::text).map(TerminalEscaper::inAscii));
    }

    @Override
    public void note(String text) {
        lines.ifPresent(it -> it.accept("(" + text + ")"));
        notes.add(text);
    }

    CommandReport end() {
        Optional<DeletionEventGrouper.Advice> advice = grouper.end();
        History json = new History(changes, notes, changes.size() < count, advice.map(HistoryReport::toJson));
        return CommandReport.of(
                advice.map(HistoryReport::describe).orElse(count == 0 ? "found no change of these keys" : ""), json);
    }

    private static Deletion toJson(DeletionEventGrouper.Advice advice) {
        return new Deletion(
                advice.deletion().firstRevision(),
                advice.deletion().lastRevision(),
                advice.deletion().count(),
                TerminalEscaper.inAscii(advice.command().line()),
                advice.isExact());
    }

    private static String describe(DeletionEventGrouper.Advice advice) {
        DeletionEvent deletion = advice.deletion();
        String event = deletion.firstRevision() == deletion.lastRevision()
                ? ""
                : "Revisions " + deletion.firstRevision() + " to " + deletion.lastRevision() + " are one deletion of "
                        + deletion.namespace().map(NamespaceKeys::toString).orElse(UndoReport.keys(deletion.count()))
                        + ".\n";
        return event
                + (advice.isExact()
                        ? ""
                        : "The next command can also include keys that the deletion did not touch, so read its plan.\n")
                + Fix.of(
                        "To see the way back to before the largest deletion, run",
                        advice.command().asDryRun());
    }
}
