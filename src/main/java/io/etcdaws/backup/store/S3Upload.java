package io.etcdaws.backup.store;

import io.etcdaws.backup.store.SnapshotStore.UploadLost;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/** Uploads part by part; one part is sent while the next is filled. A file that fits into one part needs a single request. */
final class S3Upload extends SnapshotStore.Upload {
    /** The smallest part size that S3 allows, except for the last part. Two parts are in memory. */
    private static final int PART_BYTES = 5 * 1024 * 1024;

    /** The HTTP client copies each piece of a part before it is sent. */
    private static final int PIECE_BYTES = 64 * 1024;

    private static final int SMALL_BYTES = 1024 * 1024;

    static final String PUT = "s3:PutObject";
    private static final String ANY = "*";
    private static final String WRITER = "etcd-aws-writer";
    private static final int MOST_CONFLICTS = 5;

    /** How long cancelled work waits for the abort, because its store may be closed next. */
    private static final Duration TIME_TO_ABORT = Duration.ofSeconds(2);

    private final S3BucketClient bucket;
    private final String key;

    /** Distinguishes an object of this upload from another one, if the answer to its last request was lost. */
    private final String writer = UUID.randomUUID().toString();

    private final List<CompletedPart> parts = new ArrayList<>();
    private Optional<String> id = Optional.empty();
    private Optional<S3BucketClient.Call<CompletedPart>> sending = Optional.empty();

    /** Most files are small, so the first part grows as needed. */
    private byte[] part = new byte[PIECE_BYTES];

    private int filled;
    private Optional<byte[]> free = Optional.empty();

