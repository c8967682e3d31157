package io.etcdaws.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.etcdaws.Samples;
import io.etcdaws.backup.changes.ChangeFileWriter;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ChangeFileTimeBounds;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Keys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.apache.pekko.util.ByteString;

/**
 * An S3 bucket with versions, to which the group {@code etcd} has written until {@link #END}. It computes its files, so it can have any age.
 * Each file of changes has one revision. After each snapshot, the files that are older than a day were pruned.
 */
public final class AgedBucket implements AutoCloseable {
    /** The program compares the bucket's times with the real clock. */
    @SuppressWarnings("TimeInStaticInitializer")
    public static final Instant END =
            Instant.now().truncatedTo(ChronoUnit.HOURS).minus(Duration.ofHours(1));

    public static final String URL = "s3://bucket/etcd";

    private static final String ETAG = "<ETag>\"e\"</ETag>";
    private static final long NEWEST_SNAPSHOT = 100_000_000;
    private static final Duration UNTIL_PRUNING = Duration.ofSeconds(10);

    /** An error that S3 answers. */
    public record Fault(int status, String code) {}

    /** The revision of the last change. */
    public final long last;

    /** Counts the listings of versions, and the reads of a version. */
    public final AtomicInteger requestsForVersions = new AtomicInteger();

    /** The names of the files that were downloaded, and of those that were deleted, in their order. */
    public final List<String> downloaded = Collections.synchronizedList(new ArrayList<>());

    public final List<String> pruned = Collections.synchronizedList(new ArrayList<>());
    public final AtomicInteger listings = new AtomicInteger();
    public final AtomicInteger deletions = new AtomicInteger();
    public volatile boolean wasPruned = true;
    public volatile boolean hasDeleteObjects = true;
    public volatile Predicate<String> isLocked = _ -> false;

    /** Is asked for each request for versions. */
    public volatile Supplier<Optional<Fault>> fault = Optional::empty;

    public volatile boolean hasDamagedNewestDescription;

    private final Duration perFile;
    private final int filesPerSnapshot;
    private final long first;

    /** The files have numbers in the order of their names: all changes, and then the two files of each snapshot. */
    private final int changeFiles;

    private final int files;
    private final Map<Integer, Instant> deleted = new ConcurrentHashMap<>();
    private final HttpServer server;

