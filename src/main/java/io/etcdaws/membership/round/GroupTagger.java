package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.TagFailures;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.model.ActionResults.TagRefusal;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.GroupActions;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the tag that says which cluster the group has. It tells the reconciler whether AWS refuses the tag, because the rules need that. */
record GroupTagger(
        ActorContext<GroupTagger.Command> context,
        ReconcilerPorts ports,
        GroupActions group,
        ActorRef<Reconciler.Command> reconciler,
        ActorRef<OneShotTimeLimit.Command> timeLimit) {
    private static final Logger log = LoggerFactory.getLogger(GroupTagger.class);

    sealed interface Command {}

    record Tag(WriteTag decision, Observation seen, ActorRef<ActionOutcome> replyTo) implements Command {}

    private record Noted(Tag request) implements Command {}

    private record Tagged(Tag request, String done) implements Command {}

    private record NotTagged(Tag request, Throwable failure) implements Command {}

    static Behavior<Command> create(
            ReconcilerPorts ports,
            GroupActions group,
            ActorRef<Reconciler.Command> reconciler,
            ActorRef<OneShotTimeLimit.Command> timeLimit) {
        return Behaviors.setup(
                context -> new GroupTagger(context, ports, group, reconciler, timeLimit).tagging(TagFailures.NONE));
    }

    private Behavior<Command> tagging(TagFailures failures) {
        return Behaviors.receive(Command.class)
                .onMessage(Tag.class, this::onTag)
                .onMessage(Noted.class, noted -> write(noted.request()))
                .onMessage(Tagged.class, this::onTagged)
                .onMessage(
                        NotTagged.class,
                        failed -> onNotTagged(failed.request(), AwsCallException.unwrap(failed.failure()), failures))
                .build();
    }

    private Behavior<Command> onTag(Tag request) {
        timeLimit.tell(new OneShotTimeLimit.Doing("tagging the group"));
        if (!request.decision().confirmsRestoreFor(request.seen().self().id())) {
            return write(request);
        }
        // The note comes first: the tag may be written even if its call fails, or this process is killed.
        context.pipeToSelf(
                ports.onDisk(Executors.callable(ports.files()::recordConfirmation)),
                (done, failure) -> new Noted(request));
        return Behaviors.same();
    }

    private Behavior<Command> write(Tag request) {
        Observation seen = request.seen();
        context.pipeToSelf(
                group.record(
                        seen.self(),
                        seen.group().name(),
                        request.decision().tag().toString()),
                (done, failure) -> failure == null ? new Tagged(request, done) : new NotTagged(request, failure));
        return Behaviors.same();
    }

    private Behavior<Command> onTagged(Tagged tagged) {
        log.info("{}", tagged.done());
        reconciler.tell(new Reconciler.TagAnswered(Optional.empty()));
        tagged.request().replyTo().tell(ActionOutcome.goOn(Ending.GROUP_CALLED, tagged.done()));
        return tagging(TagFailures.NONE);
    }

    private Behavior<Command> onNotTagged(Tag request, AwsCallException why, TagFailures before) {
        TagFailures failures = before.after(request.decision());
        request.replyTo()
                .tell(failures.isRefusal(request.decision(), why.retryable()) ? refused(request, why) : postponed(why));
        return tagging(failures);
    }

    private ActionOutcome refused(Tag request, AwsCallException why) {
        if (request.seen().process().actions().tagRefusal().isEmpty()) {
            String interval = ObservationText.duration(TagRefusal.UNTIL_NEXT_TRY);
            log.warn("cannot tag the group with its cluster; trying again every {}: {}", interval, why.getMessage());
        }
        reconciler.tell(new Reconciler.TagAnswered(Optional.of(new TagRefusal(why.getMessage(), ports.now()))));
        return ActionOutcome.goOn(Ending.GROUP_CALLED, "the group could not be tagged");
    }

    /** Returns the outcome of a tag that the next round tries again. A failed round would end one-shot mode, so that mode only pauses. */
    private ActionOutcome postponed(AwsCallException why) {
        if (ports.isPeriodic()) {
            return ActionOutcome.failed(why);
        }
        timeLimit.tell(new OneShotTimeLimit.Doing("waiting for AWS to accept the tag: " + why.getMessage()));
        return ActionOutcome.goOn(Ending.REFUSED, why.getMessage()).because(why.getMessage() + "; trying again");
    }
}
