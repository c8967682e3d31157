package io.etcdaws.it;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.sandbox.NodeServices;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** Reads the logs of etcd-aws, which have one JSON object per line. */
final class ProgramLogs {
    private static final String AUDIT = "audit ";

    private ProgramLogs() {}

    record Line(Instant at, String level, String message) {}

    /** A membership change as the program has recorded it. */
    record Audited(Instant at, JsonObject record) {
        /**
         * Whether this record describes the given change.
         *
         * @param kind such as {@code add}
         * @param id the member id in unsigned decimal, as in etcd's JSON
         */
        boolean tells(String kind, String id) {
            String member = Long.toHexString(Long.parseUnsignedLong(id));
            JsonObject change = record.getAsJsonObject("change");
            boolean ofMember = kind.equals("add")
                    ? has("after", member) && !has("before", member)
                    : change.has("member") && change.get("member").getAsString().equals(member);
            return record.get("outcome").getAsString().startsWith("changed")
                    && change.get("kind").getAsString().equals(kind)
                    && ofMember;
        }

        private boolean has(String list, String member) {
            return record.getAsJsonArray(list).asList().stream()
                    .anyMatch(entry ->
                            entry.getAsJsonObject().get("id").getAsString().equals(member));
        }
    }

    private static Line parse(String text) {
        JsonObject line = JsonParser.parseString(text).getAsJsonObject();
        return new Line(
                Instant.parse(line.get("time").getAsString()),
                line.get("level").getAsString(),
                line.get("message").getAsString());
    }

    private static String read(LabNode node) {
        Path log = node.directory().resolve(NodeServices.PROGRAM_LOG);
        try {
            return Files.exists(log) ? Files.readString(log, StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** All complete lines of both modes, except what Java 25 prints if it is stopped while it starts. */
    static List<Line> lines(LabNode node) {
        String log = read(node);
        return log.substring(0, log.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> !line.startsWith("Runtime.exit(143)"))
                // A killed process may leave half a line before the next one.
                .map(line -> line.substring(Math.max(0, line.lastIndexOf("{\"time\":"))))
                .map(ProgramLogs::parse)
                .toList();
    }

    /** Whether etcd-aws has logged this text in any run on the node. */
    static boolean said(LabNode node, String words) {
        return read(node).contains(words);
    }

    /** All membership changes that these nodes have recorded, the oldest first. */
    static List<Audited> audits(List<LabNode> nodes) {
        return nodes.stream()
                .flatMap(node -> lines(node).stream())
                .filter(line -> line.message().startsWith(AUDIT))
                .map(line -> new Audited(
                        line.at(),
                        JsonParser.parseString(line.message().substring(AUDIT.length()))
                                .getAsJsonObject()))
                .sorted(Comparator.comparing(Audited::at))
                .toList();
    }
}