    public AgedBucket(Duration age, Duration perFile, Duration perSnapshot, int filesAfterNewestSnapshot)
            throws IOException {
        this.perFile = perFile;
        this.filesPerSnapshot = (int) perSnapshot.dividedBy(perFile);
        long earlierSnapshots = age.dividedBy(perSnapshot);
        this.first = NEWEST_SNAPSHOT - earlierSnapshots * filesPerSnapshot;
        this.last = NEWEST_SNAPSHOT + filesAfterNewestSnapshot;
        this.changeFiles = (int) (last - first);
        this.files = changeFiles + 2 * (int) (earlierSnapshots + 1);
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/bucket", this::answer);
        server.start();
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    public Instant timeOf(long revision) {
        return END.minus(perFile.multipliedBy(last - revision));
    }

    public long revisionAt(Instant time) {
        return last - Duration.between(time, END).dividedBy(perFile);
    }

    public static Keys keysAt(long revision) {
        ByteString value = ByteString.fromString("v" + revision);
        return new Keys(List.of(new KeyChange(revision, ByteString.fromString("k"), value, 1, 0)), revision, 0);
    }

    /** Deletes the snapshot that was the newest at that time. */
    public void moveSnapshotAway(Instant time) {
        int data = changeFiles + 2 * (int) ((revisionAt(time) - first) / filesPerSnapshot);
        deleted.put(data, time);
        deleted.put(data + 1, time);
    }

    public void deleteLastChanges(int count, Instant time) {
        IntStream.range(changeFiles - count, changeFiles).forEach(file -> deleted.put(file, time));
    }

    /** Deletes the files that exist at the start, in the order of their names. */
    public void deleteByName(String prefix, Instant start, int filesASecond) {
        long count = 0;
        int end = firstFrom(prefix + Character.MAX_VALUE);
        for (int file = firstFrom(prefix); file < end; file++) {
            if (written(file).isBefore(start)
                    && ended(file).filter(start::isAfter).isEmpty()) {
                deleted.put(file, start.plusMillis(1000 * count++ / filesASecond));
            }
        }
    }

    private long revisionOf(int file) {
        return file < changeFiles ? first + 1 + file : first + (long) ((file - changeFiles) / 2) * filesPerSnapshot;
    }

    private boolean isData(int file) {
        return (file - changeFiles) % 2 == 0;
    }

    private String nameOf(int file) {
        long revision = revisionOf(file);
        return file < changeFiles
                ? "@changes/etcd/c1/" + new ChangeFileName(revision, revision, timeOf(revision), 0, false)
                : "etcd/" + new SnapshotId(Samples.CLUSTER, timeOf(revision)) + (isData(file) ? ".db.gz" : ".json");
    }

    private Instant written(int file) {
        return timeOf(revisionOf(file));
    }

    /** A file is pruned when a snapshot that replaces it is a day older than the newest one. */
    private Optional<Instant> ended(int file) {
        long replacing = first
                + ((revisionOf(file) - first - (file < changeFiles ? 1 : 0)) / filesPerSnapshot + 1) * filesPerSnapshot;
        long pruning = replacing + Duration.ofDays(1).dividedBy(perFile);
        return Optional.ofNullable(deleted.get(file))
                .or(() -> wasPruned && pruning <= NEWEST_SNAPSHOT
                        ? Optional.of(timeOf(pruning).plus(UNTIL_PRUNING))
                        : Optional.empty());
    }

    private int firstFrom(String name) {
        return firstWith(file -> nameOf(file).compareTo(name) >= 0);
    }

    private int firstWith(IntPredicate holdsFromThereOn) {
        int low = 0;
        int high = files;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (holdsFromThereOn.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private void answer(HttpExchange request) throws IOException {
        Map<String, String> query = new HashMap<>();
        for (String part : Objects.requireNonNullElse(request.getRequestURI().getRawQuery(), "")
                .split("&", -1)) {
            String[] pair = part.split("=", 2);
            query.put(pair[0], pair.length == 1 ? "" : URLDecoder.decode(pair[1], UTF_8));
        }
        Optional<Fault> failure = Optional.empty();
        if (isCopy(request)) {
            failure = Optional.of(new Fault(503, "SlowDown"));
        } else if (query.containsKey("versions") || query.containsKey("versionId")) {
            requestsForVersions.incrementAndGet();
            failure = fault.get();
        }
        String name = request.getRequestURI().getPath().replaceFirst("^/bucket/?", "");
        int file = firstFrom(name);
        if (failure.isPresent()) {
            refuse(request, failure.get());
        } else if (query.containsKey("uploads")) {
            send(
                    request,
                    200,
                    element("InitiateMultipartUploadResult", element("UploadId", 1))
                            .getBytes(UTF_8));
        } else if (query.containsKey("uploadId")) {
            send(request, 204, new byte[0]);
        } else if (query.containsKey("delete")) {
            deleteObjects(request);
        } else if (request.getRequestMethod().equals("DELETE")) {
            deletions.incrementAndGet();
            if (delete(name)) {
                send(request, 204, new byte[0]);
            } else {
                refuse(request, new Fault(403, "AccessDenied"));
            }
        } else if (name.isEmpty()) {
            listings.incrementAndGet();
            send(request, 200, list(query).getBytes(UTF_8));
        } else if (file < files
                && nameOf(file).equals(name)
                && (query.containsKey("versionId") || ended(file).isEmpty())) {
            downloaded.add(name);
            send(request, 200, contentOf(file));
        } else {
            refuse(request, new Fault(404, "NoSuchKey"));
        }
    }

    /** A key that is refused does not keep the others, and does not change the status. */
    private void deleteObjects(HttpExchange request) throws IOException {
        deletions.incrementAndGet();
        String keys = new String(request.getRequestBody().readAllBytes(), UTF_8);
        if (!hasDeleteObjects) {
            refuse(request, new Fault(501, "NotImplemented"));
            return;
        }
        StringBuilder results = new StringBuilder();
        Pattern.compile("<Key>(.*?)</Key>")
                .matcher(keys)
                .results()
                .forEach(key -> results.append(
                        delete(key.group(1))
                                ? element("Deleted", key.group())
                                : element("Error", key.group() + element("Code", "AccessDenied"))));
        send(request, 200, element("DeleteResult", results).getBytes(UTF_8));
    }

    private boolean delete(String name) {
        if (isLocked.test(name)) {
            return false;
        }
        deleted.put(firstFrom(name), END);
        pruned.add(name);
        return true;
    }

    /** On a busy machine, the client sends copies of a request, with one attempt each. They must not change the count. */
    private static boolean isCopy(HttpExchange request) {
        return String.valueOf(request.getRequestHeaders().getFirst("amz-sdk-request"))
                .endsWith("max=1");
    }

    private static void refuse(HttpExchange request, Fault fault) throws IOException {
        send(request, fault.status(), ("<Error>" + element("Code", fault.code()) + "</Error>").getBytes(UTF_8));
    }

    private static void send(HttpExchange request, int status, byte[] body) throws IOException {
        try (request) {
            request.getResponseHeaders().add("ETag", "\"e\"");
            request.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            request.getResponseBody().write(body);
        }
    }

    /** ListObjectVersions or ListObjectsV2. A page may have fewer entries than were asked for, so it never ends inside a file. */
    private String list(Map<String, String> query) {
        boolean ofVersions = query.containsKey("versions");
        String prefix = query.getOrDefault("prefix", "");
        String after = query.getOrDefault(
                ofVersions ? "key-marker" : "continuation-token", query.getOrDefault("start-after", ""));
        int room = Integer.parseInt(query.getOrDefault("max-keys", "1000"));
        int end = firstFrom(prefix + Character.MAX_VALUE);
        int file = Math.max(firstFrom(prefix), firstFrom(after + '\0'));
        StringBuilder page = new StringBuilder();
        for (; file < end && room > (ofVersions ? 1 : 0); file++) {
            if (!ofVersions && ended(file).isPresent()) {
                continue;
            }
            String name = nameOf(file);
            int slash = query.containsKey("delimiter") ? name.indexOf('/', prefix.length()) : -1;
            if (slash >= 0) {
                String directory = name.substring(0, slash + 1);
                page.append(element("CommonPrefixes", element("Prefix", directory)));
                file = firstFrom(directory + Character.MAX_VALUE) - 1;
            } else {
                page.append(ofVersions ? versionsOf(file, name) : element("Contents", element("Key", name) + ETAG));
            }
            room -= ended(file).isPresent() ? 2 : 1;
        }
        page.append(element("IsTruncated", file < end));
        if (file < end) {
            page.append(element(ofVersions ? "NextKeyMarker" : "NextContinuationToken", nameOf(file - 1)));
        }
        return element(ofVersions ? "ListVersionsResult" : "ListBucketResult", page);
    }

    private String versionsOf(int file, String name) {
        Optional<Instant> ended = ended(file);
        return ended.map(it -> element("DeleteMarker", entry(name, "marker", it, true)))
                        .orElse("")
                + element("Version", entry(name, "content", written(file), ended.isEmpty()) + ETAG);
    }

    static String entry(String name, String id, Instant at, boolean isLatest) {
        return element("Key", name)
                + element("VersionId", id)
                + element("IsLatest", isLatest)
                + element("LastModified", at.truncatedTo(ChronoUnit.SECONDS));
    }

    public static String element(String name, Object content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }

    private byte[] contentOf(int file) throws IOException {
        long revision = revisionOf(file);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        if (file < changeFiles) {
            try (ChangeFileWriter writer = new ChangeFileWriter(content, Samples.CLUSTER)) {
                writer.beginRevision(revision, timeOf(revision));
                writer.change(keysAt(revision).history().getFirst());
                writer.times(new ChangeFileTimeBounds(
                        revision,
                        Duration.ZERO,
                        List.of(new ChangeFileTimeBounds.Watched(revision, revision)),
                        List.of()));
                writer.end();
            }
            return content.toByteArray();
        }
        byte[] database = new DatabaseImage(keysAt(revision), 0).toBytes();
        if (isData(file)) {
            try (OutputStream packed = new GZIPOutputStream(content)) {
                packed.write(database);
            }
            return content.toByteArray();
        }
        if (hasDamagedNewestDescription && revision == NEWEST_SNAPSHOT) {
            return "damaged".getBytes(UTF_8);
        }
        int size = database.length - 32;
        SnapshotId id = new SnapshotId(Samples.CLUSTER, timeOf(revision));
        String sha256 = HexFormat.of().formatHex(database, size, database.length);
        List<Snapshot.SnapshotMember> members = List.of(new Snapshot.SnapshotMember(
                Samples.A.name(), Samples.A.peerUrls().getFirst().text()));
        return new Snapshot(id, id.at(), revision, size, sha256, "3.6.7", members)
                .toJson()
                .getBytes(UTF_8);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
