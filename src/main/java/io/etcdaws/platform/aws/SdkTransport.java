package io.etcdaws.platform.aws;

import static software.amazon.awssdk.core.client.config.SdkAdvancedAsyncClientOption.FUTURE_COMPLETION_EXECUTOR;

import io.etcdaws.platform.http.PooledHttp;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import software.amazon.awssdk.awscore.client.builder.AwsAsyncClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.regions.Region;

/** The HTTP client, the credentials and the threads that clients of the AWS SDK use. */
public final class SdkTransport {
    private final Executor executor;
    private final PekkoSdkHttpClient http;
    private final OffloadedCredentials credentials;

    public SdkTransport(ActorSystem<?> system, AwsSettings settings, Duration requestTimeout) {
        this(system, settings, new PooledHttp(system, requestTimeout, settings.network()));
    }

    public SdkTransport(ActorSystem<?> system, AwsSettings settings, PooledHttp connections) {
        this.executor = system.executionContext();
        this.http = new PekkoSdkHttpClient(connections);
        this.credentials = new OffloadedCredentials(system, settings);
    }

    public <B extends AwsClientBuilder<B, C> & AwsAsyncClientBuilder<B, C>, C> B configure(B builder, String region) {
        return builder.region(Region.of(region))
                .credentialsProvider(credentials)
                .httpClient(new RefusalReportingHttpClient(http, credentials::doubt))
                // The SDK needs no own threads, because nothing blocks while it handles an answer.
                .asyncConfiguration(async -> async.advancedOption(FUTURE_COMPLETION_EXECUTOR, executor));
    }

    /** Keeps later requests from waiting for connections that hang. */
    public void renewConnections() {
        http.renewConnections();
    }

    public void close() {
        credentials.close();
    }
}
