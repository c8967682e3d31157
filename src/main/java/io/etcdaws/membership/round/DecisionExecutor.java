package io.etcdaws.membership.round;

import io.etcdaws.membership.peersfile.OnChangeCommandRunner;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.GroupTagRules;
import io.etcdaws.membership.rules.StartWithOwnDataRules;
import io.etcdaws.membership.rules.data.CopiedDataRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.AboutPeersFile;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompareFirst;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.OnChangeCommand;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Answers one decision with one {@link ActionOutcome}. It puts the peers file in place and lets etcd start. It forwards a decision about the
 * members, the tag or a hook to the actor that is in charge, which then replies.
 */
final class DecisionExecutor extends AbstractBehavior<DecisionExecutor.Command> {
    private static final Logger log = LoggerFactory.getLogger(DecisionExecutor.class);

    sealed interface Command {}

    /** Announces an observation before each decision, for the work that needs no decision. */
    record Observed(Observation seen) implements Command {}

    /**
     * Carries out the decision of a round. The next request may follow after the reply. {@code clock} gives the age of the observation, including the
     * time for which the machine was suspended.
     */
    record Execute(
            Decision decision,
            Observation seen,
            Map<HostAddress, EtcdEndpoint> probed,
            Supplier<MonotonicTime> clock,
            ActorRef<ActionOutcome> replyTo)
            implements Command {}

    /** Carries out a decision about the peers file. Such a decision may have needed no whole round. */
    record PlaceFile(
            AboutPeersFile decision, StartFacts facts, Supplier<MonotonicTime> clock, ActorRef<ActionOutcome> replyTo)
            implements Command {
        boolean settled() {
            return facts.seen().filter(Observation::isSettled).isPresent();
        }
    }

    /** Asks for a reply as soon as the command in {@code peers-file.on-change} no longer runs. No request follows. */
    record Drain(ActorRef<Drained> replyTo) implements Command {}

    record Drained() {}

    private record Tagged(Execute request, ActionOutcome outcome) implements Command {}

    private record Prepared(Execute request, ActionOutcome outcome) implements Command {}

    private record Marked(Execute request, ActionOutcome outcome) implements Command {}

    private record Written(PlaceFile task, PeersFileWriter.Result result) implements Command {}

    private record CommandRan(Written cause, OnChangeCommand.Result result) implements Command {}

    private final RunProgress progress;
    private final ReconcilerPorts ports;
    private final LocalDataActions data;
    private final PauseConfirmer pauses;
    private final StalledMemberWaker stalledMembers;
    private final DataVolumeKeeper volumes;
    private final ActorRef<PeersFileWriter.Command> writer;
    private final Optional<ActorRef<OnChangeCommandRunner.Command>> changeCommand;
    private final ActorRef<PromotionDataChecker.Command> promotionChecker;
    private final ActorRef<MemberDecisionExecutor.Command> members;
    private final ActorRef<GroupTagger.Command> tagger;
    private final ActorRef<LifecycleHookKeeper.Command> hookKeeper;

    /** Counts the runs of {@code peers-file.on-change} that have not ended. In periodic mode, they continue beside later decisions. */
    private int runningCommands;

    /** Completes when the notes about the last decision are on the disk. A refusal waits for them, because a refusal ends one-shot mode. */
    private CompletionStage<Void> noted = CompletableFuture.completedFuture(null);

    /** One-shot mode tries only once to tag the group with a cluster that serves, because no start depends on that. */
    private boolean triedToTag;

    private Optional<Drain> drain = Optional.empty();

    private DecisionExecutor(
            ActorContext<Command> context,
            ReconcilerPorts ports,
            Actuators actuators,
            ActorRef<LifecycleHookKeeper.Command> hookKeeper,
            RunProgress progress,
            ActorRef<GroupTagger.Answer> tagAnswers,
            ActorRef<PromotionCheckResult> checks) {
        super(context);
        this.progress = progress;
        this.ports = ports;
        this.data = new LocalDataActions(ports);
        this.pauses = new PauseConfirmer(ports, actuators.group());
        this.stalledMembers = new StalledMemberWaker(ports, actuators.appendToLog());
        this.volumes = new DataVolumeKeeper(ports, actuators.volumes());
        this.hookKeeper = hookKeeper;
        this.writer = context.spawn(actuators.writer(), "peers-file-writer", actuators.writerDispatcher());
        this.changeCommand = actuators.changeCommand().map(runner -> context.spawn(runner, "change-command-runner"));
        this.promotionChecker =
                context.spawn(PromotionDataChecker.create(ports, actuators, checks), "promotion-checker");
        this.members = context.spawn(MemberDecisionExecutor.create(ports, actuators, writer), "member-executor");
        this.tagger = context.spawn(GroupTagger.create(ports, actuators.group(), tagAnswers), "group-tagger");
        context.getChildren().forEach(context::watch);
    }

