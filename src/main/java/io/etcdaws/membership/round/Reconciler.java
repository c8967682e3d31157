package io.etcdaws.membership.round;

import io.etcdaws.membership.launch.LaunchHookExtender;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ReconcilerState.Decided;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.AwsOutageRules;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.PlanRules;
import io.etcdaws.membership.rules.StartGate;
import io.etcdaws.membership.rules.comparison.PromotionComparisonRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.AboutPeersFile;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.LastSnapshotState.Attempt;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Runs rounds. The methods follow the steps of a round: observe, decide, act, and pause.
 * Only one step is under way at a time.
 *
 * <p>One-shot mode ends with the first final decision, or at its time limit. Periodic mode runs until it is told to finish.
 */
public final class Reconciler extends AbstractBehavior<Reconciler.Command> {
    public sealed interface Command {}

    /** Asks the run to stop as soon as no action is under way and the command in {@code peers-file.on-change} has ended. */
    public record Finish() implements Command {}

    /** Asks for the next round without a pause. */
    public record DecideSoon() implements Command {}

    private record StartObserved(StartObserver.Reply reply) implements Command {}

    private record Observed(RoundObserver.Reply reply) implements Command {}

    private record LockedOut(LocalNode self) implements Command {}

    private record Acted(ActionOutcome outcome) implements Command {}

    private record RoundDue() implements Command {}

    /** A child has reported a fact that the next decision needs. That can happen during any step. */
    private record Learned(UnaryOperator<ReconcilerState> update) implements Command {}

    private record TimedOut() implements Command {}

    private record Drained() implements Command {}

    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final CompletableFuture<RunResult> result;
    private final RoundLogger logger;
    private final RoundReporter reporter;
    private final RoundPacing pacing;
    private final RunProgress progress = new RunProgress();
    private final boolean hasHashes;
    private final ActorRef<MetadataReader.Command> metadata;
    private final ActorRef<GroupScanner.Command> scanner;
    private final ActorRef<RoundObserver.Command> observer;
    private final ActorRef<LifecycleHookKeeper.Command> hookKeeper;
    private final Optional<ActorRef<LastSnapshotSaver.Command>> saver;
    private final ActorRef<LaunchHookExtender.Command> launchExtender;
    private final ActorRef<DecisionExecutor.Command> executor;

    private ReconcilerState known;
    private boolean acting;

    /** What the {@link StartObserver} has found. */
    private Optional<StartFactsDraft> beforeRounds = Optional.empty();

    private Reconciler(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ReconcilerPorts ports,
            Actuators actuators,
            Optional<ClusterId> seenEarlier,
            CompletableFuture<RunResult> result) {
        super(context);
        this.timers = timers;
        this.ports = ports;
        this.result = result;
        this.logger = new RoundLogger(ports.settings().mode());
        this.reporter = new RoundReporter(ports, logger);
        this.pacing = new RoundPacing(ports.settings(), ports.jitter(), ports.now());
        this.hasHashes = actuators.comparer().isPresent();
        this.known = ReconcilerState.atStart(seenEarlier, actuators.snapshots().isPresent());

        var notices = learnFrom(RoundObserver.Noticed.class, ReconcilerState::noticed);
        var missingHooks = learnFrom(LifecycleHookKeeper.TerminateHookMissing.class, ReconcilerState::hookMissing);
        var attempts = learnFrom(Attempt.class, ReconcilerState::snapshotEnded);
        var tagAnswers = learnFrom(GroupTagger.Answer.class, ReconcilerState::tagAnswered);
        var checks = learnFrom(PromotionCheckResult.class, ReconcilerState::votesChecked);

        this.metadata = spawn(ports.sources().metadataReader(), "metadata-reader");
        this.scanner = spawn(ports.sources().groupScanner(), "group-scanner");
        this.hookKeeper = spawn(
                LifecycleHookKeeper.create(
                        ports, actuators.group(), known.lifecycle().forRules(), missingHooks),
                "hook-keeper");
        // The hook keeper gets each notice directly, so that its heartbeats do not depend on this actor.
        Consumer<RoundObserver.Noticed> subscriber = noticed -> {
            hookKeeper.tell(new LifecycleHookKeeper.NoticeChanged(
                    noticed.self(), noticed.notices().notice()));
            notices.tell(noticed);
        };
        // The hook keeper needs a group for its heartbeats even if no round ever ends.
        var subscribers =
                new RoundObserver.Subscribers(subscriber, it -> hookKeeper.tell(new LifecycleHookKeeper.GroupSeen(it)));
        var run = new RoundObserver.Run(
                result, context.messageAdapter(RoundObserver.LockedOut.class, it -> new LockedOut(it.self())));
        this.observer = spawn(
                RoundObserver.create(ports, metadata, scanner, progress, subscribers, Optional.of(run)), "observer");
        this.saver = actuators
                .snapshots()
                .map(snapshots -> spawn(LastSnapshotSaver.create(ports, snapshots, attempts), "last-snapshot-saver"));
        this.launchExtender = spawn(
                LaunchHookExtender.create(ports.policy(), ports.clock(), scanner, actuators.group()),
                "launch-extender");
        this.executor =
                spawn(DecisionExecutor.create(ports, actuators, hookKeeper, progress, tagAnswers, checks), "executor");
    }

