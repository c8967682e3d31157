package io.etcdaws.membership.observe;

import io.etcdaws.model.aws.Node;
import io.etcdaws.platform.aws.AwsFailure;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.aws.Backoff;
import io.etcdaws.platform.aws.InstanceMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Finds out which instance this is, with retries. Simultaneous requests share one reading. */
public final class MetadataReader extends AbstractBehavior<MetadataReader.Command> {
    public sealed interface Command {}

    public sealed interface Reply {
        <R> R fold(Function<Identified, R> identified, Function<MetadataFailed, R> failed);
    }

    public record Read(ActorRef<Reply> replyTo) implements Command {}

    public record Identified(Node node) implements Reply {
        @Override
        public <R> R fold(Function<Identified, R> identified, Function<MetadataFailed, R> failed) {
            return identified.apply(this);
        }
    }

    /** The metadata cannot be read. The message says how to fix it. */
    public record MetadataFailed(String message) implements Reply {
        @Override
        public <R> R fold(Function<Identified, R> identified, Function<MetadataFailed, R> failed) {
            return failed.apply(this);
        }
    }

    private record Answered(Node node) implements Command {}

    private record Failed(int attempt, Throwable failure) implements Command {}

    private record RetryDue(int attempt) implements Command {}

    private final TimerScheduler<Command> timers;
    private final InstanceMetadata metadata;
    private final AwsSettings settings;
    private final RandomGenerator random;
    private final List<ActorRef<Reply>> waiting = new ArrayList<>();

    private MetadataReader(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            InstanceMetadata metadata,
            AwsSettings settings,
            RandomGenerator random) {
        super(context);
        this.timers = timers;
        this.metadata = metadata;
        this.settings = settings;
        this.random = random;
    }

    public static Behavior<Command> create(InstanceMetadata metadata, AwsSettings settings, RandomGenerator random) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new MetadataReader(context, timers, metadata, settings, random)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Read.class, this::onRead)
                .onMessage(Answered.class, answered -> reply(new Identified(answered.node())))
                .onMessage(Failed.class, this::onFailed)
                .onMessage(RetryDue.class, due -> call(due.attempt()))
                .build();
    }

    private Behavior<Command> onRead(Read read) {
        waiting.add(read.replyTo());
        return waiting.size() == 1 ? call(1) : this;
    }

    private Behavior<Command> call(int attempt) {
        getContext()
                .pipeToSelf(
                        metadata.node(),
                        (node, failure) -> failure == null ? new Answered(node) : new Failed(attempt, failure));
        return this;
    }

    private Behavior<Command> onFailed(Failed failed) {
        AwsFailure failure = AwsFailure.unwrap(failed.failure());
        Optional<Duration> pause = Backoff.beforeRetry(settings, failed.attempt(), failure, random);
        pause.ifPresent(it -> timers.startSingleTimer(new RetryDue(failed.attempt() + 1), it));
        return pause.isPresent() ? this : reply(new MetadataFailed(failure.getMessage()));
    }

    private Behavior<Command> reply(Reply reply) {
        waiting.forEach(replyTo -> replyTo.tell(reply));
        waiting.clear();
        return this;
    }
}
