package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.GroupTagRules;
import io.etcdaws.membership.rules.TagFailures;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.model.ActionResults.TagRefusal;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.tag.MemberMark;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.GroupActions;
import io.etcdaws.platform.files.FileErrors;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the tag that says which cluster the group has, the list of its founders, and the mark before a voter's first start. */
final class GroupTagger extends AbstractBehavior<GroupTagger.Command> {
    private static final Logger log = LoggerFactory.getLogger(GroupTagger.class);

    private static final String NO_LIST =
            "cannot list the founders in the group's tags, so the cluster cannot form if one of them is lost first";
    private static final String NO_MARK =
            "cannot mark this member in the group's tags, so only its own disk shows that it has started";

    sealed interface Command {}

    record Tag(WriteTag decision, Observation seen, ActorRef<ActionOutcome> replyTo) implements Command {}

    /** A decision that lets a voter start for the first time, and the mark that says so. */
    record FirstStart(MemberMark mark, Decision decision, Observation seen) {
        /** Any other voter waits for no record, because the quorum counts on it already. */
        boolean founds() {
            return GroupTagRules.founds(decision);
        }
    }

    /** Notes a first start on the disk, and then lists the founders in AWS. */
    record Prepare(FirstStart start, ActorRef<ActionOutcome> replyTo) implements Command {}

    record Mark(FirstStart start, ActorRef<ActionOutcome> replyTo) implements Command {}

    /** Says whether AWS has refused the tag, because the rules need to know that. It is sent before the outcome. */
    record Answer(Optional<TagRefusal> refusal) {}

    private record Tagged(Tag request, String done) implements Command {}

    private record NotTagged(Tag request, Throwable failure) implements Command {}

    private final ReconcilerPorts ports;
    private final GroupActions group;
    private final ActorRef<Answer> subscriber;
    private TagFailures failures = TagFailures.NONE;

    private GroupTagger(
            ActorContext<Command> context, ReconcilerPorts ports, GroupActions group, ActorRef<Answer> subscriber) {
        super(context);
        this.ports = ports;
        this.group = group;
        this.subscriber = subscriber;
    }

