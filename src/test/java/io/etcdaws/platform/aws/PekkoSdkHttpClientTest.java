package io.etcdaws.platform.aws;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.ScriptedServer.Request;
import io.etcdaws.platform.etcd.credentials.PemFixtures;
import io.etcdaws.platform.http.NetworkRoute;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import software.amazon.awssdk.core.async.SdkPublisher;
import software.amazon.awssdk.http.SdkHttpFullRequest;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpResponseHandler;
import software.amazon.awssdk.http.async.SdkHttpContentPublisher;

@Tag("thorough")
class PekkoSdkHttpClientTest extends HttpFixture {
    private static final Content UNKNOWN_LENGTH = new Content(ByteString.fromString("some bytes"), Optional.empty());

    private PekkoSdkHttpClient client = new PekkoSdkHttpClient(KIT.system(), TestSettings.TIMEOUT, NetworkRoute.DIRECT);

    /** A response as the SDK receives it. */
    private static final class Response implements SdkAsyncHttpResponseHandler {
        final CompletableFuture<SdkHttpResponse> head = new CompletableFuture<>();
        final CompletableFuture<Publisher<ByteBuffer>> stream = new CompletableFuture<>();
        final CompletableFuture<Throwable> error = new CompletableFuture<>();

        @Override
        public void onHeaders(SdkHttpResponse headers) {
            head.complete(headers);
        }

        @Override
        public void onStream(Publisher<ByteBuffer> body) {
            stream.complete(body);
        }

        @Override
        public void onError(Throwable failure) {
            error.complete(failure);
        }

        String body() {
            StringBuilder body = new StringBuilder();
            get(SdkPublisher.adapt(get(stream)).subscribe(piece -> body.append(UTF_8.decode(piece))));
            return body.toString();
        }
    }

    private record Content(ByteString bytes, Optional<Long> contentLength) implements SdkHttpContentPublisher {
        @Override
        public void subscribe(Subscriber<? super ByteBuffer> subscriber) {
            int half = bytes.size() / 2;
            SdkPublisher.fromIterable(List.of(bytes.take(half), bytes.drop(half)))
                    .map(ByteString::asByteBuffer)
                    .subscribe(subscriber);
        }
    }

    private static Content content(String text) {
        ByteString bytes = ByteString.fromString(text);
        return new Content(bytes, Optional.of((long) bytes.size()));
    }

    private static SdkHttpFullRequest.Builder post(URI url) {
        return SdkHttpFullRequest.builder().method(SdkHttpMethod.POST).uri(url);
    }

    private CompletableFuture<Void> execute(SdkHttpFullRequest.Builder request, Content content, Response response) {
        return client.execute(AsyncExecuteRequest.builder()
                .request(request.build())
                .requestContentPublisher(content)
                .responseHandler(response)
                .build());
    }

    private Response send(URI url, String body) {
        Response response = new Response();
        get(execute(post(url), content(body), response));
        return response;
    }

    private Request received(SdkHttpFullRequest.Builder request, Content content) {
        get(execute(request, content, new Response()));
        return server.requests().getFirst();
    }

    private String assertUnreachable(URI url, String... words) {
        Response response = new Response();
        IOException failure = assertFails(execute(post(url), content("x"), response), IOException.class, words);
        assertEquals(failure, get(response.error));
        return String.valueOf(failure.getMessage());
    }

    @Test
    void refusesAnEndlessAnswerAndNamesTheLimit() {
        String mebibyte = "x".repeat(1 << 20);
        for (String answer : List.of(
                "Content-Length: 99999999999\r\n\r\n" + mebibyte.repeat(5),
                "Transfer-Encoding: chunked\r\n\r\n" + ("100000\r\n" + mebibyte + "\r\n").repeat(5),
                "\r\n" + mebibyte.repeat(5))) {
            server.on("POST /", new ScriptedServer.Answer("HTTP/1.1 200 OK\r\n" + answer, ScriptedServer.Then.HANGS));
            assertEquals(
                    "the answer of " + server.url() + " is larger than the limit of 4 MiB",
                    assertUnreachable(server.url()));
        }
    }

    @Test
    void refusesAShortAnswerWithTooManyPiecesOrValues() {
        String chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
        server.on("POST /", ScriptedServer.raw(chunked + "1\r\nx\r\n".repeat(20_001) + "0\r\n\r\n"));
        assertUnreachable(server.url(), "is larger than the limit of 20,000 pieces");
        for (String node : List.of("<a/>", "<a></a>", " a=''", "{", "[", "0,")) {
            server.on("POST /", ScriptedServer.xml(200, node.repeat(50_001)));
            assertUnreachable(server.url(), "is larger than the limit of 50,000 values");
            server.on("POST /", ScriptedServer.xml(200, node.repeat(50_000)));
            assertEquals(node.repeat(50_000), send(server.url(), "x").body());
        }
    }

    @Test
    void aRangeOfAFileMayHoldAnything() {
        String file = "<a/>".repeat(100_000);
        SdkHttpFullRequest.Builder request = post(server.url()).putHeader("Range", "bytes=0-999999");
        for (int status : List.of(200, 206)) {
            server.on("POST /", ScriptedServer.xml(status, file));
            Response response = new Response();
            get(execute(request, content("x"), response));
            assertEquals(file, response.body());
        }
        server.on("POST /", ScriptedServer.xml(500, file));
        assertFails(execute(request, content("x"), new Response()), IOException.class, "50,000 values");
    }

