package io.etcdaws.backup.commands;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.etcdaws.backup.rules.undo.Escapes;
import io.etcdaws.backup.rules.undo.HistoryEntry;
import io.etcdaws.backup.rules.undo.Selection;
import io.etcdaws.backup.undo.History;
import io.etcdaws.platform.cli.Report;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** Prints a history line by line, or collects its beginning for JSON. */
final class HistoryReport implements History.Listener {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    /** A JSON document is built in memory. */
    private static final int MOST_JSON_CHARACTERS = 1_000_000;

    private final Selection selection;
    private final Optional<Consumer<String>> lines;
    private final JsonArray changes = new JsonArray();
    private final JsonArray notes = new JsonArray();
    private long characters;
    private long count;
    private Optional<HistoryEntry> largestDeletion = Optional.empty();

    HistoryReport(Selection selection, Optional<Consumer<String>> lines) {
        this.selection = selection;
        this.lines = lines;
    }

    @Override
    public void changed(HistoryEntry entry) {
        count++;
        if (entry.deleted() >= largestDeletion.map(HistoryEntry::deleted).orElse(1L)) {
            largestDeletion = Optional.of(entry);
        }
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

    static JsonObject json(HistoryEntry entry) {
        JsonObject json = new JsonObject();
        json.addProperty("revision", entry.revision());
        json.addProperty("lastRevision", entry.lastRevision());
        entry.at().ifPresent(at -> json.addProperty("at", TIME.format(at)));
        json.addProperty(
                entry.keys() == 1 ? "key" : "prefix",
                Escapes.inAscii(entry.key().toString()));
        json.addProperty("written", entry.written());
        json.addProperty("deleted", entry.deleted());
        entry.value()
                .flatMap(HistoryEntry.Value::text)
                .ifPresent(text -> json.addProperty("value", Escapes.inAscii(text)));
        return json;
    }

    @Override
    public void note(String text) {
        lines.ifPresent(it -> it.accept("(" + text + ")"));
        notes.add(text);
    }

    Report end() {
        JsonObject json = new JsonObject();
        json.add("changes", changes);
        json.add("notes", notes);
        json.addProperty("truncated", changes.size() < count);
        String advice = largestDeletion
                .map(it -> "To see the way back to before the largest deletion, run: "
                        + selection.undoCommand(it.revision() - 1, false) + " --dry-run")
                .orElse(count == 0 ? "found no change of these keys" : "");
        return Report.of(advice, json);
    }
}
