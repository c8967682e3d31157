package io.etcdaws.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.http.PooledHttp;
import io.etcdaws.platform.http.SlowAnswerCounter;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The store sends each answer byte by byte, ten in a second. */
@Tag("slow")
class SlowLineTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final int BYTES = 70;

    private final AtomicInteger requests = new AtomicInteger();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    private volatile boolean firstAnswerStalls;

    SlowLineTest() throws IOException {}

    @BeforeEach
    void start() {
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        server.setExecutor(work -> Threads.start("answer", Executors.callable(work)));
        server.createContext("/warm", request -> {
            request.sendResponseHeaders(204, -1);
            request.close();
        });
        server.createContext("/bucket", request -> {
            boolean stalls = requests.incrementAndGet() == 1 && firstAnswerStalls;
            request.sendResponseHeaders(200, BYTES);
            for (int i = 0; i < (stalls ? 1 : BYTES); i++) {
                request.getResponseBody().write('x');
                request.getResponseBody().flush();
                Threads.sleep(Duration.ofMillis(100));
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        Stream.of("aws.accessKeyId", "aws.secretAccessKey").forEach(System::clearProperty);
    }

    @AfterAll
    static void endActors() {
        KIT.shutdownTestKit();
    }

    private SnapshotStore store(String bucket) {
        return new S3Store(
                KIT.system(), Defaults.AWS.build(), URI.create("s3://" + bucket), "us-west-2", Optional.of(url));
    }

    /** The answer takes longer than the timeout of a copy. */
    @ParameterizedTest
    @CsvSource({"false, 1", "true, 2"})
    void onlyAnAnswerThatStallsIsRequestedAgain(boolean stalls, int expectedRequests) throws IOException {
        firstAnswerStalls = stalls;
        // The start of the SDK must not count as a stall.
        try (SnapshotStore store = store("warm")) {
            store.delete("a");
        }

        try (SnapshotStore store = store("bucket");
                InputStream file = store.open("a")) {
            assertEquals(BYTES, file.readAllBytes().length);
        }

        assertEquals(expectedRequests, requests.get());
    }

    @Test
    void anAnswerThatStallsTimesOut() {
        firstAnswerStalls = true;
        PooledHttp http = new PooledHttp(
                KIT.system(),
                Duration.ofSeconds(2),
                Defaults.AWS.build().network(),
                OptionalInt.empty(),
                Optional.of(new SlowAnswerCounter()));

        CompletionException failure = assertThrows(
                CompletionException.class, () -> Threads.await(http.send(HttpRequest.GET(url + "/bucket"), BYTES)));

        assertTrue(failure.toString().endsWith("within 2000 ms"), failure::toString);
    }
}
