package io.etcdaws.platform.aws;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.reactivestreams.Publisher;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.http.async.SdkAsyncHttpResponseHandler;

/** Reports each answer that may be about the credentials, before the SDK reads it. */
record RefusalReportingHttpClient(SdkAsyncHttpClient http, Runnable refused) implements SdkAsyncHttpClient {
    /** S3 answers an invalid token with 400. A revoked role gets the same answer as a missing permission. */
    private static final Set<Integer> REFUSALS = Set.of(400, 401, 403);

    @Override
    public CompletableFuture<Void> execute(AsyncExecuteRequest execution) {
        return http.execute(AsyncExecuteRequest.builder()
                .request(execution.request())
                .requestContentPublisher(execution.requestContentPublisher())
                .responseHandler(new Handler(execution.responseHandler(), refused))
                .build());
    }

    @Override
    public String clientName() {
        return http.clientName();
    }

    @Override
    public void close() {
        http.close();
    }

    private record Handler(SdkAsyncHttpResponseHandler sdk, Runnable refused) implements SdkAsyncHttpResponseHandler {
        @Override
        public void onHeaders(SdkHttpResponse head) {
            if (REFUSALS.contains(head.statusCode())) {
                refused.run();
            }
            sdk.onHeaders(head);
        }

        @Override
        public void onStream(Publisher<ByteBuffer> body) {
            sdk.onStream(body);
        }

        @Override
        public void onError(Throwable failure) {
            sdk.onError(failure);
        }
    }
}
