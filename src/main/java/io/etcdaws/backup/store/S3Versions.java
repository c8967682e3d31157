package io.etcdaws.backup.store;

import io.etcdaws.backup.rules.S3ObjectVersion;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;

/** The present and earlier contents of the files in a bucket. Only a page of them is in memory. Blocks. */
public final class S3Versions {

    private static final String LIST = "s3:ListBucketVersions";

    /** The reader of a file checks the rest against its checksum. */
    private static final int COMPARED_BYTES = 64 * 1024;

    private static final int BATCH = 100;

    /** The id that S3 gives to a content in a bucket without versioning. Some stores leave it out. */
    private static final String NO_ID = "null";

    interface Visitor {
        /** Returns whether it wants the next one. */
        boolean visit(S3ObjectVersion version) throws IOException;
    }

    /** A version, or without an id the marker of a deletion. */
    private record Entry(String key, Optional<String> id, Instant at, boolean latest, long size, String etag) {}

    /** Decides how long a request may take, and whether it is repeated. */
    public interface Sender {
        <T> T send(Retry.Attempt<T, IOException> request) throws IOException;
    }

    private final S3Store store;
    private final S3BucketClient bucket;
    private final String prefix;
    private final Sender sender;

    S3Versions(S3Store store, S3BucketClient bucket, String prefix) {
        this(store, bucket, prefix, Retry.Attempt::run);
    }

    private S3Versions(S3Store store, S3BucketClient bucket, String prefix, Sender sender) {
        this.store = store;
        this.bucket = bucket;
        this.prefix = prefix;
        this.sender = sender;
    }

    /** The same, but each listing and each read of this class goes through a sender. */
    public S3Versions through(Sender other) {
        return new S3Versions(store, bucket, prefix, other);
    }