    static Behavior<Command> create(ReconcilerPorts ports, GroupActions group, ActorRef<Answer> subscriber) {
        return Behaviors.setup(context -> new GroupTagger(context, ports, group, subscriber));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Tag.class, this::onTag)
                .onMessage(Prepare.class, this::onPrepare)
                .onMessage(Mark.class, this::onMark)
                .onMessage(Tagged.class, this::onTagged)
                .onMessage(
                        NotTagged.class,
                        failed -> onNotTagged(failed.request(), AwsCallException.unwrap(failed.failure())))
                .build();
    }

    /** The confirmation of a restore is noted on the disk first, because AWS may write the tag even if the call fails or this process is killed. */
    private Behavior<Command> onTag(Tag request) {
        LocalNode self = request.seen().self();
        CompletionStage<?> noted = request.decision().confirmsRestoreFor(self.id())
                ? ports.onDisk(Executors.callable(ports.files()::recordConfirmation))
                : CompletableFuture.completedFuture(null);
        RecordChange tag = request.decision().change();
        getContext()
                .pipeToSelf(
                        noted.thenCompose(
                                _ -> group.write(self, request.seen().group().name(), tag)),
                        (done, failure) ->
                                failure == null ? new Tagged(request, done) : new NotTagged(request, failure));
        return this;
    }

    private Behavior<Command> onPrepare(Prepare request) {
        FirstStart start = request.start();
        ports.onDisk(() -> {
                    ports.files()
                            .noteFounding(start.mark().instance(), start.mark().cluster());
                    return start;
                })
                .thenCompose(this::listFounders)
                .exceptionally(failure -> start.founds()
                        ? ActionOutcome.failed(
                                ExitCode.PEERS_FILE,
                                "cannot begin to form the cluster: " + FileErrors.describe(failure))
                        : goOnWithout("cannot note the first start of etcd", FileErrors.describe(failure)))
                .thenAccept(request.replyTo()::tell);
        return this;
    }

    private CompletionStage<ActionOutcome> listFounders(FirstStart start) {
        return new GroupTagRules(start.seen(), ports.policy())
                .foundersBefore(start.decision())
                .map(founders -> writeIfAllowed(RecordChange.of(founders), start, NO_LIST))
                .orElseGet(GroupTagger::nothingToWrite);
    }

    private Behavior<Command> onMark(Mark request) {
        writeMark(request.start()).thenAccept(request.replyTo()::tell);
        return this;
    }

    private CompletionStage<ActionOutcome> writeMark(FirstStart start) {
        MarkRules marks = new MarkRules(start.seen());
        if (marks.own().equals(Optional.of(start.mark()))) {
            return nothingToWrite();
        }
        return marks.toWrite(start.mark())
                .map(change -> writeIfAllowed(change, start, NO_MARK))
                .orElseGet(() -> CompletableFuture.completedFuture(goOnWithout(NO_MARK, MarkRules.NO_ROOM)));
    }

    private static CompletionStage<ActionOutcome> nothingToWrite() {
        return CompletableFuture.completedFuture(
                ActionOutcome.goOn(Ending.GROUP_CALLED, "the group's tags need no change"));
    }

    /** A role may allow only the cluster's tag, so a refusal holds nothing back. */
    private CompletionStage<ActionOutcome> writeIfAllowed(RecordChange change, FirstStart start, String warning) {
        return group.write(start.seen().self(), start.seen().group().name(), change)
                .handle((done, failure) -> {
                    if (failure == null) {
                        return ActionOutcome.goOn(Ending.GROUP_CALLED, done);
                    }
                    AwsCallException why = AwsCallException.unwrap(failure);
                    return start.founds() && why.retryable() ? postponed(why) : goOnWithout(warning, why.getMessage());
                });
    }

    private static ActionOutcome goOnWithout(String warning, String why) {
        log.warn("{}: {}", warning, why);
        return ActionOutcome.goOn(Ending.GROUP_CALLED, why);
    }

    private Behavior<Command> onTagged(Tagged tagged) {
        log.info("{}", tagged.done());
        subscriber.tell(new Answer(Optional.empty()));
        tagged.request().replyTo().tell(ActionOutcome.goOn(Ending.GROUP_CALLED, tagged.done()));
        failures = TagFailures.NONE;
        return this;
    }

    private Behavior<Command> onNotTagged(Tag request, AwsCallException why) {
        failures = failures.after(request.decision());
        request.replyTo()
                .tell(failures.isRefusal(request.decision(), why.retryable()) ? refused(request, why) : postponed(why));
        return this;
    }

    private ActionOutcome refused(Tag request, AwsCallException why) {
        if (request.seen().process().actions().tagRefusal().isEmpty()) {
            String again = ports.isPeriodic()
                    ? "; trying again every " + ObservationText.duration(TagRefusal.UNTIL_NEXT_TRY)
                    : "";
            log.warn("cannot tag the group with its cluster{}: {}", again, why.getMessage());
        }
        subscriber.tell(new Answer(Optional.of(new TagRefusal(why.getMessage(), ports.now()))));
        return ActionOutcome.goOn(Ending.TAG_REFUSED, "the group could not be tagged");
    }

    /** Returns the outcome of a tag that the next round tries again. A failed round would end one-shot mode, so that mode only pauses. */
    private ActionOutcome postponed(AwsCallException why) {
        if (ports.isPeriodic()) {
            return ActionOutcome.failed(why);
        }
        return ActionOutcome.goOn(Ending.REFUSED, why.getMessage())
                .because(why.getMessage() + "; trying again")
                .waitingFor("AWS to accept the tag: " + why.getMessage());
    }
}
