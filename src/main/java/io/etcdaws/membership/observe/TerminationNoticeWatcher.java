package io.etcdaws.membership.observe;

import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.InstanceMetadata;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Watches the instance metadata for termination notices. A failed reading is repeated at the next interval. */
public final class TerminationNoticeWatcher extends AbstractBehavior<TerminationNoticeWatcher.Command> {
    public sealed interface Command {}

    public sealed interface Event {}

    /** Delivers the current notice, if there is one. It is sent after the first reading, after a change, and when a failure has ended. */
    public record Noticed(Optional<TerminationNotice> notice) implements Event {}

    /** The metadata cannot be read. This event is sent once per reason, and again every few minutes. */
    public record NoticesUnknown(String message) implements Event {}

    private record Poll() implements Command {}

    private record Seen(Event event) implements Command {}

    private record Forget() implements Command {}

    private static final Duration REMINDER = Duration.ofMinutes(5);

    /** The interval varies at random by this fraction, so that the nodes do not read at the same time. */
    private static final double JITTER = 0.1;

    private final TimerScheduler<Command> timers;
    private final InstanceMetadata metadata;
    private final Duration interval;
    private final ActorRef<Event> subscriber;
    private final RandomGenerator random;
    private Optional<Event> told = Optional.empty();

    private TerminationNoticeWatcher(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            InstanceMetadata metadata,
            Duration interval,
            ActorRef<Event> subscriber,
            RandomGenerator random) {
        super(context);
        this.timers = timers;
        this.metadata = metadata;
        this.interval = interval;
        this.subscriber = subscriber;
        this.random = random;
    }

    public static Behavior<Command> create(
            InstanceMetadata metadata, Duration interval, ActorRef<Event> subscriber, RandomGenerator random) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers ->
                new TerminationNoticeWatcher(context, timers, metadata, interval, subscriber, random).poll()));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Poll.class, _ -> poll())
                .onMessage(Seen.class, seen -> onSeen(seen.event()))
                .onMessage(Forget.class, _ -> {
                    told = Optional.empty();
                    return this;
                })
                .build();
    }

    private Behavior<Command> poll() {
        CompletionStage<Event> reading = metadata.notice().thenApply(Noticed::new);
        getContext().pipeToSelf(reading, (event, failure) -> new Seen(failure == null ? event : unknown(failure)));
        return this;
    }

    private static Event unknown(Throwable failure) {
        return new NoticesUnknown(AwsCallException.unwrap(failure).getMessage());
    }

    private Behavior<Command> onSeen(Event event) {
        if (!told.equals(Optional.of(event))) {
            told = Optional.of(event);
            subscriber.tell(event);
            timers.cancel(Forget.class);
            if (event instanceof NoticesUnknown) {
                timers.startSingleTimer(Forget.class, new Forget(), REMINDER);
            }
        }
        double factor = 1 + JITTER * (2 * random.nextDouble() - 1);
        timers.startSingleTimer(Poll.class, new Poll(), Duration.ofMillis(Math.round(interval.toMillis() * factor)));
        return this;
    }
}