    /** The store cannot list versions, or the role may not. A single version that cannot be read is no such failure. */
    public static final class Unavailable extends IOException {
        private Unavailable(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    private static boolean isDenied(IOException failure) {
        return failure.getCause() instanceof AwsCallException cause && cause.kind() == AwsCallException.Kind.DENIED;
    }

    /** Whether the bucket keeps what is deleted or overwritten from now on. */
    public boolean areKept() throws IOException {
        return bucket.call("s3:GetBucketVersioning", s3 -> s3.getBucketVersioning(it -> it.bucket(bucket.name())))
                        .status()
                == BucketVersioningStatus.ENABLED;
    }

    /** The store as it was at that time. It can only be read. */
    public SnapshotStore asOf(Instant time) {
        return new PointInTimeStore(store, this, time);
    }

    /** Passes on the versions of the files whose names begin with one text and go on above another, by name, while the visitor returns true. */
    public void visit(String start, String after, Predicate<S3ObjectVersion> visitor) throws IOException {
        visitPages(request(start, after), visitor::test);
    }

    /** The same for a visitor that may fail. */
    void scan(String start, String after, Visitor visitor) throws IOException {
        visitPages(request(start, after), visitor);
    }

    /** The first versions that {@link #visit} would pass on, usually from one short page. */
    public List<S3ObjectVersion> firstAfter(String start, String after, int most) throws IOException {
        List<S3ObjectVersion> first = new ArrayList<>();
        // A deleted file also has a marker.
        visitPages(request(start, after).maxKeys(2 * most), it -> first.add(it) && first.size() < most);
        return first;
    }

    /** Like {@link #visit}, but passes on the {@link #originals}. */
    public void visitOriginals(String start, String after, Predicate<S3ObjectVersion> visitor) throws IOException {
        List<S3ObjectVersion> batch = new ArrayList<>();
        visitPages(request(start, after), version -> {
            if (batch.size() >= BATCH && !batch.getLast().name().equals(version.name())) {
                boolean wantsMore = originals(batch).stream().allMatch(visitor);
                batch.clear();
                if (!wantsMore) {
                    return false;
                }
            }
            return batch.add(version);
        });
        for (S3ObjectVersion original : originals(batch)) {
            if (!visitor.test(original)) {
                return;
            }
        }
    }

    private void visitPages(ListObjectVersionsRequest.Builder request, Visitor visitor) throws IOException {
        Optional<Entry> previous = Optional.empty();
        ListObjectVersionsResponse page;
        do {
            page = nextPage(request);
            for (Entry entry : entries(page)) {
                Optional<Entry> newer = previous.filter(it -> it.key().equals(entry.key()));
                if (entry.id().isPresent() && !visitor.visit(version(entry, newer))) {
                    return;
                }
                previous = Optional.of(entry);
            }
        } while (Boolean.TRUE.equals(page.isTruncated()));
    }

    /** The beginning of a content. */
    public byte[] read(S3ObjectVersion version, int mostBytes) throws IOException {
        return sender.send(() -> {
            try (InputStream content = open(version)) {
                return content.readNBytes(mostBytes);
            }
        });
    }

    /** A role may list versions without the right to read them. It can still read the present one. */
    private InputStream open(S3ObjectVersion version) throws IOException {
        try {
            return store.open(version.name(), Optional.of(new S3Download.Version(version.id(), version.etag())));
        } catch (IOException e) {
            if (isDenied(e) && version.ended().isEmpty()) {
                return store.open(version.name());
            }
            throw e;
        }
    }

    /** Applies {@link S3ObjectVersion#originals} to what {@link #visit} has passed on. */
    public List<S3ObjectVersion> originals(List<S3ObjectVersion> listed) throws IOException {
        Map<String, List<S3ObjectVersion>> byName = new LinkedHashMap<>();
        listed.forEach(
                it -> byName.computeIfAbsent(it.name(), _ -> new ArrayList<>()).add(0, it));
        Map<S3ObjectVersion, String> heads = hashHeads(byName.values().stream()
                .flatMap(same -> same.stream()
                        .filter(it -> it.size() > 0
                                && same.stream()
                                        .anyMatch(other -> other.size() == it.size()
                                                && !other.etag().equals(it.etag()))))
                .toList());
        BiPredicate<S3ObjectVersion, S3ObjectVersion> sameContent =
                (one, other) -> one.size() == other.size() && Objects.equals(heads.get(one), heads.get(other));
        return byName.values().stream()
                .flatMap(it -> S3ObjectVersion.originals(it, sameContent).stream())
                .toList();
    }

    private Map<S3ObjectVersion, String> hashHeads(List<S3ObjectVersion> files) throws IOException {
        Map<S3ObjectVersion, String> hashes = new HashMap<>();
        OrderedParallelFetch.forEach(
                bucket.budget(), files, file -> sender.send(() -> hashHead(file).await()), hashes::put);
        return hashes;
    }

    private S3BucketClient.Call<String> hashHead(S3ObjectVersion file) {
        return bucket.start(
                "s3:GetObjectVersion",
                s3 -> s3.getObject(
                                it -> it.bucket(bucket.name())
                                        .key(prefix + file.name())
                                        .versionId(file.id())
                                        .range("bytes=0-" + (Math.min(file.size(), COMPARED_BYTES) - 1)),
                                AsyncResponseTransformer.<GetObjectResponse>toPublisher())
                        .thenCompose(answer -> {
                            MessageDigest digest = SnapshotStore.sha256Digest();
                            return answer.subscribe(digest::update)
                                    .thenApply(_ -> HexFormat.of().formatHex(digest.digest()));
                        }));
    }

    private S3ObjectVersion version(Entry entry, Optional<Entry> newer) {
        return new S3ObjectVersion(
                entry.key().substring(prefix.length()),
                entry.id().orElseThrow(),
                entry.at().truncatedTo(ChronoUnit.SECONDS),
                newer.map(it -> it.at().truncatedTo(ChronoUnit.SECONDS)),
                newer.flatMap(Entry::id).isPresent(),
                entry.size(),
                entry.etag());
    }

    /** In S3's order, which the SDK splits into two lists: by name, and the newest first. */
    private static List<Entry> entries(ListObjectVersionsResponse page) {

        return Stream.concat(
                        page.versions().stream()
                                .map(it -> new Entry(
                                        it.key(),
                                        Optional.of(Objects.requireNonNullElse(it.versionId(), NO_ID)),
                                        it.lastModified(),
                                        Boolean.TRUE.equals(it.isLatest()),
                                        Objects.requireNonNullElse(it.size(), 0L),
                                        Objects.requireNonNullElse(it.eTag(), String.valueOf(it.versionId())))),
                        page.deleteMarkers().stream()
                                .map(it -> new Entry(
                                        it.key(),
                                        Optional.empty(),
                                        it.lastModified(),
                                        Boolean.TRUE.equals(it.isLatest()),
                                        0,
                                        "")))
                .sorted(Comparator.comparing(Entry::key)
                        .thenComparing(Comparator.comparing(Entry::at)
                                .thenComparing(Entry::latest)
                                .reversed()))
                .toList();
    }

    /** Those that have a version of any time. */
    public List<String> directories(String parent) throws IOException {
        ListObjectVersionsRequest.Builder request = request(parent, "").delimiter("/");
        List<String> names = new ArrayList<>();
        ListObjectVersionsResponse page;
        do {
            page = nextPage(request);
            page.commonPrefixes()
                    .forEach(it -> names.add(it.prefix()
                            .substring(
                                    prefix.length() + parent.length(),
                                    it.prefix().length() - 1)));
        } while (Boolean.TRUE.equals(page.isTruncated()) && names.size() <= S3Store.MOST_FILES);
        return store.whole(parent, names);
    }

    /** Encoded, because one name that XML cannot hold would break the whole listing. */
    private ListObjectVersionsRequest.Builder request(String start, String after) {
        return ListObjectVersionsRequest.builder()
                .bucket(bucket.name())
                .prefix(prefix + start)
                .keyMarker(after.isEmpty() ? null : prefix + start + after)
                .encodingType(EncodingType.URL);
    }

    /** Moves the request on. A page may end between two versions of a file, so it has two markers. */
    private ListObjectVersionsResponse nextPage(ListObjectVersionsRequest.Builder request) throws IOException {
        ListObjectVersionsRequest next = request.build();
        ListObjectVersionsResponse page = sender.send(() -> list(next));
        String version = page.nextVersionIdMarker();
        request.keyMarker(page.nextKeyMarker()).versionIdMarker("".equals(version) ? null : version);
        if (Boolean.TRUE.equals(page.isTruncated())
                && (Objects.requireNonNullElse(page.nextKeyMarker(), "").isEmpty()
                        || request.build().equals(next))) {
            throw unsupported("it does not say where the next page begins");
        }
        return page;
    }

    private ListObjectVersionsResponse list(ListObjectVersionsRequest request) throws IOException {
        try {
            return bucket.callSmall(LIST, s3 -> s3.listObjectVersions(request));
        } catch (IOException e) {
            if (S3ListingValidator.VersionsIgnored.hasCaused(e)) {
                throw unsupported("it answers with a plain listing");
            }
            boolean lasts = isDenied(e)
                    || S3ErrorResponse.in(e)
                            .filter(S3ErrorResponse::isUnsupported)
                            .isPresent();
            throw lasts ? new Unavailable(String.valueOf(e.getMessage()), e.getCause()) : e;
        }
    }

    private Unavailable unsupported(String how) {
        String message =
                store + " cannot list old versions, because " + how + ". The store must support ListObjectVersions";
        return new Unavailable(message, AwsCallException.from(LIST, new UnsupportedOperationException(message)));
    }
}
