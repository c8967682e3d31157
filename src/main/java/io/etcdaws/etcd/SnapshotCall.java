package io.etcdaws.etcd;

import io.etcdaws.etcd.EtcdException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.StreamSupport;
import org.apache.pekko.http.javadsl.ClientTransport;
import org.apache.pekko.http.javadsl.OutgoingConnectionBuilder;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.apache.pekko.util.ByteString;

/**
 * etcd's gRPC call {@code Maintenance/Snapshot}. The JSON gateway offers it, too, but is five times as slow, and spends that time
 * on etcd's processors.
 */
record SnapshotCall(Connections connections, String baseUrl) {
    private static final String PATH = "/etcdserverpb.Maintenance/Snapshot";

    /** A frame with an empty message: not compressed, and no bytes long. */
    private static final byte[] EMPTY_MESSAGE = new byte[5];

    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    /** Starts the call. The stream must be closed; reading it fails if etcd is silent for a minute. */
    CompletionStage<InputStream> start(Optional<String> token) {
        HttpRequest request = HttpRequest.POST(baseUrl + PATH)
                .addHeader(RawHeader.create("te", "trailers"))
                .withEntity(HttpEntities.create(ContentTypes.parse("application/grpc"), EMPTY_MESSAGE));
        HttpRequest authorized = token.map(text -> request.addHeader(RawHeader.create("token", text)))
                .orElse(request);
        CompletableFuture<HttpResponse> response = new CompletableFuture<>();
        OutgoingConnectionBuilder builder = connections.builderFor(baseUrl, ClientTransport.TCP());
        // The connection lasts until its requests have ended, so one that never comes keeps it open.
        var connection = Source.single(authorized)
                .concatMat(Source.<HttpRequest>maybe(), Keep.right())
                .via(baseUrl.startsWith("https:") ? builder.http2() : builder.http2WithPriorKnowledge())
                .toMat(Sink.foreach(response::complete), Keep.both())
                .run(connections.system());
        connection
                .second()
                .whenComplete((done, failure) -> response.completeExceptionally(new EtcdException(
                        Kind.BROKEN,
                        label() + ": " + (failure == null ? "the connection was closed" : failure.getMessage()))));
        return response.thenApply(answer -> {
            try {
                requireSuccess(answer.getHeaders());
                return new Blobs(bytes(answer), () -> connection.first().complete(Optional.empty()));
            } catch (RuntimeException e) {
                connection.first().complete(Optional.empty());
                throw e;
            }
        });
    }

    private String label() {
        return "POST " + baseUrl + PATH;
    }

    private InputStream bytes(HttpResponse answer) {
        Source<ByteString, ?> bytes = answer.entity() instanceof HttpEntity.Chunked chunked
                ? chunked.getChunks().map(this::content)
                : answer.entity().getDataBytes();
        return bytes.filter(part -> !part.isEmpty())
                .runWith(StreamConverters.asInputStream(LONGEST_SILENCE), connections.system());
    }

    /** etcd reports an error of the stream after the data. */
    private ByteString content(HttpEntity.ChunkStreamPart part) {
        if (part.isLastChunk()) {
            requireSuccess(part.getTrailerHeaders());
        }
        return part.data();
    }

    private void requireSuccess(Iterable<HttpHeader> headers) {
        String status = header(headers, "grpc-status").orElse("0");
        if (!status.equals("0")) {
            String message = header(headers, "grpc-message")
                    .map(text -> URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8))
                    .orElse("gRPC status " + status);
            throw Refusals.of(new HttpReply(label(), 200, Optional.empty(), Optional.empty(), message));
        }
    }

    private static Optional<String> header(Iterable<HttpHeader> headers, String name) {
        return StreamSupport.stream(headers.spliterator(), false)
                .filter(header -> header.is(name))
                .map(HttpHeader::value)
                .findFirst();
    }

    /** The field {@code blob} of each message, joined. */
    private static final class Blobs extends InputStream {
        /** etcd sends 32 KB in each. */
        private static final int LONGEST_MESSAGE = 4 * 1024 * 1024;

        private static final int BLOB = 3;
        private static final int NUMBER = 0;
        private static final int BYTES = 2;
        private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

        private final InputStream frames;
        private final Runnable closeConnection;
        private ByteBuffer blob = EMPTY;

        /** For all messages, because a new array for each would keep the garbage collector busy. */
        private byte[] message = new byte[64 * 1024];

        Blobs(InputStream frames, Runnable closeConnection) {
            this.frames = frames;
            this.closeConnection = closeConnection;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            while (!blob.hasRemaining()) {
                int compressed = frames.read();
                if (compressed < 0) {
                    return -1;
                }
                blob = blobIn(bytes(bytes(Integer.BYTES).getInt()));
            }
            int count = Math.min(length, blob.remaining());
            blob.get(into, from, count);
            return count;
        }

        private ByteBuffer bytes(int count) throws IOException {
            if (count < 0 || count > LONGEST_MESSAGE) {
                throw notASnapshot();
            }
            if (count > message.length) {
                message = new byte[count];
            }
            if (frames.readNBytes(message, 0, count) < count) {
                throw new EOFException("the stream of the snapshot broke");
            }
            return ByteBuffer.wrap(message, 0, count);
        }

        private static IOException notASnapshot() {
            return new IOException("the member did not send a valid etcd snapshot");
        }

        /** Reads a message of protocol buffers: each field begins with its number and its type. */
        private static ByteBuffer blobIn(ByteBuffer message) throws IOException {
            ByteBuffer found = EMPTY;
            while (message.hasRemaining()) {
                long field = number(message);
                switch ((int) field & 7) {
                    case NUMBER -> number(message);
                    case BYTES -> {
                        int length = (int) number(message);
                        if (field >> 3 == BLOB) {
                            found = message.slice(message.position(), length);
                        }
                        message.position(message.position() + length);
                    }
                    default -> throw notASnapshot();
                }
            }
            return found;
        }

        private static long number(ByteBuffer message) {
            long value = 0;
            byte next;
            int shift = 0;
            do {
                next = message.get();
                value |= (long) (next & 0x7f) << shift;
                shift += 7;
            } while (next < 0);
            return value;
        }

        @Override
        public void close() throws IOException {
            frames.close();
            closeConnection.run();
        }
    }
}
