package io.etcdaws.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Reads an object part by part; the next part is fetched while one is read. */
final class S3Download extends InputStream {
    /** The SDK copies what it has fetched. */
    private static final int FETCHED_BYTES = 2 * 1024 * 1024;

    private final S3Bucket bucket;
    private final String key;
    private final String etag;
    private final long size;
    private ByteBuffer part;
    private long fetched;
    private Optional<S3Bucket.Call<ResponseBytes<GetObjectResponse>>> next;

    S3Download(S3Bucket bucket, String key) throws IOException {
        this.bucket = bucket;
        this.key = key;
        ResponseBytes<GetObjectResponse> first = get(0, null).await();
        this.etag = first.response().eTag();
        this.part = first.asByteBuffer();
        this.fetched = part.remaining();
        // An answer without a range is the whole object.
        String range = first.response().contentRange();
        this.size = range == null ? fetched : Long.parseLong(range.replaceFirst(".*/", ""));
        this.next = fetch();
    }

    private S3Bucket.Call<ResponseBytes<GetObjectResponse>> get(long from, @Nullable String unchanged) {
        return bucket.start(
                "s3:GetObject",
                s3 -> s3.getObject(
                        it -> it.bucket(bucket.name())
                                .key(key)
                                .ifMatch(unchanged)
                                .range("bytes=" + from + "-" + (from + FETCHED_BYTES - 1)),
                        AsyncResponseTransformer.toBytes()));
    }

    private Optional<S3Bucket.Call<ResponseBytes<GetObjectResponse>>> fetch() {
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
            part = next.get().await().asByteBuffer();
            fetched += part.remaining();
            next = fetch();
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
