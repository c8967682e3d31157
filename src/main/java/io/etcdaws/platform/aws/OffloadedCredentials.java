package io.etcdaws.platform.aws;

import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.ResolveIdentityRequest;
import software.amazon.awssdk.profiles.ProfileFile;

/** Finds credentials with the AWS SDK's default chain, on a thread of its own. */
final class OffloadedCredentials implements IdentityProvider<AwsCredentialsIdentity> {
    private static final String REASONS_START = ") : [";

    private final Duration timeout;
    private final PekkoSdkHttpClient sts;
    private final DefaultCredentialsProvider chain;
    private @Nullable CompletableFuture<AwsCredentialsIdentity> search;

    OffloadedCredentials(ActorSystem<?> system, AwsSettings settings) {

        this.timeout = settings.callTimeout();
        this.sts = new PekkoSdkHttpClient(system, timeout, settings.network());
        // By default, the chain reads the files once. An agent may write new credentials to them before the old ones
        // expire.
        this.chain = DefaultCredentialsProvider.builder()
                .profileFile(ProfileFile::defaultProfileFile)
                .build();
        if (!settings.metadataEndpoint().equals(AwsSettings.METADATA_OVER_IPV4)) {
            // The chain does not know our configuration, and has no argument for this.
            System.setProperty(
                    SdkSystemSetting.AWS_EC2_METADATA_SERVICE_ENDPOINT.property(),
                    settings.metadataEndpoint().toString());
        }
    }

    @Override
    public Class<AwsCredentialsIdentity> identityType() {
        return AwsCredentialsIdentity.class;
    }

    /** Simultaneous calls share one search. */
    @Override
    public synchronized CompletableFuture<AwsCredentialsIdentity> resolveIdentity(ResolveIdentityRequest request) {
        if (search == null || search.isDone()) {
            search = startSearch();
        }
        return search.copy();
    }

    private CompletableFuture<AwsCredentialsIdentity> startSearch() {
        Threads.Task<AwsCredentialsIdentity> task =
                Threads.start("credentials", () -> StsHttpService.using(sts, chain::resolveCredentials));
        return task.result()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    Throwable cause = AwsCallException.causeOf(failure);
                    if (cause instanceof TimeoutException) {
                        task.cancel();
                    }
                    String reason = cause instanceof TimeoutException
                            ? "the search took longer than " + timeout.toMillis() + " ms"
                            : reasons(String.valueOf(cause.getMessage()));
                    throw new MissingCredentialsException(reason, cause);
                });
    }

    /** Stops what the chain has started. */
    void close() {
        chain.close();
    }

    /** Removes the list of sources from the SDK's message; only their reasons follow. */
    private static String reasons(String message) {
        int list = message.indexOf(REASONS_START);
        return list < 0 ? message : message.substring(list + REASONS_START.length() - 1);
    }
}
