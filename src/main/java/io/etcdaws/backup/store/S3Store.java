package io.etcdaws.backup.store;

import io.etcdaws.model.read.ReadResult;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.config.S3Encryption;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.http.HttpDate;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.DeletedObject;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Objects in an S3 bucket. They are sent and fetched in parts, so memory is small and constant, and the SDK can repeat what fails.
 */
public final class S3Store implements SnapshotStore {
    static final int MOST_FILES = 100_000;

    private static final int PAGE = 1000;
    private static final Pattern EXPIRATION = Pattern.compile("expiry-date=\"[^\"]+\"(?:, *rule-id=\"(.*)\")?");
    private static final Logger log = LoggerFactory.getLogger(S3Store.class);

    private final URI location;
    private final S3BucketClient bucket;
    private final String prefix;

    /**
     * The objects below a location.
     *
     * @param location such as {@code s3://bucket/prefix}
     * @param region where to look for the bucket first
     * @param endpoint of a store other than AWS's; its buckets are addressed by path
     */
    public S3Store(ActorSystem<?> system, AwsSettings settings, URI location, String region, Optional<URI> endpoint) {
        this(system, settings, location, region, endpoint, Optional.empty(), DownloadResources.small());
    }

    /** The same, but uploads may name their encryption. */
    S3Store(
            ActorSystem<?> system,
            AwsSettings settings,
            URI location,
            String region,
            Optional<URI> endpoint,
            Optional<S3Encryption> encryption,
            DownloadResources downloads) {
        this.location = location;
        this.bucket = new S3BucketClient(system, settings, location, region, endpoint, encryption, downloads);
        String path = location.getPath().replaceAll("^/+|/+$", "");
        this.prefix = path.isEmpty() ? "" : path + "/";
    }

    @Override
    public List<String> list(String below) throws IOException {
        return whole(below, bucket.callSmall("s3:ListBucket", s3 -> {
            List<String> names = new ArrayList<>();
            return s3.listObjectsV2Paginator(it -> it.bucket(bucket.name()).prefix(prefix + below))
                    .contents()
                    .limit(MOST_FILES + 1)
                    .subscribe(it -> names.add(listed(it).substring(prefix.length())))
                    .thenApply(_ -> names);
        }));
    }

    /** Returns its key. */
    private String listed(S3Object object) {
        bucket.cache().listed(bucket.urlOf(object.key()), String.valueOf(object.eTag()));
        return object.key();
    }

    /** Sorts a listing, and fails if it was cut off. */
    List<String> whole(String below, List<String> found) throws IOException {
        if (found.size() > MOST_FILES) {
            throw new IOException(location + "/" + below + " has more than the limit of " + MOST_FILES
                    + " files. Delete old snapshots there, or move other files away");
        }
        return found.stream().sorted().toList();
    }

    @Override
    public List<String> listAfter(String directory, String after, int most) throws IOException {
        String start = prefix + directory;
        return bucket.callSmall("s3:ListBucket", s3 -> {
            List<String> names = new ArrayList<>();
            return s3.listObjectsV2Paginator(it -> it.bucket(bucket.name())
                            .prefix(start)
                            .delimiter("/")
                            .maxKeys(Math.min(most, PAGE))
                            .startAfter(start + after))
                    .contents()
                    .limit(most)
                    .subscribe(it -> names.add(listed(it).substring(start.length())))
                    .thenApply(_ -> names);
        });
    }

    @Override
    public List<String> directories(String parent) throws IOException {
        String start = prefix + parent;
        return whole(parent, bucket.callSmall("s3:ListBucket", s3 -> {
            List<String> names = new ArrayList<>();
            return s3.listObjectsV2Paginator(
                            it -> it.bucket(bucket.name()).prefix(start).delimiter("/"))
                    .commonPrefixes()
                    .limit(MOST_FILES + 1)
                    .subscribe(it -> names.add(
                            it.prefix().substring(start.length(), it.prefix().length() - 1)))
                    .thenApply(_ -> names);
        }));
    }

    /** A name sorts before all others that begin with it. */
    @Override
    public boolean has(String name) throws IOException {
        return bucket
                .callSmall(
                        "s3:ListBucket",
                        s3 -> s3.listObjectsV2(it ->
                                it.bucket(bucket.name()).prefix(prefix + name).maxKeys(1)))
                .contents()
                .stream()
                .anyMatch(it -> it.key().equals(prefix + name));
    }

    @Override
    public Optional<S3Versions> versions() {
        return Optional.of(new S3Versions(this, bucket, prefix));
    }

    @Override
    public Optional<Lifecycle> lifecycle() {
        return Optional.of(this::ruleThatExpires);
    }

