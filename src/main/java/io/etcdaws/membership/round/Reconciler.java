package io.etcdaws.membership.round;

import io.etcdaws.membership.launch.LaunchHookExtender;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.round.ReconcilerState.Decided;
import io.etcdaws.membership.round.history.GroupObservationHistory;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.round.ports.ReconcilerPorts.Sources;
import io.etcdaws.membership.rules.AwsOutageRules;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.membership.rules.PlanRules;
import io.etcdaws.membership.rules.comparison.PromotionComparisonRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.ActionResults.TagRefusal;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.BehaviorBuilder;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.event.Level;

/**
 * Runs rounds: starting, then observing, acting and waiting in turn. Each state is a behavior, and passes its {@link ReconcilerState} on.
 *
 * <p>One-shot mode ends with the first final decision, or at its time limit. Periodic mode runs until it is told to finish.
 */
public final class Reconciler {
    public sealed interface Command {}

    /** Stop as soon as no action is under way and the operator's command does not run. */
    public record Finish() implements Command {}

    // The steps of a run, in their order.
    record OwnDataRead(OwnDataEvidence evidence, Optional<LocalNode> self) implements Command {}

    record StartRefused(Decision.Refuse refusal) implements Command {}

    private record MetadataRead(MetadataReader.Reply reply) implements Command {}

    private record LockTried(Optional<Contents> filesIfLocked) implements Command {}

    record FilesFailed(Throwable failure) implements Command {}

    private record TagRead(GroupScanner.ScanReply reply) implements Command {}

    private record Observed(ClusterObserver.Reply reply) implements Command {}

    record Reviewed(Observation seen) implements Command {}

    private record Acted(ActionOutcome outcome) implements Command {}

    private record RoundDue() implements Command {}

    record Drained() implements Command {}

    // News from the children, in any state.
    record LateGroup(ScalingGroup group) implements Command {}

    record NoticeChanged(Optional<TerminationNotice> notice) implements Command {}

    record TagAnswered(Optional<TagRefusal> refusal) implements Command {}

    record VotesChecked(PromotionCheckResult check) implements Command {}

    /** Asks for the next round without a pause. */
    public record DecideSoon() implements Command {}

    private record TimedOut(RunResult result) implements Command {}

    /**
     * The basis of an observation that is under way.
     *
     * @param files as they were read when the lock was taken
     * @param clock also counts a suspension of the machine since then, which makes the observation older
     * @param outage why the observation uses the group as it was seen last, if it does
     */
    private record Basis(
            LocalNode self,
            Contents files,
            InstantSource clock,
            LastHealthyPeers lastHealthy,
            Optional<AwsCallException> outage) {
        Basis during(AwsCallException failure) {
            return new Basis(self, files, clock, lastHealthy, Optional.of(failure));
        }

        Basis withFullProbes() {
            return new Basis(self, files, clock, LastHealthyPeers.NONE, outage);
        }
    }

    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final CompletableFuture<RunResult> result;
    private final RoundLogger logger;
    private final RoundReporter reporter;
    private final RoundPacing pacing;
    private final boolean hasBackup;
    private final boolean hasHashes;
    private final ActorRef<OneShotTimeLimit.Command> timeLimit;
    private final ActorRef<MetadataReader.Command> metadata;
    private final ActorRef<LocalInstanceResolver.Command> instanceResolver;
    private final ActorRef<GroupScanner.Command> scanner;
    private final ActorRef<ClusterObserver.Command> observer;
    private final ActorRef<LifecycleHookKeeper.Command> hookKeeper;
    private final ActorRef<LaunchHookExtender.Command> launchExtender;
    private final ActorRef<DecisionExecutor.Command> executor;

