package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.LocalNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsResponse;
import software.amazon.awssdk.awscore.client.builder.AwsAsyncClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkClient;

/** Calls any API of AWS for a command, in the region of this instance. All methods block, and fail with {@link AwsCallException}. */
public final class AwsClients implements AutoCloseable {
    private final ActorSystem<?> system;
    private final AwsSettings settings;
    private final SdkTransport transport;
    private final List<SdkClient> clients = new ArrayList<>();
    private @Nullable LocalNode node;

    public AwsClients(ActorSystem<?> system, AwsSettings settings) {
        this.system = system;
        this.settings = settings;
        this.transport = new SdkTransport(system, settings, settings.calls().timeout());
    }

    public ActorSystem<?> system() {
        return system;
    }

    public AwsSettings settings() {
        return settings;
    }

    /** This instance, from the instance metadata. */
    public LocalNode node() {
        if (node == null) {
            node = BlockingAwsCall.await(settings, ImdsClient.create(system, settings)::node);
        }
        return node;
    }

    public String region() {
        return settings.region().orElseGet(() -> node().region());
    }

    /** A client that is closed with this object. {@link #call} retries, and the SDK does not. */
    public <B extends AwsClientBuilder<B, C> & AwsAsyncClientBuilder<B, C>, C extends SdkClient> C client(B builder) {
        C client = transport
                .configure(builder, region())
                .overrideConfiguration(override -> override.retryStrategy(AwsRetryStrategy.doNotRetry()))
                .build();
        clients.add(client);
        return client;
    }

    /** The action is spelled as in IAM policies, such as {@code logs:PutLogEvents}. */
    public <R extends AwsResponse> R call(String action, Supplier<CompletionStage<R>> request) {
        return BlockingAwsCall.await(
                settings,
                () -> request.get().thenApply(RegionalAwsClient::verify).exceptionally(failure -> {
                    throw AwsCallException.from(action, failure);
                }));
    }

    @Override
    public void close() {
        clients.forEach(SdkClient::close);
        transport.close();
    }
}
