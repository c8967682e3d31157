package io.etcdaws.platform.etcd.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.os.Cancelling;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Cancels a call whose server sends one byte and then stays silent. */
class GrpcCallTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    @AutoClose("shutdownTestKit")
    private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString(
            "pekko.http.server.preview.enable-http2 = on, pekko.http.server.enable-http2 = on"));

    private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    private CompletionStage<InputStream> call() {
        int port = Threads.await(
                        Http.get(kit.system()).newServerAt("127.0.0.1", 0).bind((HttpRequest _) -> response))
                .localAddress()
                .getPort();
        return new GrpcCall(
                        new EtcdConnectionPool(kit.system(), Credentials.none()),
                        "http://127.0.0.1:" + port,
                        "Watch/Watch",
                        Duration.ofHours(1))
                .start(new ProtobufWriter(), Optional.empty());
    }

    private void answer() {
        var bytes = Source.single(ByteString.fromInts(7))
                .concat(Source.<ByteString>never())
                .watchTermination((_, ended) -> ended.handle((_, _) -> closed.complete(true)));
        response.complete(HttpResponse.create()
                .withEntity(HttpEntities.createChunked(ContentTypes.APPLICATION_OCTET_STREAM, bytes)));
    }

    @Test
    void aCancellationEndsAReadAndClosesTheStream() throws IOException {
        answer();
        InputStream stream = EtcdException.await(call());
        assertEquals(7, stream.read());
        AtomicBoolean staysCancelled = new AtomicBoolean();
        Cancelling.assertEnds(Threads.start("read", () -> {
            try (stream) {
                return stream.read();
            } finally {
                staysCancelled.set(Thread.currentThread().isInterrupted());
            }
        }));
        assertTrue(staysCancelled.get());
        assertTrue(Threads.endsWithin(closed, LIMIT));
    }

    @Test
    void closesAStreamThatOpensAfterTheCancellation() {
        CompletionStage<InputStream> call = call();
        Cancelling.assertEnds(Threads.start("open", () -> EtcdException.await(call)));
        answer();
        assertTrue(Threads.endsWithin(closed, LIMIT));
    }
}
