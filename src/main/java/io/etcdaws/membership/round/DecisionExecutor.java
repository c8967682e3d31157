package io.etcdaws.membership.round;

import io.etcdaws.membership.peersfile.OnChangeCommandRunner;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.StartWithOwnDataRules;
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
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.OnChangeCommand;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.BehaviorBuilder;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Answers one decision with one {@link ActionOutcome}. It puts the peers file in place and lets etcd start. It forwards a decision about the
 * members, the tag or a hook to the actor that is in charge, which then replies.
 */
final class DecisionExecutor {
    private static final Logger log = LoggerFactory.getLogger(DecisionExecutor.class);

    sealed interface Command {}

    /** Announces an observation before each decision, for the work that needs no decision. */
    record Observed(Observation seen) implements Command {}

    /**
     * Carries out the decision of a round. The next request may follow after the reply.
     *
     * @param clock gives the age of the observation, including the time for which the machine was suspended
     */
    record Execute(
            Decision decision,
            Observation seen,
            Map<HostAddress, EtcdEndpoint> probed,
            Contents files,
            InstantSource clock,
            ActorRef<ActionOutcome> replyTo)
            implements Command {}

    record StartWithOwnData(OwnDataEvidence.Start start, ActorRef<ActionOutcome> replyTo) implements Command {}

    /** Asks for a message to the reconciler when the operator's command no longer runs. No request follows. */
    record Drain() implements Command {}

    private record Written(PeersFileWriter.Result result) implements Command {}

    private record CommandRan(OnChangeCommand.Result result) implements Command {}

    /** A decision about the peers file. A start with own data has no observation. */
    private record FileTask(
            Decision decision,
            InstanceId instance,
            Contents files,
            Optional<Observation> seen,
            InstantSource clock,
            ActorRef<ActionOutcome> replyTo) {
        boolean settled() {
            return seen.filter(it -> it.process().actions().settled()).isPresent();
        }
    }

    private final ActorContext<Command> context;
    private final ActorRef<Reconciler.Command> reconciler;
    private final ActorRef<OneShotTimeLimit.Command> timeLimit;
    private final ReconcilerPorts ports;
    private final LocalDataActions data;
    private final PauseConfirmer pauses;
    private final ActorRef<PeersFileWriter.Command> writer;
    private final Optional<ActorRef<OnChangeCommandRunner.Command>> changeCommand;
    private final ActorRef<PromotionDataChecker.Command> promotionChecker;
    private final ActorRef<MemberDecisionExecutor.Command> members;
    private final ActorRef<GroupTagger.Command> tagger;
    private final ActorRef<LifecycleHookKeeper.Command> hookKeeper;

    /** The number of runs of the operator's command that have not ended. In periodic mode, they continue in any state of this actor. */
    private int runningCommands;

    /** Completes when the note about a forced start is on the disk. A refusal waits for that, because it ends one-shot mode. */
    private CompletionStage<Void> noted = CompletableFuture.completedFuture(null);

    private DecisionExecutor(
            ActorContext<Command> context,
            ReconcilerPorts ports,
            Actuators actuators,
            ActorRef<Reconciler.Command> reconciler,
            ActorRef<LifecycleHookKeeper.Command> hookKeeper,
            ActorRef<OneShotTimeLimit.Command> timeLimit) {
        this.context = context;
        this.reconciler = reconciler;
        this.timeLimit = timeLimit;
        this.ports = ports;
        this.data = new LocalDataActions(ports);
        this.pauses = new PauseConfirmer(ports, actuators.group());
        this.hookKeeper = hookKeeper;
        this.writer = context.spawn(actuators.writer(), "peers-file-writer", actuators.writerDispatcher());
        this.changeCommand = actuators.changeCommand().map(runner -> context.spawn(runner, "change-command-runner"));
        this.promotionChecker =
                context.spawn(PromotionDataChecker.create(ports, actuators, reconciler), "promotion-checker");
        this.members = context.spawn(
                MemberDecisionExecutor.create(ports, actuators, writer, hookKeeper, timeLimit), "member-executor");
        this.tagger =
                context.spawn(GroupTagger.create(ports, actuators.group(), reconciler, timeLimit), "group-tagger");
        context.getChildren().forEach(context::watch);
    }

    static Behavior<Command> create(
            ReconcilerPorts ports,
            Actuators actuators,
            ActorRef<Reconciler.Command> reconciler,
            ActorRef<LifecycleHookKeeper.Command> hookKeeper,
            ActorRef<OneShotTimeLimit.Command> timeLimit) {
        return Behaviors.setup(
                context -> new DecisionExecutor(context, ports, actuators, reconciler, hookKeeper, timeLimit).idle());
    }

