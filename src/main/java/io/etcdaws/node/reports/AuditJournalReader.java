package io.etcdaws.node.reports;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.ProgramLocator;
import io.etcdaws.platform.os.Threads;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the audit lines of etcd-aws and etcd from systemd's journal, oldest first. */
public final class AuditJournalReader implements Closeable {
    /** journalctl's exit code for a failure, and also if no line matches. */
    private static final int NOTHING_FOUND = 1;

    /** It is no {@link ChildProcess}, because it must still start while this process ends. Without a reader, journalctl ends by itself. */
    private final Process journalctl;

    private final BufferedReader output;
    private final boolean follows;
    private String lastComplaint = "";

    /** The cursor is the line's position in the journal. */
    public record Line(String cursor, Instant time, String message) {}

    private AuditJournalReader(Process journalctl, boolean follows) {
        this.journalctl = journalctl;
        this.output = journalctl.inputReader(StandardCharsets.UTF_8);
        this.follows = follows;
    }

    /** Starts after the cursor, or at the beginning. If it follows, it waits for new lines instead of ending. */
    public static AuditJournalReader open(Map<String, String> environment, Optional<String> cursor, boolean follows)
            throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "--unit=etcd-aws",
                "--unit=etcd",
                "--grep=audit \\{",
                "--output=json",
                "--output-fields=MESSAGE",
                "--all",
                "--quiet",
                "--no-tail"));
        if (follows) {
            // Without --merge, journalctl follows only the present boot, and skips the last lines before a reboot.
            arguments.addAll(List.of("--merge", "--follow"));
        }
        cursor.ifPresent(it -> arguments.add("--after-cursor=" + it));
        Path program = ProgramLocator.find(
                        "journalctl", environment.getOrDefault("PATH", "/usr/local/bin:/usr/bin:/bin"))
                .orElseThrow(() -> new IOException("found no program journalctl on the PATH. Install it"));
        arguments.add(0, program.toString());
        ProcessBuilder command = new ProcessBuilder(arguments).redirectErrorStream(true);
        command.environment().keySet().retainAll(environment.keySet());
        command.environment().putAll(environment);
        return new AuditJournalReader(command.start(), follows);
    }

    /** Empty at the end. */
    public Optional<Line> next() throws IOException {
        for (String text = output.readLine(); text != null; text = output.readLine()) {
            if (text.startsWith("{")) {
                return Optional.of(parse(text));
            }
            lastComplaint = text;
        }
        if (!Threads.endsWithin(journalctl.onExit(), Duration.ofSeconds(10))) {
            throw new IOException("journalctl does not end. Check systemd-journald");
        }
        int code = journalctl.exitValue();
        if (code == 0 || (code == NOTHING_FOUND && !follows && lastComplaint.isEmpty())) {
            return Optional.empty();
        }
        throw new IOException(
                "journalctl ended with exit code " + code + (lastComplaint.isEmpty() ? "" : ": " + lastComplaint));
    }

    private static Line parse(String text) throws IOException {
        try {
            JsonObject entry = JsonParser.parseString(text).getAsJsonObject();
            Instant time =
                    Instant.EPOCH.plus(field(entry, "__REALTIME_TIMESTAMP").getAsLong(), ChronoUnit.MICROS);
            return new Line(field(entry, "__CURSOR").getAsString(), time, message(field(entry, "MESSAGE")));
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException | NumberFormatException e) {
            throw new IOException("journalctl printed an entry that cannot be read: " + e.getMessage(), e);
        }
    }

    private static JsonElement field(JsonObject entry, String name) {
        return Optional.ofNullable(entry.get(name)).orElseThrow(() -> new JsonParseException(name + " is missing"));
    }

    /** The journal prints a text with control characters as an array of bytes. */
    private static String message(JsonElement value) {
        if (!value.isJsonArray()) {
            return value.getAsString();
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        value.getAsJsonArray().forEach(number -> bytes.write(number.getAsInt()));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        journalctl.toHandle().destroyForcibly();
    }
}
