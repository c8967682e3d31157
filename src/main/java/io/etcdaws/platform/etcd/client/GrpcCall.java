package io.etcdaws.platform.etcd.client;

import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.credentials.Credentials.Port;
import io.etcdaws.platform.files.BulkInputStream;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.ClientTransport;
import org.apache.pekko.http.javadsl.OutgoingConnectionBuilder;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One of etcd's gRPC calls whose answers are a stream. The JSON gateway offers them, too, but is five times as slow, and spends that time
 * on etcd's processors.
 *
 * @param method such as {@code Watch/Watch}
 * @param longestSilence after which the call fails. Its answer must also begin within a minute
 */
record GrpcCall(
        EtcdConnectionPool connections,
        String baseUrl,
        String method,
        Duration longestSilence,
        ClientTransport transport) {
    private static final Duration LONGEST_START = Duration.ofMinutes(1);

    GrpcCall(EtcdConnectionPool connections, String baseUrl, String method, Duration longestSilence) {
        this(connections, baseUrl, method, longestSilence, ClientTransport.TCP());
    }

    /**
     * Starts the call. The stream has the answers, each after a byte of flags and its length. It must be closed.
     * If reading fails, the cause is an {@link EtcdException}.
     */
    CompletionStage<InputStream> start(ProtobufWriter message, Optional<String> token) {
        Connection own = new Connection();
        return start(own, message, token, own::close);
    }

    /** Starts the call on a connection that stays open for the next one. The caller must read each answer to its end. */
    CompletionStage<InputStream> start(Connection shared, ProtobufWriter message, Optional<String> token) {
        return start(shared, message, token, () -> {});
    }

    private CompletionStage<InputStream> start(
            Connection connection, ProtobufWriter message, Optional<String> token, Runnable afterAnswer) {
        byte[] frame = ByteBuffer.allocate(1 + Integer.BYTES + message.size())
                .put((byte) 0)
                .putInt(message.size())
                .put(message.toBytes())
                .array();
        HttpRequest request = HttpRequest.POST(url())
                .addHeader(RawHeader.create("te", "trailers"))
                .withEntity(HttpEntities.create(ContentTypes.parse("application/grpc"), frame));
        HttpRequest authorized = token.map(text -> request.addHeader(RawHeader.create("token", text)))
                .orElse(request);
        return connection
                .send(authorized)
                .orTimeout(Math.min(LONGEST_START.toMillis(), longestSilence.toMillis()), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    throw explain(failure);
                })
                .thenApply(answer -> {
                    requireSuccess(answer.getHeaders());
                    AtomicLong unread = new AtomicLong();
                    return closing(bytes(answer, unread), unread, afterAnswer);
                })
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        connection.close();
                    }
                });
    }

    /** A connection for one call at a time. Opening one costs several times as much CPU time as a small call. */
    final class Connection {
        private final BoundedSourceQueue<HttpRequest> requests;
        private final CompletableFuture<Done> end;
        private final AtomicReference<CompletableFuture<HttpResponse>> awaited =
                new AtomicReference<>(new CompletableFuture<>());

        Connection() {
            OutgoingConnectionBuilder builder = connections.builderFor(
                    Port.CLIENT,
                    baseUrl,
                    new GrpcTransport(transport, connections.credentials(), baseUrl.startsWith("https:")));

            var running = Source.<HttpRequest>queue(1)
                    .via(builder.http2WithPriorKnowledge())
                    .toMat(
                            Sink.foreach(
                                    it -> Objects.requireNonNull(awaited.get()).complete(it)),
                            Keep.both())
                    .run(connections.system());
            requests = running.first();
            end = running.second().toCompletableFuture();
            failAtEnd(running.second());
        }

        private CompletableFuture<HttpResponse> send(HttpRequest request) {
            CompletableFuture<HttpResponse> response = new CompletableFuture<>();
            awaited.set(response);
            if (!requests.offer(request).isEnqueued() || !isOpen()) {
                failAtEnd(end);
            }
            return response;
        }

        private void failAtEnd(CompletionStage<Done> ended) {
            ended.whenComplete(
                    (_, failure) -> Objects.requireNonNull(awaited.get()).completeExceptionally(explain(failure)));
        }

        boolean isOpen() {
            return !end.isDone();
        }

        void close() {
            try {
                requests.complete();
            } catch (IllegalStateException _) {
                // etcd may close it at any moment.
            }
        }
    }

    /** Pekko's failures name neither the member nor the call, and some have no message. */
    private EtcdException explain(@Nullable Throwable failure) {
        if (failure instanceof EtcdException known) {
            return known;
        }
        if (failure instanceof TimeoutException) {
            return new EtcdException(Kind.TIMED_OUT, label() + ": no answer in time");
        }
        String why = Optional.ofNullable(failure).map(Throwable::getMessage).orElse("the connection was closed");
        return new EtcdException(Kind.BROKEN, label() + ": " + why);
    }

    private InputStream closing(InputStream stream, AtomicLong unread, Runnable afterAnswer) {
        return new BulkInputStream() {
            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                try {
                    int count = stream.read(into, from, length);
                    unread.addAndGet(-Math.max(count, 0));
                    return count;
                } catch (Exception e) {
                    // Pekko clears the interrupt, and throws it bare or as a failure of the stream.
                    if (e instanceof InterruptedException || e.getCause() instanceof InterruptedException) {
                        throw Threads.cancelled();
                    }
                    if (e instanceof IOException) {
                        EtcdException why = explain(Objects.requireNonNullElse(e.getCause(), e));
                        throw new IOException(why.detail(), why);
                    }
                    throw e;
                }
            }

            /** Pekko's stream always says 0. */
            @Override
            public int available() {
                return (int) Math.min(unread.get(), Integer.MAX_VALUE);
            }

            @Override
            public void close() throws IOException {
                stream.close();
                afterAnswer.run();
            }
        };
    }

    private String url() {
        return baseUrl + "/etcdserverpb." + method;
    }

    private String label() {
        return "POST " + url();
    }

    private InputStream bytes(HttpResponse answer, AtomicLong unread) {
        Source<ByteString, ?> bytes = answer.entity() instanceof HttpEntity.Chunked chunked
                ? chunked.getChunks().map(this::content)
                : answer.entity().getDataBytes();
        return bytes.filter(part -> !part.isEmpty())
                .map(part -> {
                    unread.addAndGet(part.size());
                    return part;
                })
                .runWith(StreamConverters.asInputStream(longestSilence), connections.system());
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
            throw EtcdErrorClassifier.of(new HttpReply(label(), 200, Optional.empty(), Optional.empty(), message));
        }
    }

    private static Optional<String> header(Iterable<HttpHeader> headers, String name) {
        return StreamSupport.stream(headers.spliterator(), false)
                .filter(header -> header.is(name))
                .map(HttpHeader::value)
                .findFirst();
    }
}
