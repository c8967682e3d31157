package io.etcdaws.membership.round;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.membership.peersfile.ChangeCommandRunner;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.report.Audit;
import io.etcdaws.membership.round.ActionEnded.ChangeCommandRan;
import io.etcdaws.membership.round.ActionEnded.DataSetAside;
import io.etcdaws.membership.round.ActionEnded.EtcdStopped;
import io.etcdaws.membership.round.ActionEnded.GroupTagged;
import io.etcdaws.membership.round.ActionEnded.HookCompleted;
import io.etcdaws.membership.round.ActionEnded.HookExtended;
import io.etcdaws.membership.round.ActionEnded.LeadershipTransferEnded;
import io.etcdaws.membership.round.ActionEnded.MembershipChangeEnded;
import io.etcdaws.membership.round.ActionEnded.PeersFileChecked;
import io.etcdaws.membership.round.ActionEnded.PeersFileWritten;
import io.etcdaws.membership.round.ActionEnded.RebuildRecorded;
import io.etcdaws.membership.round.ActionEnded.StartAllowed;
import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.round.Reconciler.Services;
import io.etcdaws.membership.rules.OwnData;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Visitor;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Continuity.TagRefusal;
import io.etcdaws.model.Describe;
import io.etcdaws.model.Observation;
import io.etcdaws.model.Policy.Role;
import io.etcdaws.model.aws.Node;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.Endpoint;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsFailure;
import io.etcdaws.platform.config.ChangeCommand;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out a decision, and ends the round according to the outcome. */
final class Enactor implements Visitor<Behavior<Command>> {
    private static final Logger log = LoggerFactory.getLogger(Enactor.class);
    private static final Logger AUDIT = LoggerFactory.getLogger("io.etcdaws.audit");

    /** How often in a row a passing error may keep the group from being tagged before it counts as a refusal. */
    private static final int TAG_ATTEMPTS = 4;

    private final Run run;
    private final Services services;
    private final Rounds rounds;
    private final Pacing pacing;
    private final LifecycleHooks hooks;
    private final VoteChecks voteChecks;
    private final Receive<Command> outcomes;
    private Optional<ActorRef<MembershipChanger.Command>> changer = Optional.empty();
    private Map<Address, Endpoint> probed = Map.of();
    private int refusals;
    private int tagFailures;

    Enactor(Run run, Rounds rounds, Pacing pacing, LifecycleHooks hooks, VoteChecks voteChecks) {
        this.run = run;
        this.services = run.services();
        this.rounds = rounds;
        this.pacing = pacing;
        this.hooks = hooks;
        this.voteChecks = voteChecks;
        this.outcomes = receiveOutcomes();
    }

    private Receive<Command> receiveOutcomes() {
        return ReceiveBuilder.<Command>create()
                .onMessage(PeersFileWritten.class, this::onPeersFileWritten)
                .onMessage(ChangeCommandRan.class, this::onChangeCommandRan)
                .onMessage(StartAllowed.class, allowed -> rounds.endRun(allowed.result()))
                .onMessage(DataSetAside.class, this::onDataSetAside)
                .onMessage(EtcdStopped.class, this::onEtcdStopped)
                .onMessage(PeersFileChecked.class, this::onPeersFileChecked)
                .onMessage(RebuildRecorded.class, this::onRebuildRecorded)
                .onMessage(MembershipChangeEnded.class, this::onMembershipChangeEnded)
                .onMessage(LeadershipTransferEnded.class, this::onLeadershipTransferEnded)
                .onMessage(GroupTagged.class, this::onGroupTagged)
                .onMessage(HookExtended.class, hooks::onExtended)
                .onMessage(HookCompleted.class, hooks::onCompleted)
                .build();
    }

    Behavior<Command> onActionEnded(ActionEnded ended) throws Exception {
        rounds.actionEnded();
        return outcomes.receiveMessage(ended);
    }

    void startChanger(Node self) {
        changer = Optional.of(run.spawn(services.changer().apply(self), "membership-changer"));
    }

    Behavior<Command> carryOut(Decision decided, Map<Address, Endpoint> probedPeers) {
        probed = probedPeers;
        return decided.accept(this);
    }

    private Observation seen() {
        return rounds.observation().orElseThrow();
    }

    // The peers file.

    @Override
    public Behavior<Command> on(WritePeersFile write) {
        if (write.reason().rule() == Rule.START_WITH_OWN_DATA) {
            warnOfOtherPeerUrl(write.content());
        }
        return isTooLateToForm() ? observeAgain() : write(write.content());
    }

    @Override
    public Behavior<Command> on(Converged converged) {
        return write(converged.content());
    }

