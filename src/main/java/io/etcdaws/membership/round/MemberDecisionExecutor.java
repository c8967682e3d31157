package io.etcdaws.membership.round;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.change.LeftoverChangeRules;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.ExitCode;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out a decision about the members. It prepares the change, lets the {@link MembershipChanger} make it, and audits it. */
final class MemberDecisionExecutor extends AbstractBehavior<MemberDecisionExecutor.Command> {
    private static final Logger log = LoggerFactory.getLogger(MemberDecisionExecutor.class);
    private static final Logger AUDIT = LoggerFactory.getLogger("io.etcdaws.audit");

    sealed interface Command {}

    record Change(
            ChangeMembership decision,
            Observation seen,
            Map<HostAddress, EtcdEndpoint> probed,
            ActorRef<ActionOutcome> replyTo)
            implements Command {}

    record Transfer(
            TransferLeadership decision,
            Observation seen,
            Map<HostAddress, EtcdEndpoint> probed,
            ActorRef<ActionOutcome> replyTo)
            implements Command {}

    private record FileChecked(Change change, PeersFileWriter.Result result) implements Command {}

    private record RebuildRecorded(Change removal, Optional<Throwable> failure) implements Command {}

    private record ChangeEnded(Change change, ChangeOutcome outcome) implements Command {}

    private record TransferEnded(Transfer transfer, ChangeOutcome outcome) implements Command {}

    private final ReconcilerPorts ports;
    private final Actuators actuators;
    private final ActorRef<PeersFileWriter.Command> writer;

    /** The changer is started with the first request, because it needs the name of this node. */
    private Optional<ActorRef<MembershipChanger.Command>> changer = Optional.empty();

    private int refusalsSinceLastChange;

    private MemberDecisionExecutor(
            ActorContext<Command> context,
            ReconcilerPorts ports,
            Actuators actuators,
            ActorRef<PeersFileWriter.Command> writer) {
        super(context);
        this.ports = ports;
        this.actuators = actuators;
        this.writer = writer;
    }

    /** Creates the actor. A request may only be sent after the reply to the one before. */
    static Behavior<Command> create(
            ReconcilerPorts ports, Actuators actuators, ActorRef<PeersFileWriter.Command> writer) {
        return Behaviors.setup(context -> new MemberDecisionExecutor(context, ports, actuators, writer));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Change.class, this::onChange)
                .onMessage(FileChecked.class, checked -> onFileChecked(checked.change(), checked.result()))
                .onMessage(RebuildRecorded.class, this::onRebuildRecorded)
                .onMessage(ChangeEnded.class, this::onChangeEnded)
                .onMessage(Transfer.class, this::onTransfer)
                .onMessage(TransferEnded.class, ended -> reply(ended.transfer().replyTo(), outcomeOf(ended.outcome())))
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    /**
     * Checks before a change that the peers file is writable. A member that was added and cannot start would count against the quorum, and block
     * other nodes. A node that leaves needs no file, and skips this check.
     */
    private Behavior<Command> onChange(Change change) {
        if (change.decision().reason().rule().isLeaving()) {
            return apply(change);
        }
        writer.tell(new PeersFileWriter.CheckWritable(
                getContext().messageAdapter(PeersFileWriter.Result.class, result -> new FileChecked(change, result))));
        return this;
    }

    private Behavior<Command> onFileChecked(Change change, PeersFileWriter.Result result) {
        if (result.status() == PeersFileWriter.Status.FAILED) {
            return isOptional(change)
                    ? skip(change, result.message())
                    : reply(change.replyTo(), ActionOutcome.failed(ExitCode.PEERS_FILE, result.message()));
        }
        return change.decision().reason().rule() == Rule.REBUILD_MEMBER ? recordRebuild(change) : apply(change);
    }

    /** Records a rebuild before the member is removed, so that no crash can hide the rebuild from the limit on rebuilds. */
    private Behavior<Command> recordRebuild(Change removal) {
        MemberId member = removal.decision().change().changedMember().orElseThrow();
        CompletionStage<MemberId> recorded = ports.onDisk(() -> {
            ports.files().recordRebuild(member);
            return member;
        });
        getContext().pipeToSelf(recorded, (_, failure) -> new RebuildRecorded(removal, Optional.ofNullable(failure)));
        return this;
    }

    private Behavior<Command> onRebuildRecorded(RebuildRecorded it) {
        return it.failure()
                .map(why -> "cannot record the rebuild beside the peers file: " + why)
                .map(why -> reply(it.removal().replyTo(), ActionOutcome.failed(ExitCode.PEERS_FILE, why)))
                .orElseGet(() -> apply(it.removal()));
    }

    private Behavior<Command> apply(Change change) {
        ChangeMembership decision = change.decision();
        List<EtcdEndpoint> via = healthyVoters(decision.basis(), change.seen(), change.probed());
        var replyTo = getContext().messageAdapter(ChangeOutcome.class, outcome -> new ChangeEnded(change, outcome));
        changerOf(change.seen().self())
                .tell(new MembershipChanger.Apply(decision.change(), decision.basis(), via, replyTo));
        return this;
    }

