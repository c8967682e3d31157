package io.etcdaws.backup.commands;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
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
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.etcd.KeyChange;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** Prints a history line by line, or collects its beginning for JSON. */
final class HistoryReport implements KeyHistory.Listener {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    /** A JSON document is built in memory. */
    private static final int MOST_JSON_CHARACTERS = 1_000_000;

    private final DeletionEventGrouper grouper;
    private final Optional<Consumer<String>> lines;
    private final JsonArray changes = new JsonArray();
    private final JsonArray notes = new JsonArray();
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
            JsonObject json = json(entry);
            characters += json.toString().length();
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

    static JsonObject json(KeyHistoryEntry entry) {
        JsonObject json = new JsonObject();
        json.addProperty("revision", entry.revision());
        json.addProperty("lastRevision", entry.lastRevision());
        entry.at().ifPresent(at -> json.addProperty("at", TIME.format(at)));
        json.addProperty(
                entry.keys() == 1 ? "key" : "prefix",
                TerminalEscaper.inAscii(entry.key().toString()));
        json.addProperty("written", entry.written());
        json.addProperty("deleted", entry.deleted());
        entry.value()
                .flatMap(KeyHistoryEntry.Value::text)
                .ifPresent(text -> json.addProperty("value", TerminalEscaper.inAscii(text)));
        return json;
    }

    @Override
    public void note(String text) {
        lines.ifPresent(it -> it.accept("(" + text + ")"));
        notes.add(text);
    }

    CommandReport end() {
        JsonObject json = new JsonObject();
        json.add("changes", changes);
        json.add("notes", notes);
        json.addProperty("truncated", changes.size() < count);
        Optional<DeletionEventGrouper.Advice> advice = grouper.end();
        advice.ifPresent(it -> json.add("largestDeletion", toJson(it)));
        return CommandReport.of(
                advice.map(HistoryReport::describe).orElse(count == 0 ? "found no change of these keys" : ""), json);
    }

    private static JsonObject toJson(DeletionEventGrouper.Advice advice) {
        JsonObject json = new JsonObject();
        json.addProperty("revision", advice.deletion().firstRevision());
        json.addProperty("lastRevision", advice.deletion().lastRevision());
        json.addProperty("deleted", advice.deletion().count());
        json.addProperty("wayBack", TerminalEscaper.inAscii(advice.command().line()));
        json.addProperty("exact", advice.isExact());
        return json;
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