    static Behavior<Command> create(
            ReconcilerPorts ports,
            Actuators actuators,
            ActorRef<LifecycleHookKeeper.Command> hookKeeper,
            RunProgress progress,
            ActorRef<GroupTagger.Answer> tagAnswers,
            ActorRef<PromotionCheckResult> checks) {
        return Behaviors.setup(
                context -> new DecisionExecutor(context, ports, actuators, hookKeeper, progress, tagAnswers, checks));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observed.class, this::onObserved)
                .onMessage(Execute.class, this::onExecute)
                .onMessage(Tagged.class, this::onTagged)
                .onMessage(Prepared.class, this::onPrepared)
                .onMessage(Marked.class, this::onMarked)
                .onMessage(PlaceFile.class, this::onPlaceFile)
                .onMessage(Written.class, this::onWritten)
                .onMessage(CommandRan.class, this::onCommandRan)
                .onMessage(Drain.class, this::onDrain)
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    private Behavior<Command> onPlaceFile(PlaceFile task) {
        noted = data.updateNotes(task.facts(), task.decision());
        return placeFile(task);
    }

    private Behavior<Command> onObserved(Observed observed) {
        promotionChecker.tell(new PromotionDataChecker.Observed(observed.seen()));
        pauses.observed(observed.seen());
        stalledMembers.observed(observed.seen());

        return this;
    }

    // These methods write what must precede a decision: the notes, the list of founders, the tag, and the mark.

    private Behavior<Command> onExecute(Execute request) {
        noted = data.updateNotes(StartFacts.of(request.seen()), request.decision());
        volumes.decided(request.decision(), request.seen());
        Optional<GroupTagger.FirstStart> start = firstStartBy(request);
        if (start.isEmpty()) {
            return tagFirst(request);
        }
        progress.doing("tagging the group");
        var replyTo = getContext().messageAdapter(ActionOutcome.class, it -> new Prepared(request, it));
        tagger.tell(new GroupTagger.Prepare(start.get(), replyTo));
        return this;
    }

    private Optional<GroupTagger.FirstStart> firstStartBy(Execute request) {
        return tagRules(request)
                .markBefore(request.decision())
                .map(mark -> new GroupTagger.FirstStart(mark, request.decision(), request.seen()));
    }

    private Behavior<Command> onPrepared(Prepared prepared) {
        return isWritten(prepared.outcome())
                ? tagFirst(prepared.request())
                : reply(prepared.request().replyTo(), prepared.outcome());
    }

    private Behavior<Command> tagFirst(Execute request) {
        Optional<WriteTag> tag = tagRules(request)
                .tagBefore(request.decision())
                .filter(it -> it.tag().forming() || !triedToTag);
        if (tag.isEmpty()) {
            return markFirst(request);
        }
        triedToTag |= !tag.get().tag().forming();
        tag(tag.get(), request.seen(), getContext().messageAdapter(ActionOutcome.class, it -> new Tagged(request, it)));
        return this;
    }

    private Behavior<Command> onTagged(Tagged tagged) {
        Execute request = tagged.request();
        return isWritten(tagged.outcome()) || !GroupTagRules.founds(request.decision())
                ? markFirst(request)
                : reply(request.replyTo(), tagged.outcome());
    }

    /** The mark comes last, because a node that has one counts as having voted. A refused announcement must leave none. */
    private Behavior<Command> markFirst(Execute request) {
        Optional<GroupTagger.FirstStart> start = firstStartBy(request);
        if (start.isEmpty()) {
            return route(request);
        }
        progress.doing("tagging the group");
        var replyTo = getContext().messageAdapter(ActionOutcome.class, it -> new Marked(request, it));
        tagger.tell(new GroupTagger.Mark(start.get(), replyTo));
        return this;
    }

