package io.etcdaws.membership.observe;

import io.etcdaws.model.aws.Node;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.aws.InstanceMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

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

    /** A call or a pause has ended. The next step runs on this actor's thread. */
    private record Then(Runnable action) implements Command {}

    private final InstanceMetadata metadata;
    private final Retrier<Command> retrier;
    private final List<ActorRef<Reply>> waiting = new ArrayList<>();

    private MetadataReader(InstanceMetadata metadata, Retrier<Command> retrier) {
        super(retrier.context());
        this.metadata = metadata;
        this.retrier = retrier;
    }

    public static Behavior<Command> create(InstanceMetadata metadata, AwsSettings settings, RandomGenerator random) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new MetadataReader(metadata, new Retrier<>(context, timers, Then::new, settings, random))));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Read.class, this::onRead)
                .onMessage(Then.class, this::onThen)
                .build();
    }

    private Behavior<Command> onRead(Read read) {
        waiting.add(read.replyTo());
        if (waiting.size() == 1) {
            retrier.call(
                    metadata::node,
                    node -> reply(new Identified(node)),
                    failure -> reply(new MetadataFailed(failure.getMessage())));
        }
        return this;
    }

    private Behavior<Command> onThen(Then then) {
        then.action().run();
        return this;
    }

    private void reply(Reply reply) {
        waiting.forEach(replyTo -> replyTo.tell(reply));
        waiting.clear();
    }
}
