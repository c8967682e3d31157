package io.etcdaws.membership.round;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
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
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out a decision about the members. It prepares the change, lets the {@link MembershipChanger} make it, and audits it. */
record MemberDecisionExecutor(
        ActorContext<Command> context,
        ReconcilerPorts ports,
        Actuators actuators,
        ActorRef<PeersFileWriter.Command> writer,
        ActorRef<LifecycleHookKeeper.Command> hookKeeper,
        ActorRef<OneShotTimeLimit.Command> timeLimit) {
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

    private record FileChecked(PeersFileWriter.Result result) implements Command {}

    private record RebuildRecorded() implements Command {}

    private record RebuildNotRecorded(Throwable failure) implements Command {}

    private record Ended(ChangeOutcome outcome) implements Command {}

    /**
     * What this actor keeps from one request to the next.
     *
     * @param changer empty until the first request names this node
     * @param refusals how often etcd has refused since the last change
     */
    private record History(Optional<ActorRef<MembershipChanger.Command>> changer, int refusals) {}

    static Behavior<Command> create(
            ReconcilerPorts ports,
            Actuators actuators,
            ActorRef<PeersFileWriter.Command> writer,
            ActorRef<LifecycleHookKeeper.Command> hookKeeper,
            ActorRef<OneShotTimeLimit.Command> timeLimit) {
        return Behaviors.setup(
                context -> new MemberDecisionExecutor(context, ports, actuators, writer, hookKeeper, timeLimit)
                        .idle(new History(Optional.empty(), 0)));
    }

    private Behavior<Command> idle(History history) {
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(Change.class, change -> onChange(change, history))
                .onMessage(Transfer.class, transfer -> transferring(transfer, history))
                .build();
    }

    private Behavior<Command> onChange(Change change, History history) {
        ChangeMembership decision = change.decision();
        timeLimit.tell(new OneShotTimeLimit.Doing(
                "asking etcd to " + decision.change() + " (it may still take effect; run again to continue)"));
        return decision.reason().rule().isLeaving() ? changing(change, history) : checkingFile(change, history);
    }

    /**
     * Checks before a change that the peers file is writable. A member that was added and cannot start would count against the quorum, and block
     * other nodes. A node that leaves needs no file, and skips this check.
     */
    private Behavior<Command> checkingFile(Change change, History history) {
        writer.tell(new PeersFileWriter.CheckWritable(
                context.messageAdapter(PeersFileWriter.Result.class, FileChecked::new)));
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(FileChecked.class, checked -> onFileChecked(change, checked.result(), history))
                .build();
    }

    private Behavior<Command> onFileChecked(Change change, PeersFileWriter.Result result, History history) {
        if (result.status() == PeersFileWriter.Status.FAILED) {
            return reply(change.replyTo(), ActionOutcome.failed(ExitCode.PEERS_FILE, result.message()), history);
        }
        boolean rebuilds = change.decision().reason().rule() == Rule.REBUILD_MEMBER;
        return rebuilds ? recordingRebuild(change, history) : changing(change, history);
    }

    /** Records a rebuild before the member is removed, so that no crash can hide the rebuild from the limit on rebuilds. */
    private Behavior<Command> recordingRebuild(Change removal, History history) {
        MemberId member = removal.decision().change().changedMember().orElseThrow();
        CompletionStage<MemberId> recorded = ports.onDisk(() -> {
            ports.files().recordRebuild(member);
            return member;
        });
        context.pipeToSelf(
                recorded, (done, failure) -> failure == null ? new RebuildRecorded() : new RebuildNotRecorded(failure));
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(RebuildRecorded.class, done -> changing(removal, history))
                .onMessage(RebuildNotRecorded.class, failed -> {
                    String why = "cannot record the rebuild beside the peers file: " + failed.failure();
                    return reply(removal.replyTo(), ActionOutcome.failed(ExitCode.PEERS_FILE, why), history);
                })
                .build();
    }

    private Behavior<Command> changing(Change change, History history) {
        ChangeMembership decision = change.decision();
        ActorRef<MembershipChanger.Command> changer =
                changer(history, change.seen().self());
        List<EtcdEndpoint> via = healthyVoters(decision.basis(), change.seen(), change.probed());
        changer.tell(new MembershipChanger.Apply(decision.change(), decision.basis(), via, replyToChange()));
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(Ended.class, ended -> {
                    audit(change, ended.outcome());
                    return onEnded(
                            ended.outcome(), change.replyTo(), new History(Optional.of(changer), history.refusals()));
                })
                .build();
    }

    private Behavior<Command> transferring(Transfer transfer, History history) {
        TransferLeadership move = transfer.decision();
        timeLimit.tell(new OneShotTimeLimit.Doing("transferring the leadership to " + move.to()));
        ActorRef<MembershipChanger.Command> changer =
                changer(history, transfer.seen().self());
        // Only the leader's node decides this, and the leader is the first healthy voter.
        EtcdEndpoint leader =
                healthyVoters(move.basis(), transfer.seen(), transfer.probed()).get(0);
        changer.tell(new MembershipChanger.TransferLeadership(move.to(), move.basis(), leader, replyToChange()));
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(Ended.class, ended -> {
                    if (move.reason().rule().isLeaving() && ended.outcome() instanceof ChangeOutcome.Changed) {
                        hookKeeper.tell(new LifecycleHookKeeper.LeadershipTransferred());
                    }
                    return onEnded(
                            ended.outcome(), transfer.replyTo(), new History(Optional.of(changer), history.refusals()));
                })
                .build();
    }

    private ActorRef<MembershipChanger.Command> changer(History history, LocalNode self) {
        return history.changer().orElseGet(() -> {
            var changer = context.spawn(actuators.changer().apply(self), "membership-changer");
            context.watch(changer);
            return changer;
        });
    }

    private ActorRef<ChangeOutcome> replyToChange() {
        return context.messageAdapter(ChangeOutcome.class, Ended::new);
    }

    /** Returns the client URLs of the healthy voters, the leader first. */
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
            Instant at = ports.clock().toWallClock(ports.now());
            MembershipAuditRecord audit =
                    new MembershipAuditRecord(at, change.seen().self(), change.decision(), outcome);
            AUDIT.info("audit {}", audit.toJson());
            ports.reports().listener().onChangeTried(audit);
        }
    }

    private Behavior<Command> onEnded(ChangeOutcome outcome, ActorRef<ActionOutcome> replyTo, History history) {
        String detail = outcome.detail();
        if (outcome instanceof ChangeOutcome.NoRoomForLearner) {
            return reply(
                    replyTo,
                    ActionOutcome.goOn(Ending.NO_ROOM_FOR_LEARNER, "etcd refused the learner: " + detail),
                    history);
        }
        return switch (outcome.kind()) {
            case CHANGED -> {
                log.info("done: {}", detail);
                yield reply(replyTo, ActionOutcome.goOn(Ending.PROGRESS, detail), new History(history.changer(), 0));
            }
            case OVERTAKEN ->
                reply(replyTo, conflict("the members to stay unchanged").because(detail + "; checking again"), history);
            case UNCERTAIN -> {
                log.warn("cannot tell whether the change took effect: {}; checking again", detail);
                yield reply(replyTo, conflict("the result of the change"), history);
            }
            case LOCKED ->
                reply(
                        replyTo,
                        conflict("the membership lock: " + detail).because(detail + "; waiting until it has finished"),
                        history);
            case REFUSED -> {
                int refusals = history.refusals() + 1;
                yield reply(replyTo, refused(outcome, refusals), new History(history.changer(), refusals));
            }
        };
    }

    private static ActionOutcome.GoOn conflict(String awaited) {
        return ActionOutcome.goOn(Ending.CONFLICT, "waiting for " + awaited);
    }

    private ActionOutcome refused(ChangeOutcome refusal, int refusals) {
        boolean mayRetry = ports.isPeriodic() || refusals < ports.settings().refusals();
        if (refusal.permanent() || !mayRetry) {
            return ActionOutcome.failed(
                    ExitCode.ETCD_REFUSED, "etcd refused the membership change: " + refusal.detail());
        }
        log.info("etcd refused the change for now: {}; trying again", refusal.detail());
        timeLimit.tell(new OneShotTimeLimit.Doing("waiting for etcd to accept the change: " + refusal.detail()));
        return ActionOutcome.goOn(Ending.REFUSED, "etcd refused the change for now: " + refusal.detail());
    }

    private Behavior<Command> reply(ActorRef<ActionOutcome> replyTo, ActionOutcome outcome, History history) {
        replyTo.tell(outcome);
        return idle(history);
    }
}
