package io.etcdaws.aws;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.ResolveIdentityRequest;

/** Finds credentials with the AWS SDK's default chain, on the dispatcher for blocking work. */
final class OffloadedCredentials implements IdentityProvider<AwsCredentialsIdentity> {
    private static final String REASONS_START = ") : [";

    private final Executor blocking;
    private final Duration timeout;

    private final DefaultCredentialsProvider chain =
            DefaultCredentialsProvider.builder().build();

    OffloadedCredentials(ActorSystem<?> system, Duration timeout) {
        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        this.timeout = timeout;
    }

    @Override
    public Class<AwsCredentialsIdentity> identityType() {
        return AwsCredentialsIdentity.class;
    }

    @Override
    public CompletableFuture<AwsCredentialsIdentity> resolveIdentity(ResolveIdentityRequest request) {
        return CompletableFuture.<AwsCredentialsIdentity>supplyAsync(chain::resolveCredentials, blocking)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    Throwable cause = AwsFailure.causeOf(failure);
                    String reason = cause instanceof TimeoutException
                            ? "the search took longer than " + timeout.toMillis() + " ms"
                            : reasons(String.valueOf(cause.getMessage()));
                    throw new CredentialsMissing(reason, cause);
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