    private Behavior<Command> onMarked(Marked marked) {
        return isWritten(marked.outcome())
                ? route(marked.request())
                : reply(marked.request().replyTo(), marked.outcome());
    }

    private static boolean isWritten(ActionOutcome outcome) {
        return outcome instanceof ActionOutcome.GoOn it && it.ending() == Ending.GROUP_CALLED;
    }

    private GroupTagRules tagRules(Execute request) {
        return new GroupTagRules(request.seen(), ports.policy());
    }

    /** Carries out a decision, or passes it to the actor that is in charge. */
    private Behavior<Command> route(Execute request) {
        Observation seen = request.seen();
        ActorRef<ActionOutcome> replyTo = request.replyTo();
        switch (request.decision()) {
            case AboutPeersFile decision ->
                placeFile(new PlaceFile(decision, StartFacts.of(seen), request.clock(), replyTo));
            case ChangeMembership change -> {
                progress.doing(
                        "asking etcd to " + change.change() + " (it may still take effect; run again to continue)");
                members.tell(new MemberDecisionExecutor.Change(change, seen, request.probed(), replyTo));
            }
            case TransferLeadership move -> {
                progress.doing("transferring the leadership to " + move.to());
                members.tell(new MemberDecisionExecutor.Transfer(move, seen, request.probed(), replyTo));
            }
            case WriteTag write -> tag(write, seen, replyTo);
            case CompleteLifecycle(var transition, var _) -> {
                progress.doing("completing the lifecycle action");
                volumes.afterCalls(() -> hookKeeper.tell(new LifecycleHookKeeper.Complete(transition, seen, replyTo)));
            }
            case HoldLifecycle hold -> {
                progress.doing("extending the lifecycle action");
                hookKeeper.tell(new LifecycleHookKeeper.Hold(hold, seen, replyTo));
            }
            case SetAside _ -> {
                progress.doing("setting the old data on this node aside");
                replyLater(replyTo, data.setAside());
            }
            case StopEtcd _ -> {
                progress.doing("stopping the etcd on this node");
                replyLater(replyTo, data.stopEtcd());
            }
            case CompareFirst(var vote, var possible) -> {
                if (possible) {
                    promotionChecker.tell(new PromotionDataChecker.Compare(seen, vote.basis()));
                }
                replyTo.tell(ActionOutcome.waitFor(CompareFirst.WAITING_FOR));
            }
            case WaitForOtherNode(var change, var node, var _) ->
                replyTo.tell(ActionOutcome.waitFor(node + " to " + change));
            case Wait wait -> replyTo.tell(ActionOutcome.waitFor(wait.waitingFor()));
        }
        return this;
    }

    private void tag(WriteTag write, Observation seen, ActorRef<ActionOutcome> replyTo) {
        progress.doing("tagging the group");
        tagger.tell(new GroupTagger.Tag(write, seen, replyTo));
    }

    // These methods put the peers file in place, and let etcd start.

    private Behavior<Command> placeFile(PlaceFile task) {
        return switch (task.decision()) {
            case WritePeersFile(var content, var _) -> {
                warnOfOtherPeerUrl(task, content);
                yield isTooLateToForm(task) ? observeAgain(task) : writeFile(task, content);
            }
            case KeepPeersFile _ -> keepFile(task);
            case Converged(var content, var _) -> writeFile(task, content);
            case Refuse refuse -> {
                ActionOutcome refused = new ActionOutcome.Last(RunResult.refused(refuse));
                yield replyLater(task.replyTo(), noted.handle((_, _) -> refused));
            }
        };
    }

    private Behavior<Command> keepFile(PlaceFile task) {
        boolean differs = task.facts()
                .earlier()
                .peersFile()
                .filter(stored -> warnOfOtherPeerUrl(task, stored))
                .isPresent();
        return onFileInPlace(
                task, differs ? "the peers file keeps its peer URL" : "the peers file does not need to change");
    }

    private Behavior<Command> writeFile(PlaceFile task, InitialCluster content) {
        progress.doing("writing the peers file");
        var replyTo = getContext().messageAdapter(PeersFileWriter.Result.class, result -> new Written(task, result));
        writer.tell(new PeersFileWriter.Write(content, replyTo));
        return this;
    }

