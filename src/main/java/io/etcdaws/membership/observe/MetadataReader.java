package io.etcdaws.membership.observe;

import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.aws.InstanceMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Finds out which instance this is, with retries. Simultaneous requests share one reading. */
public final class MetadataReader extends RetryingAwsActor<MetadataReader.Command> {
    public sealed interface Command {}

    public sealed interface Reply {}

    public record Read(ActorRef<Reply> replyTo) implements Command {}

    public record Identified(LocalNode node) implements Reply {}

    /** The metadata cannot be read. The message says how to fix it. */
    public record MetadataFailed(String message) implements Reply {}

    private record Answered(Reply reply) implements Command {}

    private record Retrying(Step<Command> step) implements Command {}

    private final InstanceMetadata metadata;
    private final List<ActorRef<Reply>> waiting = new ArrayList<>();

    private MetadataReader(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            InstanceMetadata metadata,
            AwsSettings settings,
            RandomGenerator random) {
        super(context, timers, settings, random, Retrying::new);
        this.metadata = metadata;
    }

    public static Behavior<Command> create(InstanceMetadata metadata, AwsSettings settings, RandomGenerator random) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new MetadataReader(context, timers, metadata, settings, random)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Read.class, this::onRead)
                .onMessage(Answered.class, answered -> reply(answered.reply()))
                .onMessage(Retrying.class, retrying -> take(retrying.step()))
                .build();
    }

    private Behavior<Command> onRead(Read read) {
        waiting.add(read.replyTo());
        if (waiting.size() > 1) {
            return this;
        }
        return begin(new Call<>(
                () -> metadata.node().thenApply(node -> new Answered(new Identified(node))),
                failure -> new Answered(new MetadataFailed(failure.getMessage())),
                true));
    }

    private Behavior<Command> reply(Reply reply) {
        waiting.forEach(replyTo -> replyTo.tell(reply));
        waiting.clear();
        return this;
    }
}