    S3Upload(S3BucketClient bucket, String key) {
        this.bucket = bucket;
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
            if (filled + count > part.length) {
                part = Arrays.copyOf(part, filled + count > SMALL_BYTES ? PART_BYTES : SMALL_BYTES);
            }
            System.arraycopy(bytes, from + written, part, filled, count);
            filled += count;
            written += count;
        }
    }

    private void send() throws IOException {
        if (id.isEmpty()) {
            var created = begin(
                    bucket,
                    bucket.newUpload(key)
                            .metadata(Map.of(WRITER, writer))
                            .checksumAlgorithm(ChecksumAlgorithm.SHA256)
                            .build());
            id = Optional.of(created.uploadId());
        }
        awaitPart();
        byte[] full = part;
        int length = filled;
        String checksum = sha256(full, length);
        int number = parts.size() + 1;
        var request = UploadPartRequest.builder().bucket(bucket.name()).key(key).uploadId(id.get());
        var receipt = CompletedPart.builder().partNumber(number).checksumSHA256(checksum);
        sending = Optional.of(bucket.start(
                PUT,
                s3 -> s3.uploadPart(
                                request.partNumber(number)
                                        .checksumSHA256(checksum)
                                        .build(),
                                body(full, length))
                        .thenApply(sent -> receipt.eTag(sent.eTag()).build())));
        part = free.orElseGet(() -> new byte[PART_BYTES]);
        free = Optional.of(full);
        filled = 0;
    }

    private void awaitPart() throws IOException {
        try {
            if (sending.isPresent()) {
                parts.add(sending.get().await());
                sending = Optional.empty();
            }
        } catch (IOException e) {
            throw S3ErrorResponse.in(e)
                            .filter(S3ErrorResponse::isAboutLostParts)
                            .isPresent()
                    ? new UploadLost(e)
                    : e;
        }
    }

    @Override
    public boolean commit() throws IOException {
        return id.isPresent() ? complete(id.get()) : putWhole();
    }

    private boolean complete(String upload) throws IOException {
        send();
        awaitPart();
        try {
            var answer = bucket.call(
                    PUT,
                    s3 -> s3.completeMultipartUpload(it -> it.bucket(bucket.name())
                            .key(key)
                            .uploadId(upload)
                            .ifNoneMatch(ANY)
                            .multipartUpload(all -> all.parts(parts))));
            if (answer.eTag() == null) {
                // S3 sends the status 200 before it knows the result.
                return isOwn();
            }
            id = Optional.empty();
            return true;
        } catch (IOException e) {
            Optional<S3ErrorResponse> refusal = S3ErrorResponse.in(e);
            if (refusal.filter(S3ErrorResponse::isFailedCondition).isPresent()) {
                return isOwn();
            }
            if (refusal.filter(it -> it.isConflict() || it.isAboutLostParts()).isPresent()) {
                return isOwnAlthough(e);
            }
            throw e;
        }
    }

    /** The upload is gone. An earlier attempt, whose answer was lost, may have completed it. */
    private boolean isOwnAlthough(IOException gone) throws UploadLost {
        try {
            return isOwn();
        } catch (IOException _) {
            throw new UploadLost(gone);
        }
    }

    private boolean putWhole() throws IOException {
        for (int conflicts = 0; ; conflicts++) {
            try {
                var call = bucket.start(
                        PUT,
                        s3 -> s3.putObject(
                                bucket.newObject(key)
                                        .metadata(Map.of(WRITER, writer))
                                        .ifNoneMatch(ANY)
                                        .checksumSHA256(sha256(part, filled))
                                        .build(),
                                body(part, filled)));
                if (filled > SMALL_BYTES) {
                    call.await();
                } else {
                    call.awaitSmall();
                }
                return true;
            } catch (IOException e) {
                Optional<S3ErrorResponse> refusal = S3ErrorResponse.in(e);
                if (refusal.filter(S3ErrorResponse::isFailedCondition).isPresent()) {
                    return isOwn();
                }
                // Another writer was about to finish; S3 asks to try again.
                if (refusal.filter(S3ErrorResponse::isConflict).isEmpty() || conflicts == MOST_CONFLICTS) {
                    throw e;
                }
            }
        }
    }

    private boolean isOwn() throws IOException {
        var head = bucket.callSmall(
                "s3:GetObject",
                s3 -> s3.headObject(it -> it.bucket(bucket.name()).key(key)));
        return writer.equals(head.metadata().get(WRITER));
    }

    @Override
    public void close() throws IOException {
        if (id.isPresent()) {
            String upload = id.get();
            id = Optional.empty();
            sending.ifPresent(S3BucketClient.Call::cancel);
            abort(bucket, key, upload);
        }
    }

    /** Begins an upload in parts. If copies of the request begin more uploads, those are discarded. */
    static CreateMultipartUploadResponse begin(S3BucketClient bucket, CreateMultipartUploadRequest request)
            throws IOException {
        AtomicReference<Optional<CreateMultipartUploadResponse>> first = new AtomicReference<>(Optional.empty());
        return bucket.callSmall(
                PUT,
                s3 -> s3.createMultipartUpload(request)
                        .thenApply(begun -> {
                            var kept = first.updateAndGet(it -> it.or(() -> Optional.of(begun)))
                                    .orElseThrow();
                            if (!Objects.equals(kept.uploadId(), begun.uploadId())) {
                                startAbort(bucket, request.key(), begun.uploadId());
                            }
                            return kept;
                        })
                        .copy()); // A cancellation must not skip the step above.
    }

    private static S3BucketClient.Call<?> startAbort(S3BucketClient bucket, String key, String upload) {
        return bucket.start(
                "s3:AbortMultipartUpload",
                s3 -> s3.abortMultipartUpload(
                        it -> it.bucket(bucket.name()).key(key).uploadId(upload)));
    }

    /** Discards the parts of an upload, if S3 still has it. The request has its own thread, so that a cancellation does not end it. */
    static void abort(S3BucketClient bucket, String key, String upload) throws IOException {
        CompletableFuture<?> aborted = Threads.start(
                        "abort-upload", () -> startAbort(bucket, key, upload).awaitSmall())
                .result();
        try {
            Threads.await(aborted);
        } catch (CancellationException e) {
            aborted.orTimeout(TIME_TO_ABORT.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(_ -> null)
                    .join();
            throw e;
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof IOException refusal)) {
                throw e;
            }
            if (!S3ErrorResponse.is("NoSuchUpload", refusal)) {
                throw refusal;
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
        MessageDigest hash = SnapshotStore.sha256Digest();
        hash.update(content, 0, length);
        return Base64.getEncoder().encodeToString(hash.digest());
    }
}