    private Behavior<Command> idle() {
        return besideCommands()
                .onMessage(Observed.class, this::onObserved)
                .onMessage(Execute.class, execute -> execute.decision().accept(new Route(execute)))
                .onMessage(StartWithOwnData.class, this::onStartWithOwnData)
                .onMessage(Drain.class, drain -> draining())
                .build();
    }

    private Behavior<Command> onStartWithOwnData(StartWithOwnData request) {
        OwnDataEvidence.Start start = request.start();
        Contents files = start.evidence().files();
        return placeFile(new FileTask(
                start.decision(), start.instance(), files, Optional.empty(), ports.clock(), request.replyTo()));
    }

    private Behavior<Command> onObserved(Observed observed) {
        promotionChecker.tell(new PromotionDataChecker.Observed(observed.seen()));
        pauses.observed(observed.seen());
        noted = data.updateForcedStartNote(observed.seen());
        return Behaviors.same();
    }

    // The peers file, and the start of etcd.

    private Behavior<Command> placeFile(FileTask task) {
        if (task.decision() instanceof Refuse refuse) {
            ActionOutcome refused = new ActionOutcome.Last(RunResult.refused(refuse));
            return replyLater(task.replyTo(), noted.handle((done, failure) -> refused));
        }
        if (task.decision() instanceof Converged converged) {
            return writing(task, converged.content());
        }
        if (task.decision() instanceof WritePeersFile write) {
            if (write.reason().rule() == Rule.START_WITH_OWN_DATA) {
                warnOfOtherPeerUrl(task, write.content());
            }
            return isTooLateToForm(task) ? observeAgain(task) : writing(task, write.content());
        }
        boolean differs = task.files()
                .storedCluster()
                .filter(stored -> warnOfOtherPeerUrl(task, stored))
                .isPresent();
        return onFileInPlace(
                task, differs ? "the peers file keeps its peer URL" : "the peers file does not need to change");
    }

    private Behavior<Command> writing(FileTask task, InitialCluster content) {
        timeLimit.tell(new OneShotTimeLimit.Doing("writing the peers file"));
        writer.tell(
                new PeersFileWriter.Write(content, context.messageAdapter(PeersFileWriter.Result.class, Written::new)));
        return besideCommands()
                .onMessage(Written.class, written -> onWritten(task, written.result()))
                .build();
    }

    private Behavior<Command> onWritten(FileTask task, PeersFileWriter.Result result) {
        if (result.status() == PeersFileWriter.Status.FAILED) {
            return reply(task.replyTo(), ActionOutcome.failed(ExitCode.PEERS_FILE, result.message()));
        }
        if (result.status() == PeersFileWriter.Status.UNCHANGED || changeCommand.isEmpty()) {
            return onFileInPlace(task, result.message());
        }
        log.info("{}; running peers-file.on-change", result.message());
        timeLimit.tell(new OneShotTimeLimit.Doing("running peers-file.on-change"));
        runningCommands++;
        changeCommand
                .get()
                .tell(new OnChangeCommandRunner.Execute(
                        context.messageAdapter(OnChangeCommand.Result.class, CommandRan::new)));
        // One-shot mode waits for the command. In periodic mode, it runs beside the rounds.
        return ports.isPeriodic() ? onFileInPlace(task, result.message()) : runningCommand(task, result.message());
    }

    private Behavior<Command> runningCommand(FileTask task, String written) {
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(CommandRan.class, ran -> {
                    commandEnded(ran.result());
                    return onFileInPlace(task, written);
                })
                .build();
    }

    private void commandEnded(OnChangeCommand.Result result) {
        runningCommands--;
        log.atLevel(result.succeeded() ? Level.INFO : Level.ERROR).log("peers-file.on-change {}", result.description());
    }

    private Behavior<Command> onFileInPlace(FileTask task, String result) {
        if (ports.isPeriodic()) {
            return reply(task.replyTo(), settle(task, result));
        }
        return isTooLateToForm(task)
                ? observeAgain(task)
                : replyLater(
                        task.replyTo(),
                        data.allowStart(task.instance(), task.files().nextStart(), result));
    }

    private ActionOutcome settle(FileTask task, String result) {
        if (!task.settled()) {
            log.info(
                    "{}; checking the cluster every {} from now on",
                    result,
                    ObservationText.duration(ports.settings().interval()));
        }
        if (task.seen().filter(StartWithOwnDataRules::isInUse).isPresent()) {
            data.claim(task.instance());
        }
        boolean nothingLeft =
                task.decision() instanceof Converged || ports.policy().role() == DecisionPolicy.Role.PROXY;
        return ActionOutcome.goOn(nothingLeft ? Ending.CONVERGED : Ending.SETTLING, result);
    }

    private boolean isTooLateToForm(FileTask task) {
        return task.decision() instanceof WritePeersFile write
                && write.content().state() == InitialCluster.State.NEW
                && task.seen()
                        .filter(seen -> seen.isTooOldToForm(task.clock().instant()))
                        .isPresent();
    }