    @Override
    public Behavior<Command> on(KeepPeersFile keep) {
        Optional<InitialCluster> stored = run.situation().files.flatMap(LocalFiles.Contents::storedCluster);
        boolean differs = stored.isPresent() && warnOfOtherPeerUrl(stored.get());
        return onFileInPlace(differs ? "the peers file keeps its peer URL" : "the peers file does not need to change");
    }

    /** Returns whether the file has another peer URL than the settings give. Periodic mode only warns at its start. */
    private boolean warnOfOtherPeerUrl(InitialCluster file) {
        Optional<String> warning = OwnData.describeOtherPeerUrl(file, run.policy());
        warning.filter(text -> !run.situation().settled).ifPresent(log::warn);
        return warning.isPresent();
    }

    private boolean isTooLateToForm() {
        return rounds.decision().orElse(null) instanceof WritePeersFile write
                && write.content().state() == State.NEW
                && seen().isTooOldToForm(run.now());
    }

    private Behavior<Command> observeAgain() {
        return rounds.continueAfter(pacing.afterConflict(false), "checking again, because this machine was paused");
    }

    private Behavior<Command> write(InitialCluster content) {
        rounds.setActivity("writing the peers file");
        var replyTo = rounds.replyToAction(PeersFileWriter.Result.class, PeersFileWritten::new);
        services.writer().tell(new PeersFileWriter.Write(content, replyTo));
        return Behaviors.same();
    }

    private Behavior<Command> onPeersFileWritten(PeersFileWritten written) {
        PeersFileWriter.Result result = written.result();
        return switch (result.status()) {
            case WRITTEN -> runChangeCommand(result.message());
            case UNCHANGED -> onFileInPlace(result.message());
            case FAILED -> fail(ExitCode.PEERS_FILE, result.message());
        };
    }

    /** One-shot mode waits for the operator's command. In periodic mode, it runs in parallel with the rounds. */
    private Behavior<Command> runChangeCommand(String written) {
        if (services.changeCommand().isEmpty()) {
            return onFileInPlace(written);
        }
        log.info("{}; running peers-file.on-change", written);
        rounds.setActivity("running peers-file.on-change");
        var replyTo = rounds.replyToAction(ChangeCommand.Result.class, result -> new ChangeCommandRan(written, result));
        services.changeCommand().get().tell(new ChangeCommandRunner.Execute(replyTo));
        return run.isPeriodic() ? onFileInPlace(written) : Behaviors.same();
    }

    private Behavior<Command> onChangeCommandRan(ChangeCommandRan ran) {
        run.narrator().logCommandResult(ran.result());
        if (!run.isPeriodic()) {
            return allowStart(ran.written());
        }
        return rounds.isFinishing() ? rounds.finish() : Behaviors.same();
    }

    private Behavior<Command> onFileInPlace(String result) {
        if (!run.isPeriodic()) {
            return allowStart(result);
        }
        if (!run.situation().settled) {
            String interval = Describe.duration(run.settings().interval());
            log.info("{}; checking the cluster every {} from now on", result, interval);
        }
        run.situation().settled = true;
        if (rounds.observation().filter(OwnData::isInUse).isPresent()) {
            services.blocking().execute(this::claimData);
        }
        boolean nothingLeft = rounds.decision().orElse(null) instanceof Converged
                || run.policy().role() == Role.PROXY;
        return nothingLeft ? rounds.endConverged(result) : rounds.continueAfter(pacing.settling(), result);
    }

    /** Ends a one-shot run, so that etcd can start. */
    private Behavior<Command> allowStart(String message) {
        if (isTooLateToForm()) {
            return observeAgain();
        }
        RunResult result = new RunResult(ExitCode.DONE, message);
        CompletionStage<RunResult> allowed = run.onDisk(() -> {
            claimData();
            services.files().allowStart();
            return result;
        });
        return rounds.awaitAction(allowed, ended -> new StartAllowed(result));
    }

    private void claimData() {
        run.situation().instance.ifPresent(services.files()::claim);
    }

    // Data that is no longer needed.

    @Override
    public Behavior<Command> on(SetAside aside) {
        rounds.setActivity("setting the old data on this node aside");
        return rounds.awaitAction(run.onDisk(services.files()::setAside), DataSetAside::new);
    }

    private Behavior<Command> onDataSetAside(DataSetAside aside) {
        return aside.path()
                .fold(
                        where -> {
                            log.warn(
                                    "moved the old data of this node to {}; delete it when you no longer need it",
                                    where);
                            return rounds.continueAfter(Duration.ZERO, "old data set aside");
                        },
                        why -> fail(
                                ExitCode.PEERS_FILE,
                                "cannot set the old data on this node aside: " + why.getMessage()));
    }

    @Override
    public Behavior<Command> on(StopEtcd stop) {
        rounds.setActivity("stopping the etcd on this node");
        CompletionStage<Boolean> stopped = run.onDisk(() -> {
            // Shortly after a start, the next one asks the peers first, and learns what is wrong with the data.
            services.files().allowStart();
            return services.files().endEtcd();
        });
        return rounds.awaitAction(stopped, EtcdStopped::new);
    }