    /**
     * Starts a run, which completes the result when it ends. If this process has seen a cluster before a reload ({@code seenEarlier}), the run forms
     * no other one.
     */
    public static Behavior<Command> create(
            ReconcilerPorts ports,
            Actuators actuators,
            Optional<ClusterId> seenEarlier,
            CompletableFuture<RunResult> result) {
        Behavior<Command> run = Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new Reconciler(context, timers, ports, actuators, seenEarlier, result).start()));
        return ReconcilerSupervisor.of(Command.class, run, bug -> {
            result.complete(bug);
            ports.files().unlock();
        });
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(StartObserved.class, observed -> onStartObserved(observed.reply()))
                .onMessage(Observed.class, observed -> onObserved(observed.reply()))
                .onMessage(LockedOut.class, lockedOut -> onLockedOut(lockedOut.self()))
                .onMessage(Acted.class, acted -> onActed(acted.outcome()))
                .onMessage(RoundDue.class, _ -> observe())
                .onMessage(Learned.class, learned -> learn(learned.update().apply(known)))
                .onMessage(DecideSoon.class, _ -> learn(known.urgent()))
                .onMessage(Finish.class, _ -> acting ? learn(known.finishing()) : draining())
                .onMessage(TimedOut.class, _ -> onTimedOut())
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    // Before the first round, a member tries to start etcd with its own data.

    private Behavior<Command> start() {
        if (!ports.isPeriodic()) {
            timers.startSingleTimer(new TimedOut(), ports.settings().timeout());
        }
        known = reporter.begin(known);
        if (ports.isPlan() || ports.policy().role() == Role.PROXY) {
            return observe();
        }
        var subscribers = new StartObserver.Subscribers(
                getContext().messageAdapter(StartObserver.Reply.class, StartObserved::new),
                group -> observer.tell(new RoundObserver.Glanced(group)));
        spawn(StartObserver.create(ports, metadata, scanner, progress, subscribers), "start-observer");
        return this;
    }

    private Behavior<Command> onStartObserved(StartObserver.Reply reply) {
        return switch (reply) {
            case StartObserver.Found(var draft) -> {
                beforeRounds = Optional.of(draft);
                yield decideStart(draft.facts());
            }
            case StartObserver.Failed(var failure) -> fail(failure);
        };
    }

    private Behavior<Command> decideStart(StartFacts facts) {
        StartGate gate = new StartGate(facts, ports.policy());
        reporter.judged(facts, gate.judge());
        return gate.decide().map(decision -> actWithoutRound(decision, facts)).orElseGet(this::observe);
    }

    // Step 1: Let the observer take the local lock, scan the group and probe the peers.

    private Behavior<Command> observe() {
        known = reporter.begin(known);
        progress.doing("observing the group and its peers");
        hookKeeper.tell(new LifecycleHookKeeper.RoundBegan(known.lifecycle().forRules()));
        observer.tell(new RoundObserver.Observe(
                known.history(),
                known.last().map(Decided::seen),
                // A cluster that needed no change is only checked briefly.
                known.round().followsConverged() ? Depth.LIGHT : Depth.FULL,
                beforeRounds.filter(_ -> !known.settled()),
                known.recheck(),
                Set.of(),
                getContext().messageAdapter(RoundObserver.Reply.class, Observed::new)));
        return this;
    }

    private Behavior<Command> onObserved(RoundObserver.Reply reply) {
        return switch (reply) {
            case RoundObserver.Found found -> decide(addOwnFacts(found.findings()), found);
            case RoundObserver.Unlisted(var why) ->
                goOn(ActionOutcome.waitFor("the group to list this instance").because(why));
            case RoundObserver.Failed failed -> startWithOwnDataOrFail(failed);
        };
    }

    private Behavior<Command> onLockedOut(LocalNode self) {
        launchExtender.tell(new LaunchHookExtender.LockedOut(self));
        return goOn(ActionOutcome.waitFor("another etcd-aws process on this machine"));
    }

    /** Adds what only this process knows to the findings. That includes the latest notice, so a node that was told to terminate during the probes does not join. */
    private Observation addOwnFacts(ObserverFindings findings) {
        known = known.with(known.lifecycle().after(findings));
        return findings.with(known.lifecycle().forRules(), known.actions());
    }

    // Step 2: Decide, with the pure rules.

    private Behavior<Command> decide(Observation seen, RoundObserver.Found found) {
        hookKeeper.tell(new LifecycleHookKeeper.Observed(seen));
        saver.ifPresent(it -> saveLastSnapshotIfDue(it, seen));
        RoundObserver.ScanAndProbe basis = found.basis();
        if (basis.outage().isPresent() && !AwsOutageRules.isBridged(known.notice())) {
            return fail(RunResult.of(basis.outage().get()));
        }
        basis.outage()
                .ifPresent(failure ->
                        logger.logObstacle(failure.getMessage() + AwsOutageRules.WHY_IT_IS_BRIDGED, ports.now()));
        executor.tell(new DecisionExecutor.Observed(seen));
        // A plan cannot compare the members' data, so it shows the change that follows if their data agrees.
        Decision decision = ports.isPlan()
                ? PlanRules.decide(seen, ports.policy())
                : PromotionComparisonRules.compareFirst(Decider.decide(seen, ports.policy()), seen, hasHashes);
        if (!basis.lastHealthy().allows(decision, seen)) {
            observer.tell(basis.withFullProbes());
            return this;
        }
        List<Finding> conditions = reporter.observed(seen, basis.files());
        GroupObservationHistory history =
                found.history().with(found.history().placements().after(seen));
        known = known.decided(seen, decision, conditions, history);
        progress.decided(decision);
        hookKeeper.tell(new LifecycleHookKeeper.Decided(seen.group(), decision));
        if (ports.isPlan()) {
            return PlanRules.looksAgainAfter(decision)
                    ? goOn(ActionOutcome.waitFor("time to pass"))
                    : end(RunResult.planned(decision));
        }
        reporter.decided(decision);
        new LocalDataActions(ports).storeIfChanged(history.placements(), basis.files());
        launchExtender.tell(new LaunchHookExtender.Observed(seen));
        return act(replyTo -> new DecisionExecutor.Execute(decision, seen, found.probed(), basis.clock(), replyTo));
    }

    private void saveLastSnapshotIfDue(ActorRef<LastSnapshotSaver.Command> to, Observation seen) {
        if (known.lifecycle().saving()) {
            to.tell(new LastSnapshotSaver.Observed(seen));
            return;
        }
        LastSnapshotState.due(seen).ifPresent(cause -> {
            known = known.with(known.lifecycle().snapshotBegun(seen));
            to.tell(new LastSnapshotSaver.Save(cause, seen));
        });
    }

    /** If AWS or the metadata has failed, etcd starts with its own data if that is safe. Otherwise the round fails. */
    private Behavior<Command> startWithOwnDataOrFail(RoundObserver.Failed failed) {
        Optional<AboutPeersFile> decision =
                failed.start().flatMap(facts -> new StartGate(facts, ports.policy()).decide());
        if (decision.isEmpty()) {
            return fail(failed.result());
        }
        reporter.cannotAskPeers(failed.result());
        return actWithoutRound(decision.get(), failed.start().orElseThrow());
    }

    private Behavior<Command> actWithoutRound(AboutPeersFile decision, StartFacts facts) {
        reporter.decided(decision, facts);
        progress.decided(decision);
        return act(replyTo -> new DecisionExecutor.PlaceFile(decision, facts, ports::now, replyTo));
    }

    // Step 3: Let the executor carry the decision out.

    private Behavior<Command> act(Function<ActorRef<ActionOutcome>, DecisionExecutor.Command> request) {
        acting = true;
        executor.tell(request.apply(getContext().messageAdapter(ActionOutcome.class, Acted::new)));
        return this;
    }

    private Behavior<Command> onActed(ActionOutcome outcome) {
        acting = false;
        return switch (outcome) {
            case ActionOutcome.GoOn next -> goOn(next);
            case ActionOutcome.Last(var last) -> fail(last);
        };
    }

    // Step 4: End the round, and pause until the next one.

    private Behavior<Command> goOn(ActionOutcome.GoOn outcome) {
        outcome.obstacle().ifPresent(why -> logger.logObstacle(why, ports.now()));
        outcome.activity().ifPresent(progress::doing);
        known = known.after(outcome.ending(), ports.now());
        return endRound(outcome, pauseAfter(outcome.ending()));
    }

    /** Ends one-shot mode with this result. Periodic mode tries again in the next round. */
    private Behavior<Command> fail(RunResult failure) {
        if (!ports.isPeriodic()) {
            return end(failure);
        }
        Duration pause = pauseAfter(Ending.FAILED);
        logger.logFailure(failure.message(), pause, ports.now());
        known = known.after(Ending.FAILED, ports.now());
        return endRound(ActionOutcome.goOn(Ending.FAILED, failure.message()), pause);
    }

    private Duration pauseAfter(Ending ending) {
        Duration pause = known.untilHeartbeatAtMost(pacing.after(ending, known.settled(), ports.now()));
        return saver.isPresent() && known.last().isEmpty()
                ? RoundPacing.shorter(pause, RoundPacing.UNTIL_BACKUP_BEGINS)
                : pause;
    }

    private Behavior<Command> endRound(ActionOutcome.GoOn outcome, Duration usualPause) {
        Duration pause = known.round().urgent() ? Duration.ZERO : usualPause;
        ports.files().unlock();
        reporter.ended(known, outcome, pause);
        if (known.round().finishing()) {
            return draining();
        }
        if (pause.isZero()) {
            return observe();
        }
        timers.startSingleTimer(RoundDue.class, new RoundDue(), pause);
        return this;
    }

    // The run ends after a request to finish, at its time limit, or with the result of one-shot mode.

    /** Waits until the command in {@code peers-file.on-change} has ended, and ignores all other messages. */
    private Behavior<Command> draining() {
        timers.cancelAll();
        executor.tell(new DecisionExecutor.Drain(
                getContext().messageAdapter(DecisionExecutor.Drained.class, _ -> new Drained())));
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(Drained.class, _ -> end(new RunResult(ExitCode.DONE, "stopped")))
                .onAnyMessage(_ -> Behaviors.same())
                .build();
    }

    private Behavior<Command> onTimedOut() {
        Optional<Decision> planned = ports.isPlan() ? known.last().map(Decided::decision) : Optional.empty();
        return end(planned.map(RunResult::planned)
                .orElseGet(() -> progress.timedOutAfter(ports.settings().timeout())));
    }

    private Behavior<Command> end(RunResult end) {
        result.complete(end.with(known.last().map(Decided::seen), known.last().map(Decided::decision)));
        ports.files().unlock();
        return Behaviors.stopped();
    }

    private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        ActorRef<T> child = getContext().spawn(behavior, name);
        getContext().watch(child);
        return child;
    }

    /** Returns the address to which a child reports facts of this type. {@code update} adds such a fact to the state. */
    private <T> ActorRef<T> learnFrom(Class<T> type, BiFunction<ReconcilerState, T, ReconcilerState> update) {
        return getContext().messageAdapter(type, fact -> new Learned(state -> update.apply(state, fact)));
    }

    /** Keeps the new state. If the next round has become urgent during a pause, the pause ends. */
    private Behavior<Command> learn(ReconcilerState latest) {
        known = latest;
        if (known.round().urgent() && timers.isTimerActive(RoundDue.class)) {
            timers.startSingleTimer(RoundDue.class, new RoundDue(), Duration.ZERO);
        }
        return this;
    }
}