    private Reconciler(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ReconcilerPorts ports,
            Actuators actuators,
            CompletableFuture<RunResult> result) {
        this.context = context;
        this.timers = timers;
        this.ports = ports;
        this.result = result;
        this.logger = new RoundLogger(ports.settings().mode());
        this.reporter = new RoundReporter(ports, logger);
        this.pacing = new RoundPacing(ports.settings(), ports.jitter(), ports.now());
        this.hasBackup = actuators.snapshots().isPresent();
        this.hasHashes = actuators.comparer().isPresent();
        Sources sources = ports.sources();
        ActorRef<RunResult> atTimeout = context.messageAdapter(RunResult.class, TimedOut::new);
        this.timeLimit = spawn(OneShotTimeLimit.create(ports, atTimeout), "time-limit");
        this.metadata = spawn(sources.metadataReader(), "metadata-reader");
        this.scanner = spawn(sources.groupScanner(), "group-scanner");
        this.observer = spawn(ClusterObserver.create(ports, scanner, timeLimit.narrow()), "observer");
        this.hookKeeper =
                spawn(LifecycleHookKeeper.create(ports, actuators, context.getSelf(), timeLimit), "hook-keeper");
        BiConsumer<LocalNode, TerminationNoticeWatcher.Event> notices =
                (self, event) -> hookKeeper.tell(new LifecycleHookKeeper.NoticesRead(self, event));
        this.instanceResolver =
                spawn(LocalInstanceResolver.create(ports, metadata, notices, Level.INFO), "instance-resolver");
        this.launchExtender = spawn(
                LaunchHookExtender.create(ports.policy(), ports.clock(), scanner, actuators.group()),
                "launch-extender");
        this.executor =
                spawn(DecisionExecutor.create(ports, actuators, context.getSelf(), hookKeeper, timeLimit), "executor");
    }

