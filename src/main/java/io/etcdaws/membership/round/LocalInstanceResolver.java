package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.aws.LocalNode;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Finds out which instance this is, and whether it is terminating, at the start of each run and command. On a member it replies only after the first
 * reading of the notices, because a terminating node must not join.
 *
 * @param subscriber tells an actor each reading of the notices, and the first one before the reply
 * @param level at which the identity is logged
 */
record LocalInstanceResolver(
        ActorContext<Command> context,
        ReconcilerPorts ports,
        ActorRef<MetadataReader.Command> metadata,
        BiConsumer<LocalNode, TerminationNoticeWatcher.Event> subscriber,
        Level level) {

    private static final Logger log = LoggerFactory.getLogger(LocalInstanceResolver.class);

    sealed interface Command {}

    /** Asks which instance this is. The request may be sent again after a failure. */
    record Identify(ActorRef<MetadataReader.Reply> replyTo) implements Command {}

    private record MetadataRead(MetadataReader.Reply reply) implements Command {}

    private record NoticesRead(LocalNode self, TerminationNoticeWatcher.Event event) implements Command {}

    static Behavior<Command> create(
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            BiConsumer<LocalNode, TerminationNoticeWatcher.Event> subscriber,
            Level level) {
        return Behaviors.setup(
                context -> new LocalInstanceResolver(context, ports, metadata, subscriber, level).unidentified());
    }

    private Behavior<Command> unidentified() {
        return Behaviors.receive(Command.class)
                .onMessage(Identify.class, this::readingMetadata)
                .build();
    }

    private Behavior<Command> readingMetadata(Identify request) {
        metadata.tell(new MetadataReader.Read(context.messageAdapter(MetadataReader.Reply.class, MetadataRead::new)));
        return Behaviors.receive(Command.class)
                .onMessage(MetadataRead.class, read -> onMetadataRead(request, read.reply()))
                .build();
    }

    private Behavior<Command> onMetadataRead(Identify request, MetadataReader.Reply reply) {
        if (!(reply instanceof MetadataReader.Identified identified)) {
            request.replyTo().tell(reply);
            return unidentified();
        }
        LocalNode self = identified.node();
        log.atLevel(level).log("this node is {} at {} in {}", self.id(), self.address(), self.zone());
        if (ports.policy().role() == DecisionPolicy.Role.PROXY) {
            request.replyTo().tell(reply);
            return Behaviors.ignore();
        }
        var events =
                context.messageAdapter(TerminationNoticeWatcher.Event.class, event -> new NoticesRead(self, event));
        context.watch(context.spawn(ports.sources().noticeWatcher().apply(events), "notice-watcher"));
        return watchingNotices(Optional.of(request));
    }

    private Behavior<Command> watchingNotices(Optional<Identify> unanswered) {
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(NoticesRead.class, read -> {
                    subscriber.accept(read.self(), read.event());
                    unanswered.ifPresent(it -> it.replyTo().tell(new MetadataReader.Identified(read.self())));
                    return watchingNotices(Optional.empty());
                })
                .build();
    }
}
