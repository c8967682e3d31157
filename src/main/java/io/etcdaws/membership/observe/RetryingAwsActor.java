package io.etcdaws.membership.observe;

import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsRetryPause;
import io.etcdaws.platform.aws.AwsSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** An actor that repeats its calls to AWS after the pauses of {@link AwsRetryPause}. It passes each of its {@link Step}s to {@link #take}. */
abstract class RetryingAwsActor<M> extends AbstractBehavior<M> {

    /**
     * A call whose result comes back as a message.
     *
     * @param attempt runs in the actor
     * @param failed makes the message for the last failure
     */
    record Call<M>(Supplier<CompletionStage<M>> attempt, Function<AwsCallException, M> failed, boolean repeated) {}

    /** Says that an attempt is due, or that it has failed if {@code failure} is present. The first attempt has the number 1. */
    record Step<M>(Call<M> call, int attempt, Optional<Throwable> failure) {}

    private final TimerScheduler<M> timers;
    private final AwsSettings settings;
    private final RandomGenerator random;
    private final Function<Step<M>, M> asMessage;

    /** Why the last call has failed for good. The rounds log that, and repeat it from time to time. */
    private String reported = "";

    RetryingAwsActor(
            ActorContext<M> context,
            TimerScheduler<M> timers,
            AwsSettings settings,
            RandomGenerator random,
            Function<Step<M>, M> asMessage) {
        super(context);
        this.timers = timers;
        this.settings = settings;
        this.random = random;
        this.asMessage = asMessage;
    }

    final Behavior<M> begin(Call<M> call) {
        return attempt(call, 1);
    }

    final Behavior<M> take(Step<M> step) {
        return step.failure().isEmpty()
                ? attempt(step.call(), step.attempt())
                : onFailed(
                        step.call(),
                        step.attempt(),
                        AwsCallException.unwrap(step.failure().get()));
    }

    private Behavior<M> attempt(Call<M> call, int number) {
        getContext()
                .pipeToSelf(
                        call.attempt().get(),
                        (answer, failure) -> failure == null
                                ? answer
                                : asMessage.apply(new Step<>(call, number, Optional.of(failure))));
        return this;
    }

    private Behavior<M> onFailed(Call<M> call, int failures, AwsCallException last) {
        String why = String.valueOf(last.getMessage());
        Optional<Duration> pause = call.repeated()
                ? AwsRetryPause.beforeRetry(settings, failures, last, why.equals(reported), random)
                : Optional.empty();
        if (pause.isPresent()) {
            timers.startSingleTimer(asMessage.apply(new Step<>(call, failures + 1, Optional.empty())), pause.get());
        } else {
            reported = why;
            getContext().getSelf().tell(call.failed().apply(last));
        }
        return this;
    }
}
