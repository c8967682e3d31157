package io.etcdaws.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.ScriptedServer.Answer;
import io.etcdaws.ScriptedServer.Request;
import io.etcdaws.etcd.PemFixtures;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.AsPublisher;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import software.amazon.awssdk.http.SdkHttpFullRequest;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpResponseHandler;
import software.amazon.awssdk.http.async.SdkHttpContentPublisher;

class PekkoSdkHttpClientTest {
    private static final ActorTestKit kit = WarmKit.KIT;

    @BeforeAll
    static void start() {
        // The first request loads classes, which takes longer than the timeout in the tests.
        try (ScriptedServer server = ScriptedServer.start(request -> ScriptedServer.text("warm"))) {
            send(
                    PekkoSdkHttpClient.create(kit.system(), Duration.ofSeconds(20)),
                    post(server.url()).build(),
                    NOTHING);
        }
    }

    /** A response as the SDK receives it. */
    private record Response(SdkHttpResponse head, ByteString body) {}

    private static final class Collector implements SdkAsyncHttpResponseHandler {
        private final CompletableFuture<SdkHttpResponse> head = new CompletableFuture<>();
        private final CompletableFuture<ByteString> body = new CompletableFuture<>();
        private final CompletableFuture<Throwable> error = new CompletableFuture<>();

        @Override
        public void onHeaders(SdkHttpResponse headers) {
            head.complete(headers);
        }

        @Override
        public void onStream(Publisher<ByteBuffer> stream) {
            Source.fromPublisher(stream)
                    .map(ByteString::fromByteBuffer)
                    .runWith(Sink.fold(ByteString.emptyByteString(), ByteString::concat), kit.system())
                    .whenComplete((all, failure) -> {
                        if (failure == null) {
                            body.complete(all);
                        } else {
                            body.completeExceptionally(failure);
                        }
                    });
        }

        @Override
        public void onError(Throwable failure) {
            error.complete(failure);
        }
    }

    private record Content(ByteString bytes, Optional<Long> contentLength) implements SdkHttpContentPublisher {
        @Override
        public void subscribe(Subscriber<? super ByteBuffer> subscriber) {
            Source.from(List.of(bytes.take(bytes.size() / 2), bytes.drop(bytes.size() / 2)))
                    .map(ByteString::asByteBuffer)
                    .runWith(Sink.asPublisher(AsPublisher.WITHOUT_FANOUT), kit.system())
                    .subscribe(subscriber);
        }
    }

    private static final Content NOTHING = new Content(ByteString.emptyByteString(), Optional.of(0L));

    private static Content content(String text) {
        ByteString bytes = ByteString.fromString(text);
        return new Content(bytes, Optional.of((long) bytes.size()));
    }

    private static PekkoSdkHttpClient client() {
        return PekkoSdkHttpClient.create(kit.system(), Duration.ofMillis(600));
    }

    private static Response send(PekkoSdkHttpClient client, SdkHttpFullRequest request, Content content) {
        Collector collector = new Collector();
        client.execute(execution(request, content, collector)).join();
        return new Response(collector.head.join(), collector.body.join());
    }

    private static AsyncExecuteRequest execution(SdkHttpFullRequest request, Content content, Collector collector) {
        return AsyncExecuteRequest.builder()
                .request(request)
                .requestContentPublisher(content)
                .responseHandler(collector)
                .build();
    }

    private static SdkHttpFullRequest.Builder post(URI url) {
        return SdkHttpFullRequest.builder().method(SdkHttpMethod.POST).uri(url);
    }

    private static Request received(SdkHttpFullRequest.Builder request, Content content) {
        try (ScriptedServer server = ScriptedServer.start(any -> ScriptedServer.text("ok"))) {
            URI url = server.url();
            send(client(), request.host(url.getHost()).port(url.getPort()).build(), content);
            return server.requests().get(0);
        }
    }