    private Behavior<Command> onWritten(Written written) {
        PlaceFile task = written.task();
        PeersFileWriter.Result result = written.result();
        if (result.status() == PeersFileWriter.Status.FAILED) {
            return reply(task.replyTo(), ActionOutcome.failed(ExitCode.PEERS_FILE, result.message()));
        }
        if (result.status() == PeersFileWriter.Status.UNCHANGED || changeCommand.isEmpty()) {
            return onFileInPlace(task, result.message());
        }
        log.info("{}; running peers-file.on-change", result.message());
        progress.doing("running peers-file.on-change");
        runningCommands++;
        var replyTo = getContext().messageAdapter(OnChangeCommand.Result.class, ran -> new CommandRan(written, ran));
        changeCommand.get().tell(new OnChangeCommandRunner.Execute(replyTo));
        // One-shot mode waits for the command. In periodic mode, the command runs beside the rounds.
        return ports.isPeriodic() ? onFileInPlace(task, result.message()) : this;
    }

    private Behavior<Command> onCommandRan(CommandRan ran) {
        runningCommands--;
        OnChangeCommand.Result result = ran.result();
        log.atLevel(result.succeeded() ? Level.INFO : Level.ERROR).log("peers-file.on-change {}", result.description());
        if (!ports.isPeriodic()) {
            return onFileInPlace(ran.cause().task(), ran.cause().result().message());
        }
        return drain.map(this::onDrain).orElse(this);
    }

    private Behavior<Command> onFileInPlace(PlaceFile task, String result) {
        if (ports.isPeriodic()) {
            return reply(task.replyTo(), settle(task, result));
        }
        return isTooLateToForm(task)
                ? observeAgain(task)
                : replyLater(
                        task.replyTo(),
                        data.allowStart(task.facts(), result)
                                .thenCombine(stalledMembers.finished(), (outcome, _) -> outcome));
    }

    private ActionOutcome settle(PlaceFile task, String result) {
        if (!task.settled()) {
            log.info(
                    "{}; checking the cluster every {} from now on",
                    result,
                    ObservationText.duration(ports.settings().interval()));
        }
        if (task.facts().seen().filter(CopiedDataRules::isInUse).isPresent()) {
            data.acceptLater(task.facts());
        }
        boolean nothingLeft =
                task.decision() instanceof Converged || ports.policy().role() == DecisionPolicy.Role.PROXY;
        return ActionOutcome.goOn(nothingLeft ? Ending.CONVERGED : Ending.SETTLING, result);
    }

    private boolean isTooLateToForm(PlaceFile task) {
        return task.decision() instanceof WritePeersFile write
                && write.content().state() == InitialCluster.State.NEW
                && task.facts()
                        .seen()
                        .filter(seen -> seen.isTooOldToForm(task.clock().get()))
                        .isPresent();
    }

    private Behavior<Command> observeAgain(PlaceFile task) {
        String why = "checking again, because this machine was paused";
        return reply(
                task.replyTo(), ActionOutcome.goOn(Ending.START_PENDING, why).because(why));
    }

    /** Warns if the peers file has another peer URL than the settings give, and returns whether it has. Periodic mode only warns at its start. */
    private boolean warnOfOtherPeerUrl(PlaceFile task, InitialCluster file) {
        Optional<String> warning = StartWithOwnDataRules.describeOtherPeerUrl(file, ports.policy());
        if (warning.isPresent() && !task.settled()) {
            log.warn(warning.get());
        }
        return warning.isPresent();
    }

    private Behavior<Command> onDrain(Drain request) {
        drain = Optional.of(request);
        if (!isCommandRunning()) {
            request.replyTo().tell(new Drained());
        }
        return this;
    }

    private boolean isCommandRunning() {
        return runningCommands > 0;
    }

    private Behavior<Command> reply(ActorRef<ActionOutcome> replyTo, ActionOutcome outcome) {
        replyTo.tell(outcome);
        return this;
    }

    private Behavior<Command> replyLater(ActorRef<ActionOutcome> replyTo, CompletionStage<ActionOutcome> action) {
        action.thenAccept(replyTo::tell);
        return this;
    }
}