    private Behavior<Command> onEtcdStopped(EtcdStopped etcd) {
        String byHand = "; run: systemctl restart etcd";
        return etcd.stopped()
                .fold(
                        stopped -> {
                            if (!stopped) {
                                return fail(
                                        ExitCode.REFUSED, "cannot find the process of the etcd on this node" + byHand);
                            }
                            log.warn("stopped the etcd on this node; its next start decides about its data");
                            return rounds.continueAfter(pacing.afterConflict(false), "etcd stopped");
                        },
                        why -> fail(
                                ExitCode.REFUSED, "cannot stop the etcd on this node: " + why.getMessage() + byHand));
    }

    // Members.

    /**
     * First checks the file: a member that was added and cannot start would count against the quorum and block other
     * nodes. A node that leaves needs no file.
     */
    @Override
    public Behavior<Command> on(ChangeMembership change) {
        if (voteChecks.delays(change, seen())) {
            return rounds.waitFor("a comparison of the members' data");
        }
        rounds.setActivity("asking etcd to " + change.change() + " (it may still take effect; run again to continue)");
        if (change.reason().rule().isLeaving()) {
            return apply(change);
        }
        var replyTo =
                rounds.replyToAction(PeersFileWriter.Result.class, result -> new PeersFileChecked(change, result));
        services.writer().tell(new PeersFileWriter.CheckWritable(replyTo));
        return Behaviors.same();
    }

    private Behavior<Command> onPeersFileChecked(PeersFileChecked checked) {
        return switch (checked.result().status()) {
            case WRITTEN, UNCHANGED ->
                checked.change().reason().rule() == Rule.REBUILD_MEMBER
                        ? recordRebuild(checked.change())
                        : apply(checked.change());
            case FAILED -> fail(ExitCode.PEERS_FILE, checked.result().message());
        };
    }

    /** Comes before the removal, so that no crash can hide a rebuild from the limit. */
    private Behavior<Command> recordRebuild(ChangeMembership removal) {
        CompletionStage<ChangeMembership> recorded = run.onDisk(() -> {
            services.files().recordRebuild(removal.change().changedMember().orElseThrow());
            return removal;
        });
        return rounds.awaitAction(recorded, RebuildRecorded::new);
    }

    private Behavior<Command> onRebuildRecorded(RebuildRecorded recorded) {
        return recorded.removal()
                .fold(
                        this::apply,
                        why -> fail(ExitCode.PEERS_FILE, "cannot record the rebuild beside the peers file: " + why));
    }

    private Behavior<Command> apply(ChangeMembership change) {
        var replyTo = rounds.replyToAction(ChangeOutcome.class, outcome -> new MembershipChangeEnded(change, outcome));
        List<Endpoint> via = healthyVoters(change.basis());
        changer.orElseThrow().tell(new MembershipChanger.Apply(change.change(), change.basis(), via, replyTo));
        return Behaviors.same();
    }

    private Behavior<Command> onMembershipChangeEnded(MembershipChangeEnded ended) {
        ChangeOutcome outcome = ended.outcome();
        if (wasTried(outcome)) {
            Audit audit = new Audit(services.clock().toWallClock(run.now()), seen().self(), ended.change(), outcome);
            AUDIT.info("audit {}", audit.toJson());
            services.listener().onChangeTried(audit);
        }
        return onOutcome(outcome);
    }

    private static boolean wasTried(ChangeOutcome outcome) {
        return switch (outcome.kind()) {
            case CHANGED, REFUSED, UNCERTAIN -> true;
            case LOCKED, OVERTAKEN -> false;
        };
    }

    @Override
    public Behavior<Command> on(TransferLeadership move) {
        rounds.setActivity("transferring the leadership to " + move.to());
        var replyTo = rounds.replyToAction(ChangeOutcome.class, LeadershipTransferEnded::new);
        // Only the leader's node decides this, and the leader is the first healthy voter.
        Endpoint leader = healthyVoters(move.basis()).get(0);
        changer.orElseThrow().tell(new MembershipChanger.TransferLeadership(move.to(), move.basis(), leader, replyTo));
        return Behaviors.same();
    }

    private Behavior<Command> onLeadershipTransferEnded(LeadershipTransferEnded ended) {
        boolean noticed = rounds.decision().orElseThrow().reason().rule().isLeaving();
        run.situation().transferred |= noticed && ended.outcome() instanceof ChangeOutcome.Changed;
        return onOutcome(ended.outcome());
    }

