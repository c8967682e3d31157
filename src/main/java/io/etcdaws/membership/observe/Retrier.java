package io.etcdaws.membership.observe;

import io.etcdaws.platform.aws.AwsFailure;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.aws.Backoff;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Makes calls for an actor, and repeats them while that may help. All callbacks run in the actor.
 *
 * @param toMessage wraps a step in a message; the actor must run the step
 */
record Retrier<M>(
        ActorContext<M> context,
        TimerScheduler<M> timers,
        Function<Runnable, M> toMessage,
        AwsSettings settings,
        RandomGenerator random) {

    <T> void call(Supplier<CompletionStage<T>> call, Consumer<T> answered, Consumer<AwsFailure> failed) {
        attempt(1, call, answered, failed);
    }

    <T> void callOnce(Supplier<CompletionStage<T>> call, Consumer<T> answered, Consumer<AwsFailure> failed) {
        context.pipeToSelf(
                call.get(),
                (answer, failure) -> toMessage.apply(
                        failure == null
                                ? () -> answered.accept(answer)
                                : () -> failed.accept(AwsFailure.unwrap(failure))));
    }

    private <T> void attempt(
            int number, Supplier<CompletionStage<T>> call, Consumer<T> answered, Consumer<AwsFailure> failed) {
        M next = toMessage.apply(() -> attempt(number + 1, call, answered, failed));
        callOnce(
                call,
                answered,
                failure -> Backoff.beforeRetry(settings, number, failure, random)
                        .ifPresentOrElse(wait -> timers.startSingleTimer(next, wait), () -> failed.accept(failure)));
    }
}
