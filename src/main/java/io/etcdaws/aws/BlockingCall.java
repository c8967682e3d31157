package io.etcdaws.aws;

import io.etcdaws.aws.AwsFailure.Kind;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls AWS for a command, which has no rounds that would repeat the call. */
public final class BlockingCall {
    private static final Logger log = LoggerFactory.getLogger(BlockingCall.class);

    private BlockingCall() {}

    /** Repeats the call while AWS answers with a passing error. After a timeout, what it writes could be outdated. Fails with {@link AwsFailure}. */
    public static <T> T await(AwsSettings settings, Supplier<CompletionStage<T>> call) {
        Backoff backoff = new Backoff(settings.backoffBase(), settings.backoffMax());
        for (int attempt = 1; ; attempt++) {
            try {
                return call.get().toCompletableFuture().join();
            } catch (CompletionException e) {
                AwsFailure why = AwsFailure.unwrap(e);
                if (!why.retryable() || why.kind() == Kind.UNREACHABLE || attempt >= settings.maxAttempts()) {
                    throw why;
                }
                Duration wait = backoff.after(attempt, why.kind() == Kind.THROTTLED, new SplittableRandom());
                log.info("{}", Backoff.describe(why, wait));
                LockSupport.parkNanos(wait.toNanos());
            }
        }
    }
}
