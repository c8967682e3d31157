package io.etcdaws.snapshot;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.aws.AwsSettings;
import io.etcdaws.aws.SdkTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3AsyncClientBuilder;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/**
 * Objects in an S3 bucket. They are sent and fetched in parts, so memory is small and constant, and the SDK can repeat what fails.
 * Periodic mode does this with a heap of 40 MB.
 */
public final class S3Store implements SnapshotStore {
    /** The smallest part size that S3 allows, except for the last part. Two parts are in memory. */
    private static final int PART_BYTES = 5 * 1024 * 1024;

    /** The SDK copies what it has fetched. */
    private static final int FETCHED_BYTES = 2 * 1024 * 1024;

    /** The HTTP client copies each piece of a part before it is sent. */
    private static final int PIECE_BYTES = 64 * 1024;

    /** For one part over a slow line. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String ANY = "*";
    private static final String WRITER = "etcd-aws-writer";
    private static final int PRECONDITION_FAILED = 412;
    private static final int CONFLICT = 409;
    private static final int MOST_CONFLICTS = 5;

    private final URI location;
    private final String bucket;
    private final String prefix;
    private final S3AsyncClient s3;
    private final SdkTransport transport;

    /**
     * The objects below a location.
     *
     * @param location such as {@code s3://bucket/prefix}
     * @param endpoint of a store other than AWS's; its buckets are addressed by path
     */
    public S3Store(ActorSystem<?> system, AwsSettings settings, URI location, String region, Optional<URI> endpoint) {
        this.location = location;
        this.bucket = location.getAuthority();
        String path = location.getPath().replaceAll("^/+|/+$", "");
        this.prefix = path.isEmpty() ? "" : path + "/";
        this.transport = new SdkTransport(system, settings, TIMEOUT);
        S3AsyncClientBuilder builder = transport
                .configure(S3AsyncClient.builder(), region)
                .overrideConfiguration(override -> override.retryStrategy(AwsRetryStrategy.standardRetryStrategy()))
                // Compatible stores do not know the checksums that the SDK would add. Uploads bring their own.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .forcePathStyle(endpoint.isPresent());
        this.s3 = endpoint.map(builder::endpointOverride).orElse(builder).build();
    }

    @Override
    public List<String> list(String below) throws IOException {
        List<String> keys = new ArrayList<>();
        var pages = s3.listObjectsV2Paginator(it -> it.bucket(bucket).prefix(prefix + below));
        await("s3:ListBucket", pages.subscribe(page -> page.contents().forEach(it -> keys.add(it.key()))));
        return keys.stream().map(key -> key.substring(prefix.length())).sorted().toList();
    }

    @Override
    public InputStream open(String name) throws IOException {
        return new Download(name);
    }

    @Override
    public Upload create(String name) {
        return new PartsUpload(prefix + name);
    }

