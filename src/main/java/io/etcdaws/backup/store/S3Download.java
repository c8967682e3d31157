package io.etcdaws.backup.store;

import io.etcdaws.platform.files.BulkInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Reads an object in ranges. The next ones are fetched while one is read. */
final class S3Download extends BulkInputStream {
    /** A version of an object, as a listing has named it. */
    record Version(String id, String etag) {}

    private record Range(GetObjectResponse response, List<ByteBuffer> pieces) {
        long length() {
            return pieces.stream().mapToLong(ByteBuffer::remaining).sum();
        }
    }

    private final S3BucketClient bucket;
    private final String key;
    private final String url;
    private final @Nullable String version;
    private final DownloadCache.Entry content;
    private final OrderedParallelFetch<Range> ranges;
    private final Deque<ByteBuffer> unread = new ArrayDeque<>();
    private long received;
    private long requested;

    S3Download(S3BucketClient bucket, String key, Optional<Version> version) throws IOException {
        this.bucket = bucket;
        this.key = key;
        this.url = bucket.urlOf(key);
        this.version = version.map(Version::id).orElse(null);
        this.ranges = new OrderedParallelFetch<>(bucket.budget());
        Optional<DownloadCache.Entry> cached = bucket.cache().find(url, version.map(Version::etag));
        if (cached.isPresent()) {
            this.content = cached.get();
            return;
        }
        Range first =
                get(bucket, key, this.version, "", 0, FetchBudget.SMALL_BYTES).awaitSmall();
        // An answer without a range is the whole object.
        String range = first.response().contentRange();
        this.content = new DownloadCache.Entry(
                Objects.requireNonNullElse(first.response().eTag(), ""),
                range == null ? first.length() : Long.parseLong(range.substring(range.lastIndexOf('/') + 1)));
        if (!content.etag.isEmpty()) {
            bucket.cache().add(url, content, version.isEmpty());
        }
        receive(first);
    }

    static void firstByte(S3BucketClient bucket, String key) throws IOException {
        get(bucket, key, null, "", 0, 1).awaitSmall();
    }

    /** With an ETag, it fails if the object has been replaced. */
    private static S3BucketClient.Call<Range> get(
            S3BucketClient bucket, String key, @Nullable String version, String etag, long from, long length) {
        return bucket.start(
                version == null ? "s3:GetObject" : "s3:GetObjectVersion",
                s3 -> s3.getObject(
                                it -> it.bucket(bucket.name())
                                        .key(key)
                                        .versionId(version)
                                        .ifMatch(etag.isEmpty() ? null : etag)
                                        .range("bytes=" + from + "-" + (from + length - 1)),
                                AsyncResponseTransformer.<GetObjectResponse>toPublisher())
                        .thenCompose(answer -> {
                            List<ByteBuffer> pieces = new ArrayList<>();
                            return answer.subscribe(pieces::add).thenApply(_ -> new Range(answer.response(), pieces));
                        }));
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        while (unread.isEmpty() || !unread.element().hasRemaining()) {
            if (!unread.isEmpty()) {
                unread.remove();
            } else if (received == content.size) {
                return -1;
            } else {
                receiveMore();
            }
        }
        int count = Math.min(length, unread.element().remaining());
        unread.element().get(into, from, count);
        return count;
    }

    @Override
    public int available() {
        long left = content.size
                - received
                + unread.stream().mapToLong(ByteBuffer::remaining).sum();
        return (int) Math.min(Integer.MAX_VALUE, left);
    }

    private void receiveMore() throws IOException {
        if (ranges.isEmpty()) {
            Optional<ByteBuffer> cached = bucket.cache().read(url, content, received);
            if (cached.isPresent()) {
                received += cached.get().remaining();
                unread.add(cached.get());
                return;
            }
            requested = received;
            requestMore();
        }
        try {
            receive(ranges.next());
        } catch (IOException e) {
            // Another read must not go on behind the range that has failed.
            ranges.close();
            bucket.cache().forget(url);
            throw e;
        }
        requestMore();
    }

    private void receive(Range range) {
        bucket.cache().append(url, content, received, range.pieces());
        received += range.length();
        unread.addAll(range.pieces());
    }

    private void requestMore() {
        boolean hasRoom = true;
        while (hasRoom && requested < content.size) {
            hasRoom = tryToRequest(bucket.budget().rangeBytes())
                    || (ranges.isEmpty() && tryToRequest(FetchBudget.SMALL_BYTES));
        }
    }

    private boolean tryToRequest(int mostBytes) {
        long from = requested;
        long length = Math.min(mostBytes, content.size - from);
        boolean isAdded = ranges.tryAdd(length, () -> {
            Range range = get(bucket, key, version, content.etag, from, length).await();
            if (range.length() != length) {
                throw new IOException("the store has sent " + range.length() + " bytes of " + url + ", where " + length
                        + " were asked for");
            }
            return range;
        });
        requested += isAdded ? length : 0;
        return isAdded;
    }

    @Override
    public void close() {
        ranges.close();
    }
}
