package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.sandbox.machine.NodeServices;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads the logs of etcd-aws, which have one JSON object per line. */
public final class ProgramLogs {
    private static final String AUDIT = "audit ";

    private ProgramLogs() {}

    /** A membership change as the program has recorded it. */
    public record Audit(JsonObject json) {
        boolean describes(Recorder.Change seen) {
            JsonObject change = json.getAsJsonObject("change");
            boolean ofMember = seen.kind().equals("add")
                    ? lists("after", seen.member()) && !lists("before", seen.member())
                    : change.has("member") && text(change, "member").equals(seen.member());
            return text(json, "outcome").startsWith("changed")
                    && text(change, "kind").equals(seen.kind())
                    && ofMember;
        }

        private boolean lists(String when, String member) {
            return json.getAsJsonArray(when).asList().stream()
                    .anyMatch(entry -> text(entry, "id").equals(member));
        }
    }

    private static String text(JsonElement json, String key) {
        return json.getAsJsonObject().get(key).getAsString();
    }

    /** The messages of both modes, except what Java 25 prints if it is stopped while it starts. */
    public static Stream<String> messages(LabNode node) {
        Path file = node.directory().resolve(NodeServices.PROGRAM_LOG);
        String log = Files.exists(file) ? assertDoesNotThrow(() -> Files.readString(file)) : "";
        return log.substring(0, log.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> !line.startsWith("Runtime.exit(143)"))
                // A killed process may leave half a line before the next one.
                .map(line -> line.substring(Math.max(0, line.lastIndexOf("{\"time\":"))))
                .map(line -> assertDoesNotThrow(() -> text(JsonParser.parseString(line), "message"), line));
    }

    public static List<Audit> audits(List<LabNode> nodes) {
        return nodes.stream()
                .flatMap(ProgramLogs::messages)
                .filter(message -> message.startsWith(AUDIT))
                .map(message -> JsonParser.parseString(message.substring(AUDIT.length())))
                .map(json -> new Audit(json.getAsJsonObject()))
                .toList();
    }
}
