package io.etcdaws.platform.aws;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsResponse;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkClient;

/**
 * Calls one AWS API in the region of a node. One attempt each; failures are {@link AwsCallException}s. Actions are spelled as in IAM policies.
 *
 * @param <C> the SDK's client
 */
final class RegionalAwsClient<C extends SdkClient> {
    private static final int MAX_PAGES = 1000;

    private final Function<String, AwsClientBuilder<?, C>> builderForRegion;
    private final Executor blocking;
    private final AwsCallListener listener;
    private final Map<String, CompletableFuture<C>> clients = new HashMap<>();

    RegionalAwsClient(
            Function<String, AwsClientBuilder<?, C>> builderForRegion, Executor blocking, AwsCallListener listener) {
        this.builderForRegion = builderForRegion;
        this.blocking = blocking;
        this.listener = listener;
    }

    /** Creates the client if necessary. A failure is not kept: its cause may be fixed, such as an unreadable profile file. */
    synchronized CompletionStage<C> connect(String region) {
        CompletableFuture<C> client = clients.get(region);
        if (client == null || client.isCompletedExceptionally()) {
            client = CompletableFuture.supplyAsync(() -> build(region), blocking);
            clients.put(region, client);
        }
        return client;
    }

    /** Blocks, because it reads files and loads many classes. */
    private C build(String region) {
        AwsClientBuilder<?, C> builder = builderForRegion.apply(region);
        builder.overrideConfiguration(override -> override.retryStrategy(AwsRetryStrategy.doNotRetry()));
        return builder.build();
    }

    synchronized void close() {
        for (CompletionStage<C> client : clients.values()) {
            client.thenAccept(SdkClient::close);
        }
    }

    <R extends AwsResponse> CompletionStage<R> call(
            LocalNode node, String action, Function<C, CompletionStage<R>> request) {
        return callUnverified(node, action, client -> request.apply(client).thenApply(RegionalAwsClient::verify));
    }

    /** For a request that treats some refusals as success. It must {@link #verify} the answer itself. */
    <T> CompletionStage<T> callUnverified(LocalNode node, String action, Function<C, CompletionStage<T>> request) {
        return connect(node.region()).thenCompose(request).handle((answer, failure) -> {
            if (failure == null) {
                listener.called(action, "ok");
                return answer;
            }
            AwsCallException explained = AwsCallException.from(action, failure);
            listener.called(action, explained.kind().outcome());
            throw explained;
        });
    }

    /**
     * Refuses answers that are not from AWS. The SDK would read a login page as an empty answer, and all instances
     * would look gone.
     */
    static <R extends AwsResponse> R verify(R answer) {
        String id = answer.responseMetadata().requestId();
        if (id == null || id.isEmpty() || id.equals("UNKNOWN")) {
            throw new IllegalStateException(
                    "the answer has no request id, so it is not from AWS. Check AWS_ENDPOINT_URL");
        }
        return answer;
    }

    /** Requests the page that a token names, or the first one. */
    interface PageRequest<C, P> {
        CompletionStage<P> send(C client, @Nullable String token);
    }

    /** Returns the items of all pages. */
    <P extends AwsResponse, T> CompletionStage<Stream<T>> list(
            LocalNode node, String action, PageRequest<C, P> request, Function<P, List<T>> items) {
        return readPages(node, action, request, new ArrayList<P>(), null)
                .thenApply(pages -> pages.stream().map(items).flatMap(List::stream));
    }

    private <P extends AwsResponse> CompletionStage<List<P>> readPages(
            LocalNode node, String action, PageRequest<C, P> request, List<P> pages, @Nullable String token) {
        return call(node, action, client -> request.send(client, token)).thenCompose(page -> {
            pages.add(page);
            String next = page.getValueForField("NextToken", String.class).orElse("");
            if (next.isEmpty()) {
                return completedFuture(pages);
            }
            if (pages.size() >= MAX_PAGES || next.equals(token)) {
                throw AwsCallException.of(
                        Kind.OTHER, action + " failed: the answer has more than " + pages.size() + " pages");
            }
            return readPages(node, action, request, pages, next);
        });
    }
}
