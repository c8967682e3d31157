package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.TagFailures;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.model.ActionResults.TagRefusal;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.InitialCluster;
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

/** Writes the tag that says which cluster the group has, and the records of its founders. */
final class GroupTagger extends AbstractBehavior<GroupTagger.Command> {
    private static final Logger log = LoggerFactory.getLogger(GroupTagger.class);

    sealed interface Command {}

    record Tag(WriteTag decision, Observation seen, ActorRef<ActionOutcome> replyTo) implements Command {}

    /** Records on the disk, and then in AWS, that this node begins to form a cluster. */
    record RecordFounder(InitialCluster file, ClusterId cluster, Observation seen, ActorRef<ActionOutcome> replyTo)
            implements Command {}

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
                .onMessage(RecordFounder.class, this::onRecordFounder)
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
        String tag = request.decision().tag().toString();
        getContext()
                .pipeToSelf(
                        noted.thenCompose(
                                _ -> group.record(self, request.seen().group().name(), tag)),
                        (done, failure) ->
                                failure == null ? new Tagged(request, done) : new NotTagged(request, failure));
        return this;
    }

    private Behavior<Command> onRecordFounder(RecordFounder request) {
        LocalNode self = request.seen().self();
        ports.onDisk(() -> {
                    ports.files().noteFounding(self.id(), request.cluster());
                    return request.seen().group().name();
                })
                .thenCompose(name -> group.recordFounder(self, name, request.file(), request.cluster())
                        .handle((done, failure) -> failure == null
                                ? ActionOutcome.goOn(Ending.GROUP_CALLED, done)
                                : founderNotTagged(AwsCallException.unwrap(failure))))
                .exceptionally(failure -> ActionOutcome.failed(
                        ExitCode.PEERS_FILE, "cannot begin to form the cluster: " + FileErrors.describe(failure)))
                .thenAccept(request.replyTo()::tell);
        return this;
    }

    /** A role may allow only the cluster's tag. The note on the disk is then the only record. */
    private ActionOutcome founderNotTagged(AwsCallException why) {
        if (why.retryable()) {
            return postponed(why);
        }
        log.warn(
                "cannot record this founder in the group's tags, which guard the new cluster against lost founders and root volumes: {}",
                why.getMessage());
        return ActionOutcome.goOn(Ending.GROUP_CALLED, why.getMessage());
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