    @Test
    void sendsWhatWasSignedAsItIs() {
        Request request = received(
                post(URI.create("http://replaced"))
                        .putHeader("Host", "some.name:4566")
                        .putHeader("User-Agent", "aws-sdk-java/2.x md/io#async odd(/")
                        .putHeader("Authorization", "AWS4-HMAC-SHA256 Credential=a/b/c,  Signature=0")
                        .putHeader("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")
                        .putHeader("Accept", "nonsense")
                        .putHeader("amz-sdk-invocation-id", "1-2"),
                content("Action=X"));
        assertEquals("POST", request.method());
        assertEquals("/", request.target());
        assertEquals(Optional.of("some.name:4566"), request.header("Host"));
        assertEquals(Optional.of("aws-sdk-java/2.x md/io#async odd(/"), request.header("User-Agent"));
        assertEquals(Optional.of("AWS4-HMAC-SHA256 Credential=a/b/c,  Signature=0"), request.header("Authorization"));
        assertEquals(Optional.of("application/x-www-form-urlencoded; charset=utf-8"), request.header("Content-Type"));
        assertEquals(Optional.of("nonsense"), request.header("Accept"));
        assertEquals(Optional.of("1-2"), request.header("amz-sdk-invocation-id"));
        assertEquals(Optional.of("8"), request.header("Content-Length"));
        assertEquals("Action=X", request.body());
    }

    @Test
    void keepsTheEncodingOfPathAndQuery() {
        Request request = received(
                SdkHttpFullRequest.builder()
                        .method(SdkHttpMethod.GET)
                        .uri(URI.create("http://replaced"))
                        .encodedPath("/a%20b/c%2Fd/%C3%A4~%7E+%2B/./x")
                        .putRawQueryParameter("list-type", "2")
                        .putRawQueryParameter("prefix", "a b/ä+~&="),
                NOTHING);
        assertEquals("/a%20b/c%2Fd/%C3%A4~%7E+%2B/./x?list-type=2&prefix=a%20b%2F%C3%A4%2B~%26%3D", request.target());
        assertEquals(Optional.empty(), request.header("Content-Type"));
        assertEquals(Optional.empty(), request.header("User-Agent"));
    }

    @Test
    void namesTheServerAndItsPortAsHost() {
        try (ScriptedServer server = ScriptedServer.start(any -> ScriptedServer.text("ok"))) {
            send(client(), post(server.url()).build(), NOTHING);
            Request request = server.requests().get(0);
            assertEquals(Optional.of(server.url().getAuthority()), request.header("Host"));
            assertEquals(Optional.of("0"), request.header("Content-Length"));
        }
    }

    @Test
    void sendsABodyOfUnknownLengthInChunks() {
        Content unknown = new Content(ByteString.fromString("some bytes"), Optional.empty());
        Request request = received(post(URI.create("http://replaced")).putHeader("Content-Type", "text/x"), unknown);
        assertEquals(Optional.of("chunked"), request.header("Transfer-Encoding"));
        assertEquals("some bytes", request.body());
    }

    @Test
    void takesTheLengthFromTheHeaderIfTheBodyDoesNotTell() {
        Content unknown = new Content(ByteString.fromString("some bytes"), Optional.empty());
        Request request = received(post(URI.create("http://replaced")).putHeader("Content-Length", "10"), unknown);
        assertEquals(Optional.of("10"), request.header("Content-Length"));
        assertEquals("some bytes", request.body());
    }

    @Test
    void returnsStatusHeadersAndBody() {
        String large = "0123456789abcdef".repeat(200_000);
        try (ScriptedServer server =
                ScriptedServer.start(request -> ScriptedServer.http(400, "text/xml", request.body(), "X-Request: 7"))) {
            Response response = send(client(), post(server.url()).build(), content(large));
            assertEquals(400, response.head().statusCode());
            assertEquals(Optional.of("7"), response.head().firstMatchingHeader("X-Request"));
            assertTrue(response.head()
                    .firstMatchingHeader("Content-Type")
                    .orElseThrow()
                    .startsWith("text/xml"));
            assertEquals(Optional.of("" + large.length()), response.head().firstMatchingHeader("Content-Length"));
            assertEquals(large, response.body().utf8String());
        }
    }

