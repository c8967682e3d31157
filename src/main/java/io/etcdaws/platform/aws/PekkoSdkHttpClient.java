package io.etcdaws.platform.aws;

import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.http.NetworkRoute;
import io.etcdaws.platform.http.PooledHttp;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.http.javadsl.model.headers.ModeledCustomHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import software.amazon.awssdk.core.async.SdkPublisher;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpFullResponse;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.http.async.SdkAsyncHttpResponseHandler;
import software.amazon.awssdk.http.async.SdkHttpContentPublisher;

/**
 * Runs the AWS SDK's requests over Pekko HTTP, so that there is one HTTP stack. Signed headers are sent unchanged. Each
 * request has one timeout and is not retried. Responses are read whole, up to a limit.
 */
public final class PekkoSdkHttpClient implements SdkAsyncHttpClient {
    /** Pekko HTTP sets these itself. */
    private static final Set<String> MADE_BY_PEKKO =
            Set.of("content-length", "transfer-encoding", "connection", "expect");

    /** The largest real one is a part of a snapshot, with 2 MiB. Twice this limit would not fit into the heap while it is read. */
    private static final int LARGEST_ANSWER_BYTES = 4 * SizeLimitedReader.MIB;

    private final PooledHttp http;

    public PekkoSdkHttpClient(ActorSystem<?> system, Duration timeout, NetworkRoute network) {
        this(new PooledHttp(system, timeout, network));
    }

    public PekkoSdkHttpClient(PooledHttp http) {
        this.http = http;
    }

    /** Failures are {@link IOException}s that name the server. */
    @Override
    public CompletableFuture<Void> execute(AsyncExecuteRequest execution) {
        HttpRequest request =
                toPekko(execution.request(), entity(execution.request(), execution.requestContentPublisher()));
        SdkAsyncHttpResponseHandler handler = execution.responseHandler();
        return http.send(request, LARGEST_ANSWER_BYTES)
                .thenAccept(response -> {
                    handler.onHeaders(toSdk(response.head()));
                    handler.onStream(SdkPublisher.fromIterable(response.body().getByteBuffers()));
                })
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        handler.onError(AwsCallException.causeOf(failure));
                    }
                })
                .toCompletableFuture();
    }

    /** The same for a blocking client of the SDK, with a small request. */
    HttpExecuteResponse executeAndWait(HttpExecuteRequest execution) throws IOException {
        try (InputStream content = execution
                .contentStreamProvider()
                .map(ContentStreamProvider::newStream)
                .orElseGet(InputStream::nullInputStream)) {
            RequestEntity body = HttpEntities.create(ContentTypes.NO_CONTENT_TYPE, content.readAllBytes());
            PooledHttp.Response response = http.send(toPekko(execution.httpRequest(), body), LARGEST_ANSWER_BYTES)
                    .toCompletableFuture()
                    .join();
            return HttpExecuteResponse.builder()
                    .response(toSdk(response.head()))
                    .responseBody(AbortableInputStream.create(
                            new ByteArrayInputStream(response.body().toArray())))
                    .build();
        } catch (CompletionException e) {
            throw new IOException(AwsCallException.causeOf(e).getMessage(), e);
        }
    }

    void renewConnections() {
        http.renewConnections();
    }

    private static HttpRequest toPekko(SdkHttpRequest request, RequestEntity body) {
        String authority = request.getUri().getRawAuthority();
        String path = request.encodedPath().isEmpty() ? "/" : request.encodedPath();
        String query = request.encodedQueryParameters().map(text -> "?" + text).orElse("");
        List<HttpHeader> headers = new ArrayList<>();
        headers.add(RawRequestURI.create(path + query));
        request.forEachHeader((name, values) -> {
            if (!MADE_BY_PEKKO.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> headers.add(header(name, value)));
            }
        });
        return HttpRequest.create(request.protocol() + "://" + authority + "/")
                .withMethod(HttpMethods.lookup(request.method().name()).orElseThrow())
                .withHeaders(headers)
                .withEntity(body);
    }

    private static HttpHeader header(String name, String value) {
        return name.equalsIgnoreCase("content-type") ? new ContentTypeAsGiven(value) : RawHeader.create(name, value);
    }

    private static RequestEntity entity(SdkHttpRequest request, SdkHttpContentPublisher body) {
        Optional<Long> length = body.contentLength()
                .or(() -> request.firstMatchingHeader("Content-Length").map(Long::valueOf));
        if (length.isPresent() && length.get() == 0) {
            return HttpEntities.EMPTY;
        }
        Source<ByteString, NotUsed> bytes = Source.fromPublisher(body).map(ByteString::fromByteBuffer);
        return length.isPresent()
                ? HttpEntities.create(ContentTypes.NO_CONTENT_TYPE, length.get(), bytes)
                : HttpEntities.createChunked(ContentTypes.NO_CONTENT_TYPE, bytes);
    }

    private static SdkHttpResponse toSdk(HttpResponse response) {
        SdkHttpFullResponse.Builder sdk = SdkHttpFullResponse.builder()
                .statusCode(response.status().intValue())
                .statusText(response.status().reason());
        response.getHeaders().forEach(header -> sdk.appendHeader(header.name(), header.value()));
        if (!response.entity().getContentType().equals(ContentTypes.NO_CONTENT_TYPE)) {
            sdk.putHeader("Content-Type", response.entity().getContentType().toString());
        }
        response.entity().getContentLengthOption().ifPresent(length -> sdk.putHeader("Content-Length", "" + length));
        return sdk.build();
    }

    @Override
    public String clientName() {
        return "PekkoHttp";
    }

    /** Nothing to do: the pools end with the actor system. */
    @Override
    public void close() {}

    /** The content type exactly as signed; Pekko HTTP would drop the charset. */
    private static final class ContentTypeAsGiven extends ModeledCustomHeader {
        private ContentTypeAsGiven(String value) {
            super("Content-Type", value);
        }

        @Override
        public boolean renderInRequests() {
            return true;
        }

        @Override
        public boolean renderInResponses() {
            return false;
        }
    }
}
