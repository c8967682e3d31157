package io.etcdaws.membership.round;

import io.etcdaws.membership.round.Outcome.Ending;
import io.etcdaws.membership.rules.TagFailures;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.model.Continuity.TagRefusal;
import io.etcdaws.model.Describe;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.aws.AwsFailure;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the tag that says which cluster the group has. It tells the reconciler whether AWS refuses the tag, because the rules need that. */
record GroupTagger(ActorContext<GroupTagger.Command> context, Workplace workplace) {
    private static final Logger log = LoggerFactory.getLogger(GroupTagger.class);

    sealed interface Command {}

    record Tag(WriteTag decision, Observation seen, ActorRef<Outcome> replyTo) implements Command {}

    private record Tagged(Tag request, String done) implements Command {}

    private record NotTagged(Tag request, Throwable failure) implements Command {}

    static Behavior<Command> create(Workplace workplace) {
        return Behaviors.setup(context -> new GroupTagger(context, workplace).tagging(TagFailures.NONE));
    }

    private Behavior<Command> tagging(TagFailures failures) {
        return Behaviors.receive(Command.class)
                .onMessage(Tag.class, this::onTag)
                .onMessage(Tagged.class, this::onTagged)
                .onMessage(
                        NotTagged.class,
                        failed -> onNotTagged(failed.request(), AwsFailure.unwrap(failed.failure()), failures))
                .build();
    }

    private Behavior<Command> onTag(Tag request) {
        workplace.doing("tagging the group");
        Observation seen = request.seen();
        context.pipeToSelf(
                workplace
                        .actuators()
                        .group()
                        .record(
                                seen.self(),
                                seen.group().name(),
                                request.decision().tag().toString()),
                (done, failure) -> failure == null ? new Tagged(request, done) : new NotTagged(request, failure));
        return Behaviors.same();
    }

    private Behavior<Command> onTagged(Tagged tagged) {
        log.info("{}", tagged.done());
        workplace.reconciler().tell(new Reconciler.TagAnswered(Optional.empty()));
        tagged.request().replyTo().tell(Outcome.goOn(Ending.GROUP_CALLED, tagged.done()));
        return tagging(TagFailures.NONE);
    }

    private Behavior<Command> onNotTagged(Tag request, AwsFailure why, TagFailures before) {
        TagFailures failures = before.after(request.decision());
        request.replyTo()
                .tell(failures.isRefusal(request.decision(), why.retryable()) ? refused(request, why) : postponed(why));
        return tagging(failures);
    }

    private Outcome refused(Tag request, AwsFailure why) {
        if (request.seen().continuity().tagRefusal().isEmpty()) {
            String interval = Describe.duration(TagRefusal.UNTIL_NEXT_TRY);
            log.warn("cannot tag the group with its cluster; trying again every {}: {}", interval, why.getMessage());
        }
        workplace
                .reconciler()
                .tell(new Reconciler.TagAnswered(Optional.of(new TagRefusal(why.getMessage(), workplace.now()))));
        return Outcome.goOn(Ending.GROUP_CALLED, "the group could not be tagged");
    }

    /** The next round tries again. A failed round would end one-shot mode, so that mode only pauses. */
    private Outcome postponed(AwsFailure why) {
        if (workplace.environment().isPeriodic()) {
            return Outcome.failed(why);
        }
        workplace.doing("waiting for AWS to accept the tag: " + why.getMessage());
        return Outcome.goOn(Ending.REFUSED, why.getMessage()).because(why.getMessage() + "; trying again");
    }
}
