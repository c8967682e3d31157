package io.etcdaws.backup.restore;

import io.etcdaws.ScriptedServer;
import io.etcdaws.backup.store.S3Store;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.platform.config.Defaults;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** The versions of a directory's files, as S3 shows them. A file that has gone since the start has a delete marker. */
final class VersionedBucket implements AutoCloseable {
    private final Path root;
    private final Map<String, String> files = new TreeMap<>();
    private final ScriptedServer server = ScriptedServer.start().otherwise(this::answer);
    private final S3Store store;

    VersionedBucket(Path root, ActorSystem<?> system) throws IOException {
        this.root = root;
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(root.relativize(file).toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        this.store = new S3Store(
                system, Defaults.AWS.build(), URI.create("s3://bucket"), "us-west-2", Optional.of(server.url()));
        // The SDK takes long to start, which must not count against a deadline of the program.
        versions().orElseThrow().areKept();
    }

    Optional<S3Versions> versions() {
        return store.versions();
    }

    /** The failure is none that a role or a store has by design, and none that the SDK repeats after a real pause. */
    private ScriptedServer.Answer answer(ScriptedServer.Request request) {
        if (OutsideCalls.fails("bucket " + request.target())) {
            return ScriptedServer.xml(409, "<Error><Code>OperationAborted</Code></Error>");
        }
        URI target = URI.create(request.target());
        Map<String, String> query = Stream.of(
                        String.valueOf(target.getRawQuery()).split("&"))
                .map(it -> (it + "=").split("=", 3))
                .collect(Collectors.toMap(it -> it[0], it -> URLDecoder.decode(it[1], StandardCharsets.UTF_8)));
        if (query.containsKey("versioning")) {
            return ScriptedServer.xml(
                    200, "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        }
        if (query.containsKey("versions")) {
            return ScriptedServer.xml(
                    200,
                    "<ListVersionsResult><IsTruncated>false</IsTruncated>" + list(query) + "</ListVersionsResult>");
        }
        String content = files.getOrDefault(target.getPath().substring("/bucket/".length()), "");
        return ScriptedServer.http(
                206,
                "application/json",
                content,
                "ETag: \"e\"",
                "Content-Range: bytes 0-" + (content.length() - 1) + "/" + content.length());
    }

    private String list(Map<String, String> query) {
        String prefix = query.getOrDefault("prefix", "");
        return files.keySet().stream()
                .filter(key -> key.startsWith(prefix) && key.compareTo(query.getOrDefault("key-marker", "")) > 0)
                .map(key -> {
                    int end = query.containsKey("delimiter") ? key.indexOf('/', prefix.length()) : -1;
                    return end < 0
                            ? versionsOf(key)
                            : "<CommonPrefixes><Prefix>" + key.substring(0, end + 1) + "</Prefix></CommonPrefixes>";
                })
                .distinct()
                .collect(Collectors.joining());
    }

    private String versionsOf(String key) {
        boolean exists = Files.exists(root.resolve(key));
        String marker = "<DeleteMarker>" + entry(key, "2", true, "13:00") + "</DeleteMarker>";
        return (exists ? "" : marker) + "<Version>" + entry(key, "1", exists, "12:30") + "<Size>"
                + files.getOrDefault(key, "").length() + "</Size></Version>";
    }

    private static String entry(String key, String version, boolean isLatest, String time) {
        return "<Key>" + key + "</Key><VersionId>" + version + "</VersionId><IsLatest>" + isLatest
                + "</IsLatest><LastModified>2026-01-01T" + time + ":00.000Z</LastModified>";
    }

    @Override
    public void close() {
        store.close();
        server.close();
    }
}
