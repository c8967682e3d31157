package io.etcdaws.backup.store;

import static io.etcdaws.backup.store.AgedBucket.element;
import static io.etcdaws.backup.store.AgedBucket.entry;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.etcdaws.Samples;
import io.etcdaws.backup.changes.ChangeFileWriter;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.pekko.actor.typed.ActorSystem;

/** An S3 bucket with versions and ranges, whose few files a test writes. Each listing fits on one page. */
public final class SmallBucket implements AutoCloseable {
    public static final String URL = "s3://bucket/etcd";
    public static final Instant DELETED_AT = Samples.T0.plusSeconds(600);

    @SuppressWarnings("ArrayRecordComponent")
    public record Answer(int status, byte[] body) {
        public static Answer xml(String body) {
            return new Answer(200, body.getBytes(UTF_8));
        }

        public static Answer error(int status, String code) {
            return new Answer(status, element("Error", element("Code", code)).getBytes(UTF_8));
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record Content(Instant written, byte[] bytes) {}

    /** The decoded path, query and range of each request, without the copies of slow ones. */
    public final List<String> requests = new CopyOnWriteArrayList<>();

    public volatile Function<String, Optional<Answer>> fault = _ -> Optional.empty();

    private final Map<String, Content> files = new ConcurrentSkipListMap<>();
    private final Set<String> deleted = ConcurrentHashMap.newKeySet();
    private final HttpServer server;
    private final ActorSystem<?> system;
    private final Map<URI, SnapshotStore> stores = new HashMap<>();

    public SmallBucket(ActorSystem<?> system) throws IOException {
        System.setProperty("aws.accessKeyId", "key");
        System.setProperty("aws.secretAccessKey", "secret");
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/bucket", this::serve);
        server.start();
        this.system = system;
    }

    private URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    public SnapshotStore store() {
        return storeAt(URI.create("s3://bucket"));
    }

    public SnapshotStore storeAt(URI location) {
        return stores.computeIfAbsent(
                location, it -> new S3Store(system, Defaults.AWS.build(), it, "us-east-1", Optional.of(endpoint())));
    }

    public CommandLines commandLines() {
        CommandLines lines = new CommandLines();
        lines.environment.put("ETCD_AWS_METADATA_ENDPOINT", "http://127.0.0.1:1");
        lines.environment.put("ETCD_AWS_SNAPSHOT_ENDPOINT", endpoint().toString());
        return lines;
    }

    public void put(String name, Instant written, byte[] bytes) {
        files.put(name, new Content(written, bytes));
    }

    /** With the keys of {@link AgedBucket#keysAt}. */
    public void putSnapshot(ClusterId cluster, String clusterTag, Instant at, long revision) throws IOException {
        byte[] database = new DatabaseImage(AgedBucket.keysAt(revision), 0).toBytes();
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(database);
        }
        int size = database.length - 32;
        SnapshotId id = new SnapshotId(cluster, at);
        Snapshot description = new Snapshot(
                id,
                at,
                revision,
                size,
                HexFormat.of().formatHex(database, size, database.length),
                "3.6.7",
                List.of(new Snapshot.SnapshotMember(
                        Samples.A.name(), Samples.A.peerUrls().getFirst().text())),
                false,
                SnapshotProvenance.UNKNOWN.withClusterTag(Optional.of(clusterTag)),
                List.of(),
                OptionalLong.empty(),
                OptionalLong.empty());
        put("etcd/" + id + ".db.gz", at, packed.toByteArray());
        put("etcd/" + id + ".json", at, description.toJson().getBytes(UTF_8));
    }

    public void putChange(ClusterId cluster, Instant at, long revision) throws IOException {
        putChange(cluster, at, AgedBucket.keysAt(revision).history().getFirst());
    }

