package io.etcdaws.backup.store;

import io.etcdaws.platform.files.BulkInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.core.async.ResponsePublisher;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Reads an object part by part; the next part is fetched while one is read. */
final class S3Download extends BulkInputStream {
    /** The HTTP client holds a whole answer, and the heap is small. */
    private static final int FETCHED_BYTES = 2 * 1024 * 1024;

    private record Part(GetObjectResponse response, ByteBuffer bytes) {}

    private final S3Bucket bucket;
    private final String key;
    private final @Nullable String version;
    private final String etag;
    private final long size;
    private ByteBuffer part;
    private long fetched;
    private Optional<S3Bucket.Call<Part>> next;

    S3Download(S3Bucket bucket, String key, @Nullable String version) throws IOException {
        this.bucket = bucket;
        this.key = key;
        this.version = version;
        Part first = get(0, null, ByteBuffer.allocate(0)).awaitSmall();
        this.etag = first.response().eTag();
        this.part = first.bytes();
        this.fetched = part.remaining();
        // An answer without a range is the whole object.
        String range = first.response().contentRange();
        this.size = range == null ? fetched : Long.parseLong(range.replaceFirst(".*/", ""));
        this.next = fetch(ByteBuffer.allocate(0));
    }

    private S3Bucket.Call<Part> get(long from, @Nullable String unchanged, ByteBuffer spare) {
        return bucket.start(
                version == null ? "s3:GetObject" : "s3:GetObjectVersion",
                s3 -> s3.getObject(
                                it -> it.bucket(bucket.name())
                                        .key(key)
                                        .versionId(version)
                                        .ifMatch(unchanged)
                                        .range("bytes=" + from + "-" + (from + FETCHED_BYTES - 1)),
                                AsyncResponseTransformer.<GetObjectResponse>toPublisher())
                        .thenCompose(answer -> collect(answer, spare)));
    }

    static void firstByte(S3Bucket bucket, String key) throws IOException {
        bucket.callSmall(
                "s3:GetObject",
                s3 -> s3.getObject(
                                it -> it.bucket(bucket.name()).key(key).range("bytes=0-0"),
                                AsyncResponseTransformer.<GetObjectResponse>toPublisher())
                        .thenCompose(answer -> collect(answer, ByteBuffer.allocate(0))));
    }

    /** Two buffers take turns, because new ones for each part would keep the garbage collector busy. */
    private static CompletableFuture<Part> collect(ResponsePublisher<GetObjectResponse> answer, ByteBuffer spare) {
        List<ByteBuffer> pieces = new ArrayList<>();
        return answer.subscribe(pieces::add).thenApply(done -> {
            int length = pieces.stream().mapToInt(ByteBuffer::remaining).sum();
            ByteBuffer bytes = length > spare.capacity() ? ByteBuffer.allocate(length) : spare.clear();
            pieces.forEach(bytes::put);
            return new Part(answer.response(), bytes.flip());
        });
    }

    private Optional<S3Bucket.Call<Part>> fetch(ByteBuffer spare) {
        return fetched < size ? Optional.of(get(fetched, etag, spare)) : Optional.empty();
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        if (!part.hasRemaining()) {
            if (next.isEmpty()) {
                return -1;
            }
            ByteBuffer spare = part;
            part = next.get().await().bytes();
            fetched += part.remaining();
            next = fetch(spare);
        }
        int count = Math.min(length, part.remaining());
        part.get(into, from, count);
        return count;
    }

    @Override
    public void close() {
        next.ifPresent(S3Bucket.Call::cancel);
    }
}
