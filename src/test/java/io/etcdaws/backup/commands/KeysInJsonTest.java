package io.etcdaws.backup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeyHistoryEntry;
import io.etcdaws.backup.rules.undo.TerminalEscaper;
import io.etcdaws.backup.undo.KeyDifference;
import io.etcdaws.platform.Json;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** People see UTF-8, and programs get the released encoding. */
final class KeysInJsonTest {
    private static final EtcdKey KEY = EtcdKey.parse("/Käse\\x00");
    private static final Optional<String> VALUE =
            Optional.of(TerminalEscaper.ofValue("5 €\\".getBytes(StandardCharsets.UTF_8)));

    @Test
    void historyEscapesEachByteBeyondAscii() {
        JsonObject json = Json.merged(HistoryReport.json(
                KeyHistoryEntry.ofWrite(2, Optional.empty(), KEY, new KeyHistoryEntry.Value(true, 6, false, VALUE))));
        assertEscaped(json, "value");
    }

    @Test
    void undoDoesTheSame() {
        JsonObject json = Json.merged(UndoReport.group(1, Stream.of(new KeyDifference.Listed(KEY, VALUE, VALUE))))
                .getAsJsonArray("keys")
                .get(0)
                .getAsJsonObject();
        assertEscaped(json, "now");
        assertEscaped(json, "then");
    }

    private static void assertEscaped(JsonObject json, String value) {
        assertEquals("/K\\xc3\\xa4se\\x00", json.get("key").getAsString());
        assertEquals("5 \\xe2\\x82\\xac\\x5c", json.get(value).getAsString());
    }
}
