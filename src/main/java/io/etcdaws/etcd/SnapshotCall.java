package io.etcdaws.etcd;

import io.etcdaws.etcd.EtcdException.Kind;
import java.io.InputStream;
import java.net.URLDecoder;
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
                return new SnapshotStream(
                        bytes(answer), () -> connection.first().complete(Optional.empty()));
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
}