    /** The client URLs of the healthy voters, the leader first. */
    private List<Endpoint> healthyVoters(ClusterView view) {
        return view.voters().stream()
                .filter(view::healthy)
                .sorted(Comparator.comparing(voter -> !view.leader().equals(Optional.of(voter.id()))))
                .flatMap(voter -> seen().addressOf(voter, view.id()).stream())
                .flatMap(address -> Optional.ofNullable(probed.get(address)).stream())
                .toList();
    }

    private Behavior<Command> onOutcome(ChangeOutcome outcome) {
        return switch (outcome.kind()) {
            case CHANGED -> {
                log.info("done: {}", outcome.detail());
                refusals = 0;
                pacing.madeProgress();
                yield rounds.continueAfter(Duration.ZERO, outcome.detail());
            }
            case OVERTAKEN -> {
                run.narrator().logObstacle(outcome.detail() + "; checking again", run.now());
                yield rounds.waitBrieflyFor("the members to stay unchanged");
            }
            case UNCERTAIN -> {
                log.warn("cannot tell whether the change took effect: {}; checking again", outcome.detail());
                yield rounds.waitBrieflyFor("the result of the change");
            }
            case LOCKED -> {
                run.narrator().logObstacle(outcome.detail() + "; waiting until it has finished", run.now());
                yield rounds.waitBrieflyFor("the membership lock: " + outcome.detail());
            }
            case REFUSED -> onRefused(outcome);
        };
    }

    private Behavior<Command> onRefused(ChangeOutcome refused) {
        refusals++;
        boolean mayRetry = run.isPeriodic() || refusals < run.settings().refusals();
        if (refused.permanent() || !mayRetry) {
            return fail(ExitCode.ETCD_REFUSED, "etcd refused the membership change: " + refused.detail());
        }
        log.info("etcd refused the change for now: {}; trying again", refused.detail());
        rounds.setActivity("waiting for etcd to accept the change: " + refused.detail());
        return rounds.continueAfter(pacing.afterRefusal(), "etcd refused the change for now: " + refused.detail());
    }

    // The auto scaling group.

    @Override
    public Behavior<Command> on(WriteTag write) {
        rounds.setActivity("tagging the group");
        String tag = write.tag().toString();
        return rounds.awaitAction(
                services.group().record(seen().self(), seen().group().name(), tag),
                done -> new GroupTagged(write, done));
    }

    private Behavior<Command> onGroupTagged(GroupTagged tagged) {
        return tagged.done().fold(this::onTagged, failure -> onNotTagged(tagged.write(), AwsFailure.unwrap(failure)));
    }

    private Behavior<Command> onTagged(String done) {
        log.info("{}", done);
        run.situation().tagRefusal = Optional.empty();
        tagFailures = 0;
        return rounds.continueAfter(pacing.afterGroupAction(run.situation().settled), done);
    }

    private Behavior<Command> onNotTagged(WriteTag write, AwsFailure why) {
        // A group may stay in use until a launch is completed, and that rule comes after the tag's. So does the start
        // of etcd.
        boolean blocksOtherRules = write.reason().rule() == Rule.TAG_GROUP && ++tagFailures >= TAG_ATTEMPTS;
        if (why.retryable() && run.isPeriodic() && !blocksOtherRules) {
            return rounds.fail(RunResult.of(why));
        }
        if (why.retryable() && !run.isPeriodic() && !blocksOtherRules) {
            run.narrator().logObstacle(why.getMessage() + "; trying again", run.now());
            rounds.setActivity("waiting for AWS to accept the tag: " + why.getMessage());
            return rounds.continueAfter(pacing.afterRefusal(), why.getMessage());
        }
        if (run.situation().tagRefusal.isEmpty()) {
            String interval = Describe.duration(TagRefusal.UNTIL_NEXT_TRY);
            log.warn("cannot tag the group with its cluster; trying again every {}: {}", interval, why.getMessage());
        }
        run.situation().tagRefusal = Optional.of(new TagRefusal(why.getMessage(), run.now()));
        return rounds.continueAfter(pacing.afterGroupAction(run.situation().settled), "the group could not be tagged");
    }

    @Override
    public Behavior<Command> on(CompleteLifecycle complete) {
        return hooks.complete(complete.transition(), seen());
    }

    @Override
    public Behavior<Command> on(HoldLifecycle hold) {
        return hooks.hold(hold, seen());
    }

    // Nothing to do.

    @Override
    public Behavior<Command> on(WaitForOtherNode left) {
        return rounds.waitFor(left.to() + " to " + left.change());
    }

    @Override
    public Behavior<Command> on(Wait wait) {
        return rounds.waitFor(wait.waitingFor());
    }

    @Override
    public Behavior<Command> on(Refuse refuse) {
        return rounds.fail(RunResult.refused(refuse));
    }

    private Behavior<Command> fail(ExitCode exitCode, String message) {
        return rounds.fail(new RunResult(exitCode, message));
    }
}