    private Behavior<Command> observeAgain(FileTask task) {
        String why = "checking again, because this machine was paused";
        return reply(
                task.replyTo(), ActionOutcome.goOn(Ending.START_PENDING, why).because(why));
    }

    /** Warns if the peers file has another peer URL than the settings give, and returns whether it has. Periodic mode only warns at its start. */
    private boolean warnOfOtherPeerUrl(FileTask task, InitialCluster file) {
        Optional<String> warning = StartWithOwnDataRules.describeOtherPeerUrl(file, ports.policy());
        if (warning.isPresent() && !task.settled()) {
            log.warn(warning.get());
        }
        return warning.isPresent();
    }

    // The end of the run.

    private Behavior<Command> draining() {
        if (!isCommandRunning()) {
            reconciler.tell(new Reconciler.Drained());
        }
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(CommandRan.class, ran -> {
                    commandEnded(ran.result());
                    return draining();
                })
                .build();
    }

    private boolean isCommandRunning() {
        return runningCommands > 0;
    }

    // What all states have in common.

    private Behavior<Command> reply(ActorRef<ActionOutcome> replyTo, ActionOutcome outcome) {
        replyTo.tell(outcome);
        return idle();
    }

    private Behavior<Command> replyLater(ActorRef<ActionOutcome> replyTo, CompletionStage<ActionOutcome> action) {
        action.thenAccept(replyTo::tell);
        return idle();
    }

    private BehaviorBuilder<Command> besideCommands() {
        return ReconcilerSupervisor.escalating(Command.class).onMessage(CommandRan.class, ran -> {
            commandEnded(ran.result());
            return Behaviors.same();
        });
    }

    /** Carries out each kind of decision, or forwards it to the actor that is in charge. */
    private final class Route implements Decision.Visitor<Behavior<Command>> {
        private final Execute request;

        Route(Execute request) {
            this.request = request;
        }

        @Override
        public Behavior<Command> on(WritePeersFile write) {
            return here();
        }

        @Override
        public Behavior<Command> on(Converged converged) {
            return here();
        }

        @Override
        public Behavior<Command> on(KeepPeersFile keep) {
            return here();
        }

        @Override
        public Behavior<Command> on(Refuse refuse) {
            return here();
        }

        @Override
        public Behavior<Command> on(SetAside aside) {
            timeLimit.tell(new OneShotTimeLimit.Doing("setting the old data on this node aside"));
            return replyLater(request.replyTo(), data.setAside());
        }

        @Override
        public Behavior<Command> on(StopEtcd stop) {
            timeLimit.tell(new OneShotTimeLimit.Doing("stopping the etcd on this node"));
            return replyLater(request.replyTo(), data.stopEtcd());
        }

        @Override
        public Behavior<Command> on(ChangeMembership change) {
            return forward(
                    members,
                    new MemberDecisionExecutor.Change(change, request.seen(), request.probed(), request.replyTo()));
        }

        @Override
        public Behavior<Command> on(Decision.CompareFirst compare) {
            if (compare.possible()) {
                promotionChecker.tell(new PromotionDataChecker.Compare(
                        request.seen(), compare.vote().basis()));
            }
            return reply(request.replyTo(), ActionOutcome.waitFor(Decision.CompareFirst.WAITING_FOR));
        }

        @Override
        public Behavior<Command> on(TransferLeadership move) {
            return forward(
                    members,
                    new MemberDecisionExecutor.Transfer(move, request.seen(), request.probed(), request.replyTo()));
        }

        @Override
        public Behavior<Command> on(WriteTag write) {
            return forward(tagger, new GroupTagger.Tag(write, request.seen(), request.replyTo()));
        }

        @Override
        public Behavior<Command> on(CompleteLifecycle complete) {
            return forward(
                    hookKeeper,
                    new LifecycleHookKeeper.Complete(complete.transition(), request.seen(), request.replyTo()));
        }

        @Override
        public Behavior<Command> on(HoldLifecycle hold) {
            return forward(hookKeeper, new LifecycleHookKeeper.Hold(hold, request.seen(), request.replyTo()));
        }

        @Override
        public Behavior<Command> on(WaitForOtherNode left) {
            return reply(request.replyTo(), ActionOutcome.waitFor(left.to() + " to " + left.change()));
        }

        @Override
        public Behavior<Command> on(Wait wait) {
            return reply(request.replyTo(), ActionOutcome.waitFor(wait.waitingFor()));
        }

        private Behavior<Command> here() {
            Observation seen = request.seen();
            return placeFile(new FileTask(
                    request.decision(),
                    seen.self().id(),
                    request.files(),
                    Optional.of(seen),
                    request.clock(),
                    request.replyTo()));
        }

        private <T> Behavior<Command> forward(ActorRef<T> actor, T message) {
            actor.tell(message);
            return Behaviors.same();
        }
    }
}