    @Test
    void keepsConnections() {
        try (ScriptedServer server = ScriptedServer.start(request -> ScriptedServer.text(request.body()))) {
            PekkoSdkHttpClient client = client();
            for (int i = 0; i < 5; i++) {
                assertEquals(
                        "" + i,
                        send(client, post(server.url()).build(), content("" + i))
                                .body()
                                .utf8String());
            }
            assertEquals(1, server.connections().size());
        }
    }

    private static String failure(Function<Request, Answer> behaviour) {
        try (ScriptedServer server = ScriptedServer.start(behaviour)) {
            return failure(client(), server.url());
        }
    }

    private static String failure(PekkoSdkHttpClient client, URI url) {
        Collector collector = new Collector();
        CompletableFuture<Void> done = client.execute(execution(post(url).build(), content("x"), collector));
        Throwable failure = assertThrows(CompletionException.class, done::join).getCause();
        assertEquals(failure, collector.error.join());
        return String.valueOf(assertInstanceOf(IOException.class, failure).getMessage());
    }

    @Test
    void givesUpOnAServerThatHangs() {
        String message = failure(request -> ScriptedServer.HANG);
        assertTrue(message.matches("no answer from http://127.0.0.1:\\d+ within 600 ms"), message);
    }

    @Test
    void givesUpOnABodyThatNeverEnds() {
        String message = failure(request -> ScriptedServer.STALL);
        assertTrue(message.endsWith("within 600 ms"), message);
    }

    @Test
    void doesNotRepeatARequestItself() {
        try (ScriptedServer server = ScriptedServer.start(request -> ScriptedServer.RESET)) {
            String message = failure(client(), server.url());
            assertTrue(message.startsWith("no answer from " + server.url() + ": "), message);
            assertEquals(1, server.requests().size());
        }
    }

    @Test
    void isNotHeldUpByEarlierConnectionsThatFailed() {
        PekkoSdkHttpClient client = client();
        URI nowhere = ScriptedServer.nowhere();
        long start = System.nanoTime();
        for (int i = 0; i < 20; i++) {
            assertEquals("no answer from " + nowhere + ": connection refused", failure(client, nowhere));
        }
        assertTrue(System.nanoTime() - start < Duration.ofSeconds(5).toNanos());
    }

    @Test
    void isNotHeldUpByRequestsThatHang() {
        PekkoSdkHttpClient client = client();
        try (ScriptedServer server = ScriptedServer.start(
                request -> request.body().equals("x") ? ScriptedServer.HANG : ScriptedServer.text("fine"))) {
            for (int i = 0; i < 5; i++) {
                failure(client, server.url());
            }
            assertEquals(
                    "fine",
                    send(client, post(server.url()).build(), content("y"))
                            .body()
                            .utf8String());
        }
    }

    @Test
    void verifiesTheCertificateAndTheHostName() throws Exception {
        SSLContext before = SSLContext.getDefault();
        SSLContext context = PemFixtures.serverContext();
        PekkoSdkHttpClient client = PekkoSdkHttpClient.create(kit.system(), Duration.ofSeconds(10));
        try (ScriptedServer server = ScriptedServer.tls(context, 1).otherwise(ScriptedServer.text("ok"));
                ScriptedServer renamed = ScriptedServer.tls(context, 2).otherwise(ScriptedServer.text("ok"))) {
            URI right = URI.create("https://127.0.0.1:" + server.port());
            String distrust = failure(client, right);
            assertTrue(distrust.startsWith("no answer from " + right + ": "), distrust);
            assertTrue(distrust.contains("certification path"), distrust);

            SSLContext.setDefault(context);
            assertEquals("ok", send(client, post(right).build(), NOTHING).body().utf8String());
            String wrongName = failure(client, URI.create("https://127.0.0.2:" + renamed.port()));
            assertTrue(wrongName.contains("No subject alternative names matching"), wrongName);
        } finally {
            SSLContext.setDefault(before);
        }
    }

    @Test
    void reportsAHostNameThatCannotBeResolved() {
        assertEquals(
                "no answer from http://no-such-host.invalid: the host name cannot be resolved",
                failure(client(), URI.create("http://no-such-host.invalid")));
    }
}