    @Test
    void sendsWhatWasSignedAsItIs() {
        Map<String, String> headers = Map.of(
                "Host", "some.name:4566",
                "User-Agent", "aws-sdk-java/2.x md/io#async odd(/",
                "Authorization", "AWS4-HMAC-SHA256 Credential=a/b/c,  Signature=0",
                "Content-Type", "application/x-www-form-urlencoded; charset=utf-8",
                "Accept", "nonsense",
                "amz-sdk-invocation-id", "1-2");
        SdkHttpFullRequest.Builder signed = post(server.url());
        headers.forEach(signed::putHeader);
        Request request = received(signed, content("Action=X"));
        assertEquals(List.of("POST / Action=X"), server.asked());
        headers.forEach((name, value) -> assertEquals(Optional.of(value), request.header(name)));
        assertEquals(Optional.of("8"), request.header("Content-Length"));
    }

    @Test
    void keepsTheEncodingOfPathAndQuery() {
        SdkHttpFullRequest.Builder list = post(server.url())
                .method(SdkHttpMethod.GET)
                .encodedPath("/a%20b/c%2Fd/%C3%A4~%7E+%2B/./x")
                .putRawQueryParameter("list-type", "2")
                .putRawQueryParameter("prefix", "a b/ä+~&=");
        Request request = received(list, content(""));
        assertEquals("/a%20b/c%2Fd/%C3%A4~%7E+%2B/./x?list-type=2&prefix=a%20b%2F%C3%A4%2B~%26%3D", request.target());
        assertEquals(Optional.empty(), request.header("Content-Type"));
        assertEquals(Optional.empty(), request.header("User-Agent"));
    }

    @Test
    void namesTheServerAndItsPortAsHost() {
        Request request = received(post(server.url()), content(""));
        assertEquals(Optional.of(server.url().getAuthority()), request.header("Host"));
        assertEquals(Optional.of("0"), request.header("Content-Length"));
    }

    @Test
    void sendsABodyOfUnknownLengthInChunks() {
        Request request = received(post(server.url()).putHeader("Content-Type", "text/x"), UNKNOWN_LENGTH);
        assertEquals(Optional.of("chunked"), request.header("Transfer-Encoding"));
        assertEquals("some bytes", request.body());
    }

    @Test
    void takesTheLengthFromTheHeaderIfTheBodyDoesNotTell() {
        Request request = received(post(server.url()).putHeader("Content-Length", "10"), UNKNOWN_LENGTH);
        assertEquals(Optional.of("10"), request.header("Content-Length"));
        assertEquals("some bytes", request.body());
    }

    @Test
    void returnsStatusHeadersAndBody() {
        String large = "0123456789abcdef".repeat(200_000);
        server.on("POST /", request -> ScriptedServer.http(400, "text/xml", request.body(), "X-Request: 7"));
        Response response = send(server.url(), large);
        SdkHttpResponse head = get(response.head);
        assertEquals(400, head.statusCode());
        assertEquals(Optional.of("7"), head.firstMatchingHeader("X-Request"));
        assertTrue(head.firstMatchingHeader("Content-Type").orElseThrow().startsWith("text/xml"));
        assertEquals(Optional.of("" + large.length()), head.firstMatchingHeader("Content-Length"));
        assertEquals(large, response.body());
    }

    @Test
    void keepsConnections() {
        server.on("POST /", request -> ScriptedServer.text(request.body()));
        for (int i = 0; i < 5; i++) {
            assertEquals("" + i, send(server.url(), "" + i).body());
        }
        assertEquals(1, server.connections().size());
    }

    @Test
    void isNotHeldUpByEarlierConnectionsThatFailed() {
        URI nowhere = ScriptedServer.nowhere();
        long start = System.nanoTime();
        for (int i = 0; i < 20; i++) {
            assertEquals("no answer from " + nowhere + ": connection refused", assertUnreachable(nowhere));
        }
        assertTrue(System.nanoTime() - start < Duration.ofSeconds(5).toNanos());
    }

    @Test
    void givesUpOnRequestsThatHangAndIsNotHeldUpByThem() {
        client = new PekkoSdkHttpClient(KIT.system(), Duration.ofMillis(600), NetworkRoute.DIRECT);
        server.on("POST /", request -> request.body().equals("x") ? ScriptedServer.HANG : ScriptedServer.text("fine"));
        for (int i = 0; i < 5; i++) {
            assertEquals("no answer from " + server.url() + " within 600 ms", assertUnreachable(server.url()));
        }
        assertEquals("fine", send(server.url(), "y").body());
    }

    @Test
    void verifiesTheCertificateAndTheHostName() throws Exception {
        SSLContext before = SSLContext.getDefault();
        SSLContext context = PemFixtures.serverContext();
        try (ScriptedServer named = ScriptedServer.tls(context, 1).otherwise(ScriptedServer.text("ok"));
                ScriptedServer renamed = ScriptedServer.tls(context, 2)) {
            URI right = URI.create("https://127.0.0.1:" + named.port());
            assertUnreachable(right, "the certificate of " + right + " is not trusted: ", "certification path");

            SSLContext.setDefault(context);
            assertEquals("ok", send(right, "").body());
            assertUnreachable(
                    URI.create("https://127.0.0.2:" + renamed.port()), "No subject alternative names matching");
        } finally {
            SSLContext.setDefault(before);
        }
    }

    @Test
    void reportsAHostNameThatCannotBeResolved() {
        URI url = URI.create("http://no-such-host.invalid");
        assertEquals("no answer from " + url + ": the host name cannot be resolved", assertUnreachable(url));
    }
}