    @Override
    public Instant tryToWrite() throws IOException {
        String key = prefix + UUID.randomUUID();
        CreateMultipartUploadResponse upload = await(
                "s3:PutObject", s3.createMultipartUpload(it -> it.bucket(bucket).key(key)));
        abort(key, upload.uploadId());
        return upload.sdkHttpResponse()
                .firstMatchingHeader("Date")
                .map(time -> Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(time)))
                .orElseGet(Instant::now);
    }

    private void abort(String key, String upload) throws IOException {
        await(
                "s3:AbortMultipartUpload",
                s3.abortMultipartUpload(it -> it.bucket(bucket).key(key).uploadId(upload)));
    }

    @Override
    public void delete(String name) throws IOException {
        await("s3:DeleteObject", s3.deleteObject(it -> it.bucket(bucket).key(prefix + name)));
    }

    @Override
    public String toString() {
        return location.toString();
    }

    @Override
    public void close() {
        s3.close();
        transport.close();
    }

    private <T> T await(String action, CompletableFuture<T> call) throws IOException {
        try {
            return call.join();
        } catch (CompletionException e) {
            AwsFailure why = AwsFailure.from(action, e);
            throw new IOException(location + ": " + why.getMessage(), why);
        }
    }

    /** The HTTP status of a refusal by S3; 0 if it was none. */
    private static int status(IOException failure) {
        return failure.getCause() instanceof AwsFailure why && why.getCause() instanceof S3Exception refusal
                ? refusal.statusCode()
                : 0;
    }

    /** Reads an object part by part; the next part is fetched while one is read. */
    private final class Download extends InputStream {
        private final String key;
        private final String etag;
        private final long size;
        private ByteBuffer part;
        private long fetched;
        private Optional<CompletableFuture<ResponseBytes<GetObjectResponse>>> next;

        Download(String name) throws IOException {
            this.key = prefix + name;
            ResponseBytes<GetObjectResponse> first = first(name);
            this.etag = first.response().eTag();
            this.size = Long.parseLong(first.response().contentRange().replaceFirst(".*/", ""));
            this.part = first.asByteBuffer();
            this.fetched = part.remaining();
            this.next = fetch();
        }

        private ResponseBytes<GetObjectResponse> first(String name) throws IOException {
            try {
                return await("s3:GetObject", get(0, null));
            } catch (IOException e) {
                if (status(e) == 404 && String.valueOf(e.getMessage()).contains("NoSuchKey")) {
                    throw new NoSuchFileException(location + "/" + name);
                }
                throw e;
            }
        }

        private CompletableFuture<ResponseBytes<GetObjectResponse>> get(long from, @Nullable String unchanged) {
            return s3.getObject(
                    it -> it.bucket(bucket)
                            .key(key)
                            .ifMatch(unchanged)
                            .range("bytes=" + from + "-" + (from + FETCHED_BYTES - 1)),
                    AsyncResponseTransformer.toBytes());
        }

        private Optional<CompletableFuture<ResponseBytes<GetObjectResponse>>> fetch() {
            return fetched < size ? Optional.of(get(fetched, etag)) : Optional.empty();
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            if (!part.hasRemaining()) {
                if (next.isEmpty()) {
                    return -1;
                }
                part = await("s3:GetObject", next.get()).asByteBuffer();
                fetched += part.remaining();
                next = fetch();
            }
            int count = Math.min(length, part.remaining());
            part.get(into, from, count);
            return count;
        }

        @Override
        public void close() {
            next.ifPresent(call -> call.cancel(true));
        }
    }

    /**
     * Uploads part by part; one part is sent while the next is filled. A file that fits into one part needs a single
     * request.
     */
    private final class PartsUpload extends Upload {
        private final String key;

        /** Distinguishes an object of this upload from another one, if the answer to its last request was lost. */
        private final String writer = UUID.randomUUID().toString();

        private final List<CompletedPart> parts = new ArrayList<>();
        private Optional<String> id = Optional.empty();
        private CompletableFuture<?> sending = CompletableFuture.completedFuture(null);
        private byte[] part = new byte[PART_BYTES];
        private int filled;
        private Optional<byte[]> free = Optional.empty();

        PartsUpload(String key) {
            this.key = key;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            int written = 0;
            while (written < length) {
                if (filled == PART_BYTES) {
                    send();
                }
                int count = Math.min(length - written, PART_BYTES - filled);
                System.arraycopy(bytes, from + written, part, filled, count);
                filled += count;
                written += count;
            }
        }

        private void send() throws IOException {
            if (id.isEmpty()) {
                var created = s3.createMultipartUpload(it -> it.bucket(bucket)
                        .key(key)
                        .metadata(Map.of(WRITER, writer))
                        .checksumAlgorithm(ChecksumAlgorithm.SHA256));
                id = Optional.of(await("s3:PutObject", created).uploadId());
            }
            await("s3:PutObject", sending);
            byte[] full = part;
            String checksum = sha256(full, filled);
            int number = parts.size() + 1;
            var request = UploadPartRequest.builder().bucket(bucket).key(key).uploadId(id.get());
            var receipt = CompletedPart.builder().partNumber(number).checksumSHA256(checksum);
            sending = s3.uploadPart(
                            request.partNumber(number).checksumSHA256(checksum).build(), body(full, filled))
                    .thenAccept(sent -> parts.add(receipt.eTag(sent.eTag()).build()));
            part = free.orElseGet(() -> new byte[PART_BYTES]);
            free = Optional.of(full);
            filled = 0;
        }

        @Override
        public boolean commit() throws IOException {
            if (id.isPresent()) {
                send();
                await("s3:PutObject", sending);
            }
            for (int conflicts = 0; ; conflicts++) {
                try {
                    CompletableFuture<?> last = id.isPresent() ? complete(id.get()) : putWhole();
                    await("s3:PutObject", last);
                    id = Optional.empty();
                    return true;
                } catch (IOException e) {
                    if (status(e) == PRECONDITION_FAILED) {
                        return isOwn();
                    }
                    // Another writer was about to finish; S3 asks to try again.
                    if (status(e) != CONFLICT || conflicts == MOST_CONFLICTS) {
                        throw e;
                    }
                }
            }
        }

        private CompletableFuture<?> complete(String upload) {
            return s3.completeMultipartUpload(it -> it.bucket(bucket)
                    .key(key)
                    .uploadId(upload)
                    .ifNoneMatch(ANY)
                    .multipartUpload(all -> all.parts(parts)));
        }

        private CompletableFuture<?> putWhole() {
            return s3.putObject(
                    it -> it.bucket(bucket)
                            .key(key)
                            .metadata(Map.of(WRITER, writer))
                            .ifNoneMatch(ANY)
                            .checksumSHA256(sha256(part, filled)),
                    body(part, filled));
        }

        private boolean isOwn() throws IOException {
            var head =
                    await("s3:GetObject", s3.headObject(it -> it.bucket(bucket).key(key)));
            return writer.equals(head.metadata().get(WRITER));
        }

        @Override
        public void close() throws IOException {
            if (id.isPresent()) {
                String upload = id.get();
                id = Optional.empty();
                sending.cancel(true);
                abort(key, upload);
            }
        }
    }

    private static AsyncRequestBody body(byte[] content, int length) {
        ByteBuffer[] pieces = IntStream.iterate(0, from -> from < length, from -> from + PIECE_BYTES)
                // The SDK reads a buffer from its beginning.
                .mapToObj(from -> ByteBuffer.wrap(content, from, Math.min(PIECE_BYTES, length - from))
                        .slice())
                .toArray(ByteBuffer[]::new);
        return AsyncRequestBody.fromByteBuffersUnsafe(pieces);
    }

    private static String sha256(byte[] content, int length) {
        MessageDigest hash = CheckedSnapshot.sha256Digest();
        hash.update(content, 0, length);
        return Base64.getEncoder().encodeToString(hash.digest());
    }
}