    /**
     * Starts a run, which completes the result when it ends.
     *
     * @param seenEarlier the cluster that this process has seen before a reload, so that it forms no other one
     */
    public static Behavior<Command> create(
            ReconcilerPorts ports,
            Actuators actuators,
            Optional<ClusterId> seenEarlier,
            CompletableFuture<RunResult> result) {
        Behavior<Command> run = Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new Reconciler(context, timers, ports, actuators, result).start(seenEarlier)));
        return ReconcilerSupervisor.of(Command.class, run, bug -> {
            result.complete(bug);
            ports.files().unlock();
        });
    }

    private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        ActorRef<T> child = context.spawn(behavior, name);
        context.watch(child);
        return child;
    }

    // Starting: try this node's own data. Otherwise find out which instance this is, and whether it is terminating.

    private Behavior<Command> start(Optional<ClusterId> seenEarlier) {
        ReconcilerState known = reporter.begin(ReconcilerState.atStart(seenEarlier));
        if (ports.isPlan() || ports.policy().role() == Role.PROXY) {
            return identify(known);
        }
        spawn(
                OwnDataEvidenceCollector.create(ports, metadata, scanner, timeLimit.narrow(), context.getSelf()),
                "own-data-start");
        return starting(known);
    }

    private Behavior<Command> starting(ReconcilerState known) {
        return interruptible(known, this::starting)
                .onMessage(OwnDataRead.class, read -> onOwnDataRead(known.with(read.evidence()), read))
                .onMessage(StartRefused.class, refused -> fail(known, RunResult.refused(refused.refusal())))
                .onMessage(FilesFailed.class, failed -> fail(known, LocalFilesReader.explain(failed.failure())))
                .onMessage(MetadataRead.class, read -> onMetadataRead(known, read.reply()))
                .build();
    }

    private Behavior<Command> onOwnDataRead(ReconcilerState known, OwnDataRead read) {
        read.evidence().group().map(LifecycleHookKeeper.GroupSeen::new).ifPresent(hookKeeper::tell);
        return read.evidence()
                .decideWithoutPeers(read.self(), ports)
                .map(start -> startWithOwnData(known, start))
                .orElseGet(() -> identify(known));
    }

    private Behavior<Command> identify(ReconcilerState known) {
        timeLimit.tell(FirstDecisionBlocker.METADATA);
        instanceResolver.tell(new LocalInstanceResolver.Identify(
                context.messageAdapter(MetadataReader.Reply.class, MetadataRead::new)));
        return starting(known);
    }

    private Behavior<Command> onMetadataRead(ReconcilerState known, MetadataReader.Reply reply) {
        return reply.fold(
                identified -> nextRound(known.identified(identified.node())),
                failed -> startWithOwnDataOrFail(known, new RunResult(ExitCode.METADATA, failed.message())));
    }

    // Observing: take the lock, read the files, and ask the observer.

    private Behavior<Command> nextRound(ReconcilerState known) {
        return known.self().map(self -> lock(reporter.begin(known), self)).orElseGet(() -> identify(known));
    }

    private Behavior<Command> lock(ReconcilerState known, LocalNode self) {
        timeLimit.tell(new OneShotTimeLimit.Doing("observing the group and its peers"));
        timeLimit.tell(FirstDecisionBlocker.DISK);
        hookKeeper.tell(new LifecycleHookKeeper.RoundBegan());
        Optional<Observation> last = known.last().map(Decided::seen);
        context.pipeToSelf(
                ports.onDisk(() -> lockAndRead(last)),
                (files, failure) -> failure == null ? new LockTried(files) : new FilesFailed(failure));
        return locking(known, self);
    }

    /** Takes the local lock and reads the files, on another thread. If the run has ended meanwhile, it releases the lock, because nobody else would. */
    private Optional<Contents> lockAndRead(Optional<Observation> last) throws LocalFiles.Unusable {
        try {
            return new LocalFilesReader(ports).lockAndRead(last);
        } finally {
            if (result.isDone()) {
                ports.files().unlock();
            }
        }
    }

    private Behavior<Command> locking(ReconcilerState known, LocalNode self) {
        return interruptible(known, next -> locking(next, self))
                .onMessage(LockTried.class, tried -> onLockTried(known, self, tried.filesIfLocked()))
                .onMessage(FilesFailed.class, failed -> fail(known, LocalFilesReader.explain(failed.failure())))
                .build();
    }

    private Behavior<Command> onLockTried(ReconcilerState before, LocalNode self, Optional<Contents> files) {
        if (files.isEmpty()) {
            timeLimit.tell(FirstDecisionBlocker.LOCK);
            launchExtender.tell(new LaunchHookExtender.LockedOut(self));
            return goOn(before, ActionOutcome.waitFor("another etcd-aws process on this machine"));
        }
        ReconcilerState known = before.withFiles(files.get());
        Basis basis =
                new Basis(self, files.get(), ports.clock().countingSuspensions(), known.recheck(), Optional.empty());
        if (known.ownData().filter(OwnDataEvidence::lacksTag).isEmpty()) {
            return observe(known, basis);
        }
        // An observation also needs EC2. If only EC2 fails, the tag can still forbid a start with own data.
        timeLimit.tell(FirstDecisionBlocker.AWS);
        var replyTo = context.messageAdapter(GroupScanner.ScanReply.class, TagRead::new);
        scanner.tell(new GroupScanner.Scan(self, Depth.TAG, replyTo));
        return observing(known, basis);
    }

    private Behavior<Command> observe(ReconcilerState known, Basis basis) {
        Optional<ScalingGroup> lastGroup = basis.outage()
                .flatMap(any -> known.last())
                .map(last -> last.seen().group());
        // A cluster that needed no change is only checked briefly.
        Depth depth = known.round().followsConverged() ? Depth.LIGHT : Depth.FULL;
        StoppedEtcdExamination examination = basis.files().dataDirectory().examination();
        var replyTo = context.messageAdapter(ClusterObserver.Reply.class, Observed::new);
        GroupObservationHistory history = known.history().orStored(basis.files().placements());
        observer.tell(new ClusterObserver.Observe(
                basis.self(), history, examination, depth, lastGroup, basis.lastHealthy(), Set.of(), replyTo));
        return observing(known, basis);
    }

    private Behavior<Command> observing(ReconcilerState known, Basis basis) {
        return interruptible(known, next -> observing(next, basis))
                .onMessage(TagRead.class, read -> onTagRead(known, basis, read.reply()))
                .onMessage(Observed.class, observed -> onObserved(known, basis, observed.reply()))
                .build();
    }

    private Behavior<Command> onTagRead(ReconcilerState known, Basis basis, GroupScanner.ScanReply reply) {
        return reply.fold(
                scanned -> observe(known.withGroup(shared(scanned.group())), basis),
                failed -> onAwsFailed(known, basis, failed.failure()));
    }

    private Behavior<Command> onObserved(ReconcilerState known, Basis basis, ClusterObserver.Reply reply) {
        return reply.fold(
                found -> review(known, basis, found),
                cause -> cause instanceof AwsCallException aws
                        ? onAwsFailed(known, basis, aws)
                        : fail(known, LocalFilesReader.explain(cause)));
    }

    /** Passes the group to the {@link LifecycleHookKeeper}, which needs a group for its heartbeats even if no observation ever ends. */
    private ScalingGroup shared(ScalingGroup group) {
        hookKeeper.tell(new LifecycleHookKeeper.GroupSeen(group));
        return group;
    }

    private Behavior<Command> onAwsFailed(ReconcilerState before, Basis basis, AwsCallException failure) {
        Instant now = ports.now();
        ReconcilerState known = failure.isUnlisted() ? before.unlistedAt(now) : before;
        Optional<Instant> unlistedSince = failure.isUnlisted() ? known.unlistedSince() : Optional.empty();
        var outage = new AwsOutageRules(known.notice(), known.last().isPresent(), unlistedSince, ports.isPeriodic());
        AwsOutageRules.Next next = outage.next(now, ports.policy());
        next.explain(ports.policy()).ifPresent(why -> logger.logObstacle(failure.getMessage() + why, now));
        return switch (next) {
            case USE_LAST_ANSWER -> observe(known, basis.during(failure));
            case ASK_AGAIN -> goOn(known, ActionOutcome.waitFor("the group to list this instance"));
            case FAIL -> startWithOwnDataOrFail(known, RunResult.of(failure));
        };
    }

    /** Lets the {@link LifecycleHookKeeper} add the latest notice to an observation, so that a node that was told to terminate meanwhile does not join. */
    private Behavior<Command> review(ReconcilerState known, Basis basis, ClusterObserver.Found found) {
        hookKeeper.tell(new LifecycleHookKeeper.Review(found.findings(), known.actions()));
        return reviewing(known, basis, found);
    }

    private Behavior<Command> reviewing(ReconcilerState known, Basis basis, ClusterObserver.Found found) {
        return interruptible(known, next -> reviewing(next, basis, found))
                .onMessage(
                        Reviewed.class,
                        reviewed -> decide(known, basis, found, reviewed.seen().with(known.actions())))
                .build();
    }

    // Acting: decide, and let the executor carry the decision out.

    private Behavior<Command> decide(
            ReconcilerState before, Basis basis, ClusterObserver.Found found, Observation seen) {
        if (basis.outage().isPresent() && !AwsOutageRules.isBridged(before.notice())) {
            return fail(before, RunResult.of(basis.outage().get()));
        }
        executor.tell(new DecisionExecutor.Observed(seen));
        // A plan cannot compare the members, so it shows the change that follows if they agree.
        Decision decision = ports.isPlan()
                ? PlanRules.decide(seen, ports.policy())
                : PromotionComparisonRules.compareFirst(Decider.decide(seen, ports.policy()), seen, hasHashes);
        if (!basis.lastHealthy().allows(decision, seen)) {
            return observe(before, basis.withFullProbes());
        }
        List<Condition> conditions = reporter.observed(seen, basis.files());
        GroupObservationHistory history = found.history().after(seen);
        ReconcilerState known = before.decided(seen, decision, conditions, history);
        timeLimit.tell(new OneShotTimeLimit.Decided(decision));
        hookKeeper.tell(new LifecycleHookKeeper.Decided(seen.group(), decision));
        if (ports.isPlan()) {
            return PlanRules.looksAgainAfter(decision)
                    ? goOn(known, ActionOutcome.waitFor("time to pass"))
                    : end(known, RunResult.planned(decision));
        }
        reporter.decided(decision);
        new LocalDataActions(ports).storeIfChanged(history.placements(), basis.files());
        launchExtender.tell(new LaunchHookExtender.Observed(seen));
        executor.tell(new DecisionExecutor.Execute(
                decision, seen, found.probed(), basis.files(), basis.clock(), replyToAction()));
        return acting(known);
    }

    /** Handles a failure of AWS or the metadata: etcd starts with its own data if that is safe, and otherwise the round fails. */
    private Behavior<Command> startWithOwnDataOrFail(ReconcilerState known, RunResult failure) {
        return known.ownData()
                .flatMap(evidence -> evidence.decideAfter(failure, known.self(), ports))
                .map(start -> startWithOwnData(known, start))
                .orElseGet(() -> fail(known, failure));
    }

    private Behavior<Command> startWithOwnData(ReconcilerState known, OwnDataEvidence.Start start) {
        reporter.decided(start);
        timeLimit.tell(new OneShotTimeLimit.Decided(start.decision()));
        executor.tell(new DecisionExecutor.StartWithOwnData(start, replyToAction()));
        return acting(known);
    }

    private ActorRef<ActionOutcome> replyToAction() {
        return context.messageAdapter(ActionOutcome.class, Acted::new);
    }

    private Behavior<Command> acting(ReconcilerState known) {
        return anyState(known, this::acting)
                .onMessage(Acted.class, acted -> acted.outcome().fold(it -> goOn(known, it), it -> fail(known, it)))
                .onMessage(Finish.class, finish -> acting(known.finishing()))
                .build();
    }

    // Waiting: end the round, and pause until the next one.

    private Behavior<Command> goOn(ReconcilerState known, ActionOutcome.GoOn outcome) {
        outcome.obstacle().ifPresent(why -> logger.logObstacle(why, ports.now()));
        if (outcome.ending().isWait()) {
            timeLimit.tell(new OneShotTimeLimit.Doing(outcome.result()));
        }
        ReconcilerState after = known.after(outcome.ending());
        return endRound(after, outcome, pauseAfter(outcome.ending(), after));
    }

    private Duration pauseAfter(Ending ending, ReconcilerState known) {
        Duration pause = known.untilHeartbeatAtMost(pacing.after(ending, known.settled(), ports.now()));
        return hasBackup && known.last().isEmpty()
                ? RoundPacing.shorter(pause, RoundPacing.UNTIL_BACKUP_BEGINS)
                : pause;
    }

    /** Ends one-shot mode with this result. Periodic mode tries again in the next round. */
    private Behavior<Command> fail(ReconcilerState known, RunResult failure) {
        if (!ports.isPeriodic()) {
            return end(known, failure);
        }
        Duration pause = pauseAfter(Ending.FAILED, known);
        logger.logFailure(failure.message(), pause, ports.now());
        return endRound(known.after(Ending.FAILED), ActionOutcome.goOn(Ending.FAILED, failure.message()), pause);
    }

    private Behavior<Command> endRound(ReconcilerState known, ActionOutcome.GoOn outcome, Duration usualPause) {
        Duration pause = known.round().urgent() ? Duration.ZERO : usualPause;
        ports.files().unlock();
        reporter.ended(known, outcome, pause);
        if (known.round().finishing()) {
            return draining(known);
        }
        if (pause.isZero()) {
            return nextRound(known);
        }
        timers.startSingleTimer(new RoundDue(), pause);
        return waiting(known);
    }

    private Behavior<Command> waiting(ReconcilerState known) {
        if (known.round().urgent()) {
            timers.startSingleTimer(new RoundDue(), Duration.ZERO);
        }
        return interruptible(known, this::waiting)
                .onMessage(RoundDue.class, due -> nextRound(known))
                .build();
    }

    // The end of the run.

    private Behavior<Command> draining(ReconcilerState known) {
        timers.cancelAll();
        executor.tell(new DecisionExecutor.Drain());
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(Drained.class, drained -> end(known, new RunResult(ExitCode.DONE, "stopped")))
                .onAnyMessage(late -> Behaviors.same())
                .build();
    }

    private Behavior<Command> onTimedOut(ReconcilerState known, RunResult timeout) {
        Optional<Decision> planned = ports.isPlan() ? known.last().map(Decided::decision) : Optional.empty();
        return end(known, planned.map(RunResult::planned).orElse(timeout));
    }

    private Behavior<Command> end(ReconcilerState known, RunResult end) {
        result.complete(end.with(known.last().map(Decided::seen), known.last().map(Decided::decision)));
        ports.files().unlock();
        return Behaviors.stopped();
    }

    // What all states have in common.

    /** Returns the handlers that every state of a run has. After a child's report, {@code stay} enters the same state with the updated value. */
    private BehaviorBuilder<Command> anyState(
            ReconcilerState known, Function<ReconcilerState, Behavior<Command>> stay) {
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(LateGroup.class, late -> stay.apply(known.withLateGroup(shared(late.group()))))
                .onMessage(NoticeChanged.class, changed -> stay.apply(known.noticed(changed.notice())))
                .onMessage(TagAnswered.class, answered -> stay.apply(known.tagAnswered(answered.refusal())))
                .onMessage(VotesChecked.class, checked -> stay.apply(known.votesChecked(checked.check())))
                .onMessage(DecideSoon.class, soon -> stay.apply(known.urgent()))
                .onMessage(TimedOut.class, timedOut -> onTimedOut(known, timedOut.result()));
    }

    /** Returns the handlers of each state except {@code acting}, which is the only state that a request to finish waits for. */
    private BehaviorBuilder<Command> interruptible(
            ReconcilerState known, Function<ReconcilerState, Behavior<Command>> stay) {
        return anyState(known, stay).onMessage(Finish.class, finish -> draining(known));
    }
}