    public void putChange(ClusterId cluster, Instant at, KeyChange change) throws IOException {
        long revision = change.revision();
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (ChangeFileWriter writer = new ChangeFileWriter(content, cluster)) {
            writer.beginRevision(revision, at);
            writer.change(change);
            writer.end();
        }
        put(
                "@changes/etcd/" + cluster + "/" + new ChangeFileName(revision, revision, at, 0, false),
                at,
                content.toByteArray());
    }

    /** Deletes the files in whose names the pattern is found. */
    public void delete(String pattern) {
        files.keySet().stream().filter(Pattern.compile(pattern).asPredicate()).forEach(deleted::add);
    }

    /** Gives this answer to the requests in which the pattern is found. */
    public void answer(String pattern, Answer answer) {
        fault = request -> Optional.of(request)
                .filter(Pattern.compile(pattern).asPredicate())
                .map(_ -> answer);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            URI target = exchange.getRequestURI();
            String request = target.getPath() + "?" + target.getQuery() + " "
                    + exchange.getRequestHeaders().getFirst("Range");
            if (!String.valueOf(exchange.getRequestHeaders().getFirst("amz-sdk-request"))
                    .endsWith("max=1")) {
                requests.add(request);
            }
            Map<String, String> query = Stream.of(
                            String.valueOf(target.getQuery()).split("&"))
                    .map(it -> (it + "=").split("=", 3))
                    .collect(Collectors.toMap(it -> it[0], it -> it[1]));
            String name = target.getPath().replaceFirst("^/bucket/?", "");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(files.containsKey(name) ? 200 : 404, -1);
                return;
            }
            Answer answer = fault.apply(request)
                    .orElseGet(
                            () -> name.isEmpty() ? list(query) : read(name, query.containsKey("versionId"), exchange));
            exchange.sendResponseHeaders(answer.status(), answer.body().length);
            exchange.getResponseBody().write(answer.body());
        }
    }

    private Answer read(String name, boolean byVersion, HttpExchange exchange) {
        Content content = files.get(name);
        if (content == null || (deleted.contains(name) && !byVersion)) {
            return Answer.error(404, "NoSuchKey");
        }
        String[] range = exchange.getRequestHeaders().getFirst("Range").split("[=-]", -1);
        int from = Integer.parseInt(range[1]);
        int end = Math.min(content.bytes().length, Integer.parseInt(range[2]) + 1);
        exchange.getResponseHeaders()
                .add("Content-Range", "bytes " + from + "-" + (end - 1) + "/" + content.bytes().length);
        return new Answer(206, Arrays.copyOfRange(content.bytes(), from, end));
    }

    private Answer list(Map<String, String> query) {
        boolean ofVersions = query.containsKey("versions");
        String prefix = query.getOrDefault("prefix", "");
        String after = query.getOrDefault(ofVersions ? "key-marker" : "start-after", "");
        Set<String> entries = new LinkedHashSet<>();
        files.forEach((name, content) -> {
            if (name.startsWith(prefix) && name.compareTo(after) > 0 && (ofVersions || !deleted.contains(name))) {
                int slash = query.containsKey("delimiter") ? name.indexOf('/', prefix.length()) : -1;
                String file = ofVersions ? versionsOf(name, content) : element("Contents", element("Key", name));
                entries.add(
                        slash < 0 ? file : element("CommonPrefixes", element("Prefix", name.substring(0, slash + 1))));
            }
        });
        return Answer.xml(element(
                ofVersions ? "ListVersionsResult" : "ListBucketResult",
                element("IsTruncated", false) + String.join("", entries)));
    }

    private String versionsOf(String name, Content content) {
        return (deleted.contains(name) ? element("DeleteMarker", entry(name, "marker", DELETED_AT, true)) : "")
                + element("Version", entry(name, "content", content.written(), !deleted.contains(name)));
    }

    @Override
    public void close() {
        stores.values().forEach(SnapshotStore::close);
        server.stop(0);
        Stream.of("aws.accessKeyId", "aws.secretAccessKey").forEach(System::clearProperty);
    }
}
