package io.etcdaws.platform.aws;

import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Threads;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Calls AWS for a command, which has no rounds that would repeat the call. */
public final class BlockingAwsCall {

    private BlockingAwsCall() {}

    /** Repeats the call while AWS answers with a passing error. After a timeout, what it writes could be outdated. Fails with {@link AwsCallException}. */
    public static <T> T await(AwsSettings settings, Supplier<CompletionStage<T>> call) {
        Retry.Policy policy = (failures, last) -> last instanceof AwsCallException why && why.kind() != Kind.UNREACHABLE
                ? AwsRetryPause.beforeRetry(settings, failures, why, false, new SplittableRandom())
                : Optional.empty();
        return Retry.callWith(policy, () -> {
            try {
                return Threads.await(call.get());
            } catch (CompletionException e) {
                throw AwsCallException.unwrap(e);
            }
        });
    }
}
