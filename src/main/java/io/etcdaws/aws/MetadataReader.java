package io.etcdaws.aws;

import io.etcdaws.membership.Node;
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

    public sealed interface Reply {}

    public record Read(ActorRef<Reply> replyTo) implements Command {}

    public record Identified(Node node) implements Reply {}

    /**
     * The metadata cannot be read.
     *
     * @param message how to fix it, for people
     */
    public record MetadataFailed(String message) implements Reply {}

    /** A call or a pause has ended. The next step runs on this actor's thread. */
    private record Then(Runnable action) implements Command {}

    private final InstanceMetadata metadata;
    private final TimerScheduler<Command> timers;
    private final Inquiries<Class<Read>, Reply> inquiries;

    private MetadataReader(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            InstanceMetadata metadata,
            Inquiries<Class<Read>, Reply> inquiries) {
        super(context);
        this.metadata = metadata;
        this.timers = timers;
        this.inquiries = inquiries;
    }

    public static Behavior<Command> create(InstanceMetadata metadata, AwsSettings settings, RandomGenerator random) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new MetadataReader(context, timers, metadata, new Inquiries<>(settings, random))));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Read.class, this::onRead)
                .onMessage(Then.class, this::onThen)
                .build();
    }

    private Behavior<Command> onRead(Read read) {
        if (inquiries.join(Read.class, read.replyTo())) {
            readNode();
        }
        return this;
    }

    private Behavior<Command> onThen(Then then) {
        then.action().run();
        return this;
    }

    private void readNode() {
        getContext()
                .pipeToSelf(
                        metadata.node(),
                        (node, failure) -> new Then(
                                failure == null
                                        ? () -> inquiries.close(Read.class, new Identified(node))
                                        : () -> failed(AwsFailure.unwrap(failure))));
    }

    private void failed(AwsFailure failure) {
        inquiries.failed(
                Read.class,
                failure,
                wait -> timers.startSingleTimer(new Then(this::readNode), wait),
                new MetadataFailed(failure.getMessage()));
    }
}