    private Behavior<Command> onChangeEnded(ChangeEnded ended) {
        audit(ended.change(), ended.outcome());
        boolean failed = switch (ended.outcome().kind()) {
            case CHANGED, OVERTAKEN -> false;
            case REFUSED, UNCERTAIN, LOCKED -> true;
        };
        return failed && isOptional(ended.change())
                ? skip(ended.change(), ended.outcome().detail())
                : reply(ended.change().replyTo(), outcomeOf(ended.outcome()));
    }

    private boolean isOptional(Change change) {
        return LeftoverChangeRules.isOptional(change.decision(), change.seen(), ports.policy());
    }

    private Behavior<Command> skip(Change change, String why) {
        log.warn("cannot {}: {}; leaving that to a later run", change.decision().change(), why);
        return reply(change.replyTo(), ActionOutcome.goOn(Ending.SKIPPED, why));
    }

    private Behavior<Command> onTransfer(Transfer transfer) {
        TransferLeadership move = transfer.decision();
        // Only the leader's node decides on a transfer, so the list of healthy voters begins with the leader.
        EtcdEndpoint leader =
                healthyVoters(move.basis(), transfer.seen(), transfer.probed()).getFirst();
        var replyTo = getContext().messageAdapter(ChangeOutcome.class, outcome -> new TransferEnded(transfer, outcome));
        changerOf(transfer.seen().self())
                .tell(new MembershipChanger.TransferLeadership(move.to(), move.basis(), leader, replyTo));
        return this;
    }

    private ActorRef<MembershipChanger.Command> changerOf(LocalNode self) {
        if (changer.isEmpty()) {
            changer = Optional.of(getContext().spawn(actuators.changer().apply(self), "membership-changer"));
            getContext().watch(changer.get());
        }
        return changer.get();
    }

    private static List<EtcdEndpoint> healthyVoters(
            ClusterView view, Observation seen, Map<HostAddress, EtcdEndpoint> probed) {
        return view.voters().stream()
                .filter(view::healthy)
                .sorted(Comparator.comparing(voter -> !view.leader().equals(Optional.of(voter.id()))))
                .flatMap(voter -> seen.addressOf(voter, view.id()).stream())
                .flatMap(address -> Optional.ofNullable(probed.get(address)).stream())
                .toList();
    }

    private void audit(Change change, ChangeOutcome outcome) {
        boolean wasTried = switch (outcome.kind()) {
            case CHANGED, REFUSED, UNCERTAIN -> true;
            case LOCKED, OVERTAKEN -> false;
        };
        if (wasTried) {
            Instant at = ports.clock().wallClock();
            MembershipAuditRecord audit =
                    new MembershipAuditRecord(at, change.seen().self(), change.decision(), outcome);
            AUDIT.info("audit {}", audit.asJson());
            ports.reports().listener().onChangeTried(audit);
        }
    }

    private ActionOutcome outcomeOf(ChangeOutcome outcome) {
        String detail = outcome.detail();
        return switch (outcome) {
            case ChangeOutcome.Changed _ -> {
                log.info("done: {}", detail);
                refusalsSinceLastChange = 0;
                yield ActionOutcome.goOn(Ending.PROGRESS, detail);
            }
            case ChangeOutcome.Overtaken _ ->
                conflict("the members to stay unchanged").because(detail + "; checking again");
            case ChangeOutcome.Uncertain _ -> {
                log.warn("cannot tell whether the change took effect: {}; checking again", detail);
                yield conflict("the result of the change");
            }
            case ChangeOutcome.Locked _ ->
                conflict("the membership lock: " + detail).because(detail + "; waiting until it has finished");
            case ChangeOutcome.NoRoomForLearner _ ->
                ActionOutcome.goOn(Ending.NO_ROOM_FOR_LEARNER, "etcd refused the learner: " + detail);
            case ChangeOutcome.Refused refusal -> refused(refusal);
        };
    }

    private static ActionOutcome.GoOn conflict(String awaited) {
        return ActionOutcome.waitFor(Ending.CONFLICT, awaited);
    }

    private ActionOutcome refused(ChangeOutcome.Refused refusal) {
        refusalsSinceLastChange++;
        boolean mayRetry =
                ports.isPeriodic() || refusalsSinceLastChange < ports.settings().refusals();
        if (refusal.permanent() || !mayRetry) {
            return ActionOutcome.failed(
                    ExitCode.ETCD_REFUSED, "etcd refused the membership change: " + refusal.detail());
        }
        log.info("etcd refused the change for now: {}; trying again", refusal.detail());
        return ActionOutcome.goOn(Ending.REFUSED, "etcd refused the change for now: " + refusal.detail())
                .waitingFor("etcd to accept the change: " + refusal.detail());
    }

    private Behavior<Command> reply(ActorRef<ActionOutcome> replyTo, ActionOutcome outcome) {
        replyTo.tell(outcome);
        return this;
    }
}
