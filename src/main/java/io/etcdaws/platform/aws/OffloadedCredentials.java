package io.etcdaws.platform.aws;

import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.ResolveIdentityRequest;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Finds credentials with the AWS SDK's default chain, or in one profile, on a thread of its own. The SDK keeps them for hours, and keeps to
 * the place where it first found them. So the search begins anew after a failure.
 */
final class OffloadedCredentials implements IdentityProvider<AwsCredentialsIdentity> {
    private static final String REASONS_START = ") : [";

    /** A missing permission causes any number of refusals. */
    private static final Duration BETWEEN_RENEWALS = Duration.ofSeconds(5);

    private final Duration timeout;
    private final PekkoSdkHttpClient sts;
    private final Optional<String> profile;
    private volatile AwsCredentialsProvider source;
    private volatile boolean doubted;
    private @Nullable Stopwatch sinceRenewal;
    private @Nullable CompletableFuture<AwsCredentialsIdentity> search;

    OffloadedCredentials(ActorSystem<?> system, AwsSettings settings) {

        this.timeout = settings.calls().timeout();
        this.sts = new PekkoSdkHttpClient(system, timeout, settings.network());
        this.profile = settings.profile();
        this.source = newSource();
        if (!settings.metadata().endpoint().equals(AwsSettings.METADATA_OVER_IPV4)) {
            // The chain does not know our configuration, and has no argument for this.
            System.setProperty(
                    SdkSystemSetting.AWS_EC2_METADATA_SERVICE_ENDPOINT.property(),
                    settings.metadata().endpoint().toString());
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

    /** Lets one of the next calls search again, because the credentials may no longer be the right ones. */
    void doubt() {
        doubted = true;
    }

    /** By default, the SDK reads the files once. An agent may write new credentials to them before the old ones expire. */
    private AwsCredentialsProvider newSource() {
        return profile.isPresent()
                ? ProfileCredentialsProvider.builder()
                        .profileFile(ProfileFile::defaultProfileFile)
                        .profileName(profile.get())
                        .build()
                : DefaultCredentialsProvider.builder()
                        .profileFile(ProfileFile::defaultProfileFile)
                        .build();
    }

    /** Keeps the old source if the new one finds nothing: its credentials may still work while the instance metadata fails. */
    private AwsCredentialsIdentity renew() {
        AwsCredentialsProvider old = source;
        AwsCredentialsProvider fresh = newSource();
        try {
            AwsCredentialsIdentity found = fresh.resolveCredentials();
            source = fresh;
            close(old);
            return found;
        } catch (RuntimeException _) {
            close(fresh);
            return old.resolveCredentials();
        }
    }

    private CompletableFuture<AwsCredentialsIdentity> startSearch() {
        boolean renews = doubted && (sinceRenewal == null || sinceRenewal.hasReached(BETWEEN_RENEWALS));
        if (renews) {
            doubted = false;
            sinceRenewal = Threads.stopwatch();
        }
        Threads.Task<AwsCredentialsIdentity> task = Threads.start(
                "credentials", () -> StsHttpService.using(sts, renews ? this::renew : source::resolveCredentials));
        return task.result()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    Throwable cause = AwsCallException.causeOf(failure);
                    if (cause instanceof TimeoutException) {
                        task.cancel();
                    } else {
                        doubt();
                    }
                    String reason = cause instanceof TimeoutException
                            ? "the search took longer than " + timeout.toMillis() + " ms"
                            : reasons(String.valueOf(cause.getMessage()));
                    throw new MissingCredentialsException(reason, profile, cause);
                });
    }

    /** Stops what the chain has started. */
    void close() {
        close(source);
    }

    private static void close(AwsCredentialsProvider provider) {
        ((SdkAutoCloseable) provider).close();
    }

    /** Removes the list of sources from the SDK's message; only their reasons follow. */
    private static String reasons(String message) {
        int list = message.indexOf(REASONS_START);
        return list < 0 ? message : message.substring(list + REASONS_START.length() - 1);
    }
}
