package io.etcdaws.backup.store;

import io.etcdaws.backup.rules.FileVersion;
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

    private static final int COMPARED_AT_ONCE = 16;

    /** A version, or without an id the marker of a deletion. */
    private record Entry(String key, Optional<String> id, Instant at, boolean latest, long size, String etag) {}

    private final S3Store store;
    private final S3Bucket bucket;
    private final String prefix;

    S3Versions(S3Store store, S3Bucket bucket, String prefix) {
        this.store = store;
        this.bucket = bucket;
        this.prefix = prefix;
    }

    /** Whether the bucket keeps what is deleted or overwritten from now on. */
    public boolean areKept() throws IOException {
        return bucket.call("s3:GetBucketVersioning", s3 -> s3.getBucketVersioning(it -> it.bucket(bucket.name())))
                        .status()
                == BucketVersioningStatus.ENABLED;
    }

    /** The store as it was at that time. It can only be read. */
    public SnapshotStore asOf(Instant time) {
        return new StoreAsOf(store, this, time);
    }

    /** Passes on the versions of the files whose names begin with one text and go on above another, by name, while the visitor returns true. */
    public void visit(String start, String after, Predicate<FileVersion> visitor) throws IOException {
        ListObjectVersionsRequest.Builder request =
                request(start).keyMarker(after.isEmpty() ? null : prefix + start + after);
        Optional<Entry> previous = Optional.empty();
        ListObjectVersionsResponse page;
        do {
            page = nextPage(request);
            for (Entry entry : entries(page)) {
                Optional<Entry> newer = previous.filter(it -> it.key().equals(entry.key()));
                if (entry.id().isPresent() && !visitor.test(version(entry, newer))) {
                    return;
                }
                previous = Optional.of(entry);
            }
        } while (Boolean.TRUE.equals(page.isTruncated()));
    }

    public InputStream open(FileVersion version) throws IOException {
        return store.open(version.name(), version.id());
    }

    /** Applies {@link FileVersion#originals} to what {@link #visit} has passed on. */
    public List<FileVersion> originals(List<FileVersion> listed) throws IOException {
        Map<String, List<FileVersion>> byName = new LinkedHashMap<>();
        listed.forEach(it ->
                byName.computeIfAbsent(it.name(), name -> new ArrayList<>()).add(0, it));
        Map<FileVersion, String> heads = hashHeads(byName.values().stream()
                .flatMap(same -> same.stream()
                        .filter(it -> it.size() > 0
                                && same.stream()
                                        .anyMatch(other -> other.size() == it.size()
                                                && !other.etag().equals(it.etag()))))
                .toList());
        BiPredicate<FileVersion, FileVersion> sameContent =
                (one, other) -> one.size() == other.size() && Objects.equals(heads.get(one), heads.get(other));
        return byName.values().stream()
                .flatMap(it -> FileVersion.originals(it, sameContent).stream())
                .toList();
    }

    private Map<FileVersion, String> hashHeads(List<FileVersion> files) throws IOException {
        Map<FileVersion, String> hashes = new HashMap<>();
        for (int from = 0; from < files.size(); from += COMPARED_AT_ONCE) {
            List<S3Bucket.Call<String>> calls = files.stream()
                    .skip(from)
                    .limit(COMPARED_AT_ONCE)
                    .map(this::hashHead)
                    .toList();
            for (int i = 0; i < calls.size(); i++) {
                hashes.put(files.get(from + i), calls.get(i).await());
            }
        }
        return hashes;
    }

    private S3Bucket.Call<String> hashHead(FileVersion file) {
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
                                    .thenApply(end -> HexFormat.of().formatHex(digest.digest()));
                        }));
    }

    private FileVersion version(Entry entry, Optional<Entry> newer) {
        return new FileVersion(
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
                                        Optional.of(it.versionId()),
                                        it.lastModified(),
                                        Boolean.TRUE.equals(it.isLatest()),
                                        Objects.requireNonNullElse(it.size(), 0L),
                                        Objects.requireNonNullElse(it.eTag(), it.versionId()))),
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
        ListObjectVersionsRequest.Builder request = request(parent).delimiter("/");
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
    private ListObjectVersionsRequest.Builder request(String start) {
        return ListObjectVersionsRequest.builder()
                .bucket(bucket.name())
                .prefix(prefix + start)
                .encodingType(EncodingType.URL);
    }

    /** Moves the request on. A page may end between two versions of a file, so it has two markers. */
    private ListObjectVersionsResponse nextPage(ListObjectVersionsRequest.Builder request) throws IOException {
        ListObjectVersionsResponse page = bucket.call(LIST, s3 -> s3.listObjectVersions(request.build()));
        String version = page.nextVersionIdMarker();
        request.keyMarker(page.nextKeyMarker()).versionIdMarker("".equals(version) ? null : version);
        return page;
    }
}