    /** Reads the header {@code x-amz-expiration}, which needs no right to read the bucket's rules. A directory bucket sends it without a date. */
    private Optional<String> ruleThatExpires(String name) throws IOException {
        try {
            HeadObjectResponse head = bucket.callSmall(
                    "s3:GetObject",
                    s3 -> s3.headObject(it -> it.bucket(bucket.name()).key(prefix + name)));
            return Optional.ofNullable(head.expiration())
                    .flatMap(header -> EXPIRATION.matcher(header).results().findFirst())
                    .map(found -> Objects.toString(found.group(1), ""));
        } catch (IOException e) {
            if (S3ErrorResponse.in(e).filter(S3ErrorResponse::isAboutFile).isPresent()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return open(name, Optional.empty());
    }

    InputStream open(String name, Optional<S3Download.Version> version) throws IOException {
        try {
            return new S3Download(bucket, prefix + name, version);
        } catch (IOException e) {
            if (S3ErrorResponse.is("NoSuchKey", e)) {
                throw new NoSuchFileException(location + "/" + name);
            }
            // Only an empty object has no first byte.
            if (S3ErrorResponse.is("InvalidRange", e)) {
                return InputStream.nullInputStream();
            }
            throw e;
        }
    }

    @Override
    public void tryToRead(String name) throws IOException {
        S3Download.firstByte(bucket, prefix + name);
    }

    @Override
    public Upload create(String name) {
        return new S3Upload(bucket, prefix + name);
    }

    @Override
    public Instant tryToWrite() throws IOException {
        return beginAndAbort()
                .sdkHttpResponse()
                .firstMatchingHeader("Date")
                .flatMap(HttpDate::parse)
                .orElseGet(Threads::wallClock);
    }

    private CreateMultipartUploadResponse beginAndAbort() throws IOException {
        String key = prefix + UUID.randomUUID();
        CreateMultipartUploadResponse upload =
                S3Upload.begin(bucket, bucket.newUpload(key).build());
        S3Upload.abort(bucket, key, upload.uploadId());
        return upload;
    }

    /** AWS names the encryption of each upload. The ARN of a KMS key does not tell whether AWS manages that key, but the bucket's settings do. */
    @Override
    public ReadResult<String> whyOpen() throws IOException {
        String algorithm = bucket.isOutsideAws() ? null : beginAndAbort().serverSideEncryptionAsString();
        if (algorithm == null || bucket.encryption().flatMap(S3Encryption::key).isPresent()) {
            return new ReadResult.Absent<>();
        }
        if (!algorithm.startsWith("aws:kms")) {
            return new ReadResult.Known<>("its files get no KMS key");
        }
        try {
            return bucket.encryption().isEmpty() && hasOwnDefaultKey()
                    ? new ReadResult.Absent<>()
                    : new ReadResult.Known<>("its files get the KMS key that AWS manages for S3");
        } catch (IOException e) {
            return new ReadResult.Unreadable<>(FileErrors.describe(e));
        }
    }

    private boolean hasOwnDefaultKey() throws IOException {
        return bucket
                .call("s3:GetEncryptionConfiguration", s3 -> s3.getBucketEncryption(it -> it.bucket(bucket.name())))
                .serverSideEncryptionConfiguration()
                .rules()
                .stream()
                .flatMap(rule -> Stream.ofNullable(rule.applyServerSideEncryptionByDefault()))
                .map(it -> Objects.toString(it.kmsMasterKeyID(), ""))
                .anyMatch(key -> !key.isEmpty() && !key.endsWith("alias/aws/s3"));
    }

    @Override
    public FetchBudget fetchBudget() {
        return bucket.budget();
    }

    /** S3 answers with success even if it has deleted none, and some stores lack the operation. */
    @Override
    public Set<String> tryToDelete(List<String> names) {
        List<ObjectIdentifier> objects = names.stream()
                .map(name -> ObjectIdentifier.builder().key(prefix + name).build())
                .toList();
        objects.forEach(it -> bucket.cache().forget(bucket.urlOf(it.key())));
        if (objects.size() < 2) {
            return Set.of();
        }
        try {
            DeleteObjectsResponse answer = bucket.call(
                    "s3:DeleteObject",
                    s3 -> s3.deleteObjects(it -> it.bucket(bucket.name()).delete(all -> all.objects(objects))));
            Set<String> deleted =
                    answer.deleted().stream().map(DeletedObject::key).collect(Collectors.toSet());
            return names.stream()
                    .filter(name -> deleted.contains(prefix + name))
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            log.debug("cannot delete several files at once: {}", e.getMessage());
            return Set.of();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        bucket.cache().forget(bucket.urlOf(prefix + name));
        bucket.call(
                "s3:DeleteObject",
                s3 -> s3.deleteObject(it -> it.bucket(bucket.name()).key(prefix + name)));
    }

    @Override
    public String toString() {
        return location.toString().replaceFirst("/+$", "");
    }

    @Override
    public void close() {
        bucket.close();
    }
}
