package io.etcdaws.membership.round;

import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.NoticeWatcher;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.peersfile.ChangeCommandRunner;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Recheck;
import io.etcdaws.membership.rules.comparison.Comparison;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Until;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.model.Agreement;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Describe;
import io.etcdaws.model.Group;
import io.etcdaws.model.LastSnapshot;
import io.etcdaws.model.Observation;
import io.etcdaws.model.Policy;
import io.etcdaws.model.Policy.Role;
import io.etcdaws.model.aws.Node;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Endpoint;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsFailure;
import io.etcdaws.platform.aws.AwsFailure.Kind;
import io.etcdaws.platform.aws.GroupActions;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs rounds: observe, decide, act. One-shot mode ends with the first final decision or a timeout; periodic mode runs until it is
 * stopped. Each round observes everything again, and the {@link Enactor} makes one change at most.
 */
public final class Reconciler extends AbstractBehavior<Reconciler.Command> {
    private static final Logger log = LoggerFactory.getLogger(Reconciler.class);

    public sealed interface Command
            permits Finish,
                    Observe,
                    SeenEarlier,
                    TimedOut,
                    DiskInspected,
                    BriefMetadataRead,
                    BriefScanEnded,
                    LateTag,
                    MetadataRead,
                    NoticesRead,
                    RoundDue,
                    LockTried,
                    TagRead,
                    GroupScanned,
                    PeerProbed,
                    ProberStopped,
                    InstancesLookedUp,
                    FilesRead,
                    ActionEnded,
                    HeartbeatDue,
                    TerminateHookChecked,
                    LastSnapshotEnded,
                    MembersCompared {}

    /** Stop as soon as no change is under way and the operator's command does not run. */
    public record Finish() implements Command {}

    /** Asks a plan for a new observation. The plan then waits for the next request, and does not end. */
    public record Observe(CompletableFuture<Observation> answer) implements Command {}

    /** The process has seen this cluster before a reload, so it must not form another one. */
    public record SeenEarlier(ClusterId cluster) implements Command {}

    /** One-shot mode has reached its time limit. */
    record TimedOut() implements Command {}

    /** The first look at the disk, which shows whether this node has data. */
    record DiskInspected(Completion<LocalFiles.Contents> files) implements Command {}

    /** This node, if the metadata has named it in time for a start with own data. */
    record BriefMetadataRead(Optional<Node> self, Instant deadline) implements Command {}

    /** The group, if AWS has described it in time for a start with own data. */
    record BriefScanEnded(Node self, Optional<Group> group) implements Command {}

    /** The same after that time. If AWS fails from now on, this tag can still forbid the start. */
    record LateTag(Group group) implements Command {}

    record MetadataRead(MetadataReader.Reply reply) implements Command {}

    record NoticesRead(NoticeWatcher.Event event) implements Command {}

    record RoundDue() implements Command {}

    /** The local files at the start of a round; empty if another process has the lock. */
    record LockTried(Completion<Optional<LocalFiles.Contents>> files) implements Command {}

    record TagRead(GroupScanner.ScanReply reply) implements Command {}

    record GroupScanned(GroupScanner.ScanReply reply) implements Command {}

    record PeerProbed(PeerProber.Result result) implements Command {}

    record ProberStopped(Endpoint peer) implements Command {}

    record InstancesLookedUp(GroupScanner.LookUpReply reply) implements Command {}

    /** The local files, which complete an observation. */
    record FilesRead(Completion<LocalFiles.Contents> files) implements Command {}

    record HeartbeatDue(Node self) implements Command {}

    record TerminateHookChecked(Observation seen, Completion<Boolean> present) implements Command {}

    record MembersCompared(Observation seen, ClusterView view, Completion<Comparison> result) implements Command {}

    record LastSnapshotEnded(LastSnapshot.Cause cause, Completion<String> saved) implements Command {}

    /**
     * The reconciler's collaborators.
     *
     * @param notices makes a watcher of this instance's termination notices
     * @param changer makes the actor that changes the membership for this node
     * @param changeCommand runs the operator's command after the file has changed, if there is one
     * @param snapshots saves a last snapshot, if snapshots have a location
     * @param agreement the latest verdict of the comparisons; only periodic mode asks for it
     * @param comparer compares the members before a new vote, and blocks; empty if only the v2 API may be used
     * @param endpoints where the etcd at an address of the group is asked
     * @param blocking where files are read
     * @param jitter makes a pause a little longer or shorter
     */
    public record Services(
            ActorRef<MetadataReader.Command> metadata,
            Function<ActorRef<NoticeWatcher.Event>, Behavior<NoticeWatcher.Command>> notices,
            Observer.Inputs observing,
            Function<Node, Behavior<MembershipChanger.Command>> changer,
            GroupActions group,
            ActorRef<PeersFileWriter.Command> writer,
            Optional<ActorRef<ChangeCommandRunner.Command>> changeCommand,
            Optional<LastSnapshots.Saver> snapshots,
            LocalFiles files,
            Supplier<Agreement> agreement,
            Optional<BiFunction<Observation, ClusterView, Comparison>> comparer,
            Function<Address, Endpoint> endpoints,
            Executor blocking,
            MonotonicClock clock,
            UnaryOperator<Duration> jitter,
            OpenConditions conditions,
            RoundListener listener) {}

    private final Run run;
    private final Services services;
    private final Situation situation;
    private final Rounds rounds;
    private final LifecycleHooks hooks;
    private final LastSnapshots lastSnapshots;
    private final VoteChecks voteChecks;
    private final PauseTracker pauses;
    private final Enactor enactor;
    private final OwnDataStart ownData;
    private final Probers probers;
    private final Instant deadline;

    private Optional<Node> self = Optional.empty();
    private boolean noticesRead;

    private Optional<Observer> observer = Optional.empty();
    private long observations;
    private Optional<Observe> request = Optional.empty();
    private Memory memory = Memory.blank();
    private Set<ClusterId> seenEarlier = Set.of();
    private Recheck recheck = Recheck.NONE;
    private Optional<Instant> groupMissingSince = Optional.empty();

    private Reconciler(Run run, CompletableFuture<RunResult> result) {
        super(run.context());
        this.run = run;
        this.services = run.services();
        this.situation = run.situation();
        Pacing pacing = new Pacing(run.settings(), services.jitter(), run.now());
        this.rounds = new Rounds(run, pacing, this::onRoundDue, result);
        this.hooks = new LifecycleHooks(run, rounds, pacing);
        this.lastSnapshots = new LastSnapshots(run, rounds);
        this.voteChecks = new VoteChecks(run, rounds);
        this.pauses = new PauseTracker(run);
        this.enactor = new Enactor(run, rounds, pacing, hooks, voteChecks);
        this.ownData = new OwnDataStart(run);
        this.probers = new Probers(run.context(), services.observing().prober());
        this.deadline = run.now().plus(run.settings().timeout());
    }

    /** Starts a run, which completes the result when it ends. */
    public static Behavior<Command> create(
            Services services, Policy policy, ReconcileSettings settings, CompletableFuture<RunResult> result) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            context.watch(services.metadata());
            context.watch(services.observing().groupScanner());
            context.watch(services.writer());
            services.changeCommand().ifPresent(context::watch);
            Run run = new Run(
                    services, policy, settings, context, timers, new Narrator(settings.mode()), new Situation());
            Reconciler reconciler = new Reconciler(run, result);
            reconciler.begin();
            return reconciler;
        }));
    }

    @Override
    public Receive<Command> createReceive() {
        Receive<Command> receive = newReceiveBuilder()
                // Before the first round. Own data starts after the first three.
                .onMessage(DiskInspected.class, inspected -> withFiles(inspected.files(), this::onDiskInspected))
                .onMessage(BriefMetadataRead.class, this::onBriefMetadataRead)
                .onMessage(BriefScanEnded.class, this::onBriefScanEnded)
                .onMessage(LateTag.class, this::onLateTag)
                .onMessage(MetadataRead.class, this::onMetadataRead)
                .onMessage(NoticesRead.class, this::onNoticesRead)
                .onMessage(SeenEarlier.class, this::onSeenEarlier)
                // A round, in its order: observe, decide, act.
                .onMessage(Observe.class, this::onObserve)
                .onMessage(RoundDue.class, due -> onRoundDue())
                .onMessage(LockTried.class, tried -> withFiles(tried.files(), this::onLockTried))
                .onMessage(TagRead.class, read -> read.reply().fold(this::onTagRead, it -> onAwsFailed(it.failure())))
                .onMessage(GroupScanned.class, this::onGroupScanned)
                .onMessage(PeerProbed.class, probed -> observer().onProbed(probed.result()))
                .onMessage(ProberStopped.class, stopped -> observer().onProberStopped(stopped.peer()))
                .onMessage(InstancesLookedUp.class, this::onInstancesLookedUp)
                .onMessage(FilesRead.class, read -> withFiles(read.files(), this::decide))
                .onMessage(ActionEnded.class, enactor::onActionEnded)
                // Beside the rounds.
                .onMessage(HeartbeatDue.class, hooks::onHeartbeatDue)
                .onMessage(TerminateHookChecked.class, hooks::onTerminateHookChecked)
                .onMessage(LastSnapshotEnded.class, lastSnapshots::onEnded)
                .onMessage(MembersCompared.class, voteChecks::onEnded)
                // The end of the run.
                .onMessage(Finish.class, finish -> rounds.finish())
                .onMessage(TimedOut.class, timedOut -> rounds.timeOut())
                .onSignal(
                        ChildFailed.class,
                        failed -> endWithBug(failed.getCause().toString()))
                .onSignal(
                        Terminated.class,
                        actor -> endWithBug(actor.getRef().path().name() + " stopped unexpectedly"))
                .build();
        return new ReportingBugs(receive);
    }

    private Behavior<Command> endWithBug(String what) {
        return rounds.endRun(RunResult.bug(what));
    }

    // Before the first round.

    private void begin() {
        if (!run.isPeriodic()) {
            run.timers().startSingleTimer(new TimedOut(), run.settings().timeout());
        }
        rounds.begin();
        if (mayStartWithOwnData()) {
            run.await(run.onDisk(() -> RoundStart.inspect(run)), DiskInspected::new);
        } else {
            readMetadata();
        }
    }

    private boolean mayStartWithOwnData() {
        return !situation.settled && !run.isPlan() && run.policy().role() == Role.MEMBER;
    }

    private Behavior<Command> onDiskInspected(LocalFiles.Contents files) {
        situation.files = Optional.of(files);
        return files.dataDirectory().holdsData() ? ownData.askForIdentity(deadline) : readMetadata();
    }

    private Behavior<Command> onBriefMetadataRead(BriefMetadataRead read) {
        return read.self().isPresent()
                ? ownData.askForGroup(read.self().get(), read.deadline())
                : startWithOwnDataOrAskPeers(Optional.empty());
    }

    private Behavior<Command> onBriefScanEnded(BriefScanEnded ended) {
        situation.group = ended.group();
        return startWithOwnDataOrAskPeers(Optional.of(ended.self()));
    }

    private Behavior<Command> onLateTag(LateTag late) {
        situation.group = situation.group.or(() -> Optional.of(late.group()));
        return this;
    }

    private Behavior<Command> startWithOwnDataOrAskPeers(Optional<Node> node) {
        return ownData.decideWithoutPeers(node)
                .map(decided -> enactor.carryOut(decided, Map.of()))
                .orElseGet(this::readMetadata);
    }

    /** Without AWS, etcd can still start with its own data. */
    private Behavior<Command> startWithOwnDataOrFail(RunResult failure) {
        return situation
                .files
                .filter(files -> mayStartWithOwnData())
                .flatMap(files -> ownData.decideAfter(failure, self))
                .map(decided -> enactor.carryOut(decided, Map.of()))
                .orElseGet(() -> rounds.fail(failure));
    }

    private Behavior<Command> readMetadata() {
        situation.awaited = Awaited.METADATA;
        var replyTo = getContext().messageAdapter(MetadataReader.Reply.class, MetadataRead::new);
        services.metadata().tell(new MetadataReader.Read(replyTo));
        return Behaviors.same();
    }

    private Behavior<Command> onMetadataRead(MetadataRead read) {
        return read.reply().fold(this::onIdentified, this::onUnidentified);
    }

    private Behavior<Command> onUnidentified(MetadataReader.MetadataFailed failed) {
        return startWithOwnDataOrFail(new RunResult(ExitCode.METADATA, failed.message()));
    }

    private Behavior<Command> onIdentified(MetadataReader.Identified identified) {
        Node node = identified.node();
        log.info("this node is {} at {} in {}", node.id(), node.address(), node.zone());
        self = Optional.of(node);
        situation.instance = Optional.of(node.id());
        enactor.startChanger(node);
        // A member reads its notices first: a terminating node must not join.
        return run.policy().role() == Role.PROXY ? startRound() : hooks.watchNotices();
    }

    private Behavior<Command> onNoticesRead(NoticesRead read) {
        hooks.onNoticesRead(self.orElseThrow(), read.event());
        boolean first = !noticesRead;
        noticesRead = true;
        return first ? startRound() : Behaviors.same();
    }

    private Behavior<Command> onSeenEarlier(SeenEarlier seen) {
        seenEarlier = Set.of(seen.cluster());
        return this;
    }

    // Observe.

    /** The round for the first request has begun with the run. */
    private Behavior<Command> onObserve(Observe next) {
        boolean first = request.isEmpty();
        request = Optional.of(next);
        run.timers().startSingleTimer(new TimedOut(), run.settings().timeout());
        return first ? this : startRound();
    }

    private Behavior<Command> onRoundDue() {
        return self.isEmpty() ? readMetadata() : startRound();
    }

    private Behavior<Command> startRound() {
        rounds.setActivity("observing the group and its peers");
        hooks.beginRound();
        if (!rounds.isConverged() || situation.notice.isPresent()) {
            recheck = Recheck.NONE;
        }
        rounds.begin();
        // Trying the lock again takes no time, so a timeout still names the lock.
        if (situation.awaited != Awaited.LOCK) {
            situation.awaited = Awaited.DISK;
        }
        // Also loads the current certificates for the probes.
        return run.await(run.onDisk(RoundStart.after(rounds.observation(), run)::lockAndRead), LockTried::new);
    }

    private Behavior<Command> onLockTried(Optional<LocalFiles.Contents> files) {
        if (files.isEmpty()) {
            situation.awaited = Awaited.LOCK;
            return rounds.waitFor("another etcd-aws process on this machine");
        }
        situation.files = files;
        boolean needsTag =
                mayStartWithOwnData() && files.get().dataDirectory().holdsData() && situation.group.isEmpty();
        return needsTag ? ownData.askForTag(self.orElseThrow()) : observe(Optional.empty());
    }

    private Behavior<Command> onTagRead(GroupScanner.Scanned scanned) {
        situation.group = Optional.of(scanned.group());
        return observe(Optional.empty());
    }

    private <T> Behavior<Command> withFiles(Completion<T> read, Function<T, Behavior<Command>> next) {
        return read.fold(next, failure -> {
            if (failure instanceof LocalFiles.Unusable) {
                return rounds.fail(new RunResult(ExitCode.CONFIGURATION, String.valueOf(failure.getMessage())));
            }
            log.error("unexpected error while reading local files", failure);
            return endWithBug(failure.toString());
        });
    }

    /** If AWS has failed in this round, observes the group as it was seen last. */
    private Behavior<Command> observe(Optional<AwsFailure> withoutAws) {
        Duration maxAge = run.settings().lookUpMaxAge();
        var draft = new ObservationDraft(
                self.orElseThrow(), run.policy(), services.endpoints(), maxAge, memory.withClusters(seenEarlier));
        observer = Optional.of(new Observer(run, probers, ++observations, draft, recheck));
        if (withoutAws.isPresent()) {
            return observer().startWithoutAws(rounds.observation().orElseThrow().group(), withoutAws.get());
        }
        // A cluster that needed no change is only checked briefly.
        return observer().start(rounds.isConverged() ? Depth.LIGHT : Depth.FULL);
    }

    private Observer observer() {
        return observer.orElseThrow();
    }

    private Behavior<Command> onGroupScanned(GroupScanned scan) {
        return scan.reply().fold(observer()::onScanned, failed -> onAwsFailed(failed.failure()));
    }

    private Behavior<Command> onInstancesLookedUp(InstancesLookedUp lookUp) {
        return lookUp.reply().fold(observer()::onLookedUp, failed -> onAwsFailed(failed.failure()));
    }

    /** AWS's answers may be delayed, so a group must fail to list this instance for a while before that counts. */
    private Behavior<Command> onAwsFailed(AwsFailure failure) {
        if (situation.isInterrupted() && rounds.observation().isPresent()) {
            String next = "; EC2 terminates this instance within two minutes, so this node uses the last answer";
            run.narrator().logObstacle(failure.getMessage() + next, run.now());
            return observe(Optional.of(failure));
        }
        boolean missing = failure.kind() == Kind.NOT_IN_GROUP || failure.kind() == Kind.NOT_FOUND;
        if (missing && !run.isPeriodic()) {
            Instant since = groupMissingSince.orElseGet(run::now);
            groupMissingSince = Optional.of(since);
            Duration confirmAfter = run.policy().confirmAfter();
            if (Duration.between(since, run.now()).compareTo(confirmAfter) < 0) {
                String next = "; checking again for " + Describe.duration(confirmAfter)
                        + ", because the answers of AWS may be delayed";
                run.narrator().logObstacle(failure.getMessage() + next, run.now());
                return rounds.waitFor("the group to list this instance");
            }
        }
        return startWithOwnDataOrFail(RunResult.of(failure));
    }

    // Decide.

    private Behavior<Command> decide(LocalFiles.Contents files) {
        ObservationDraft draft = observer().draft();
        Optional<AwsFailure> withoutAws = observer().withoutAws();
        if (rounds.isFinishing()) {
            return this;
        }
        if (withoutAws.isPresent() && !situation.isInterrupted()) {
            return rounds.fail(RunResult.of(withoutAws.get()));
        }
        pauses.read(draft.group());
        // Includes a notice that arrived during the observation, so that a terminating node does not join first.
        Observation seen = draft.finish(run.now(), files, situation);
        hooks.observed(seen);
        lastSnapshots.observed(seen);
        voteChecks.observed(seen);
        pauses.observed(seen);
        Decision decided = Decider.decide(seen, run.policy());
        if (!recheck.allows(decided, seen)) {
            recheck = Recheck.NONE;
            return observe(withoutAws);
        }
        recheck = Recheck.after(rounds.number(), seen, decided);
        groupMissingSince = Optional.empty();
        situation.group = Optional.of(seen.group());
        memory = draft.memory().with(draft.memory().periodic().withDecision(decided, run.now()));
        run.narrator().logObservation(seen);
        rounds.decided(seen, decided);
        if (request.isPresent()) {
            // A command decides on each observation alone, so no answer of this round may reach the next one.
            memory = Memory.blank();
            rounds.forget();
            run.timers().cancelAll();
            request.get().answer().complete(seen);
            return this;
        }
        if (run.isPlan()) {
            // A plan only waits for time to pass, so that it can show what happens then.
            boolean early = decided instanceof Wait wait && wait.until() == Until.TIME_PASSES;
            return early ? rounds.waitFor("time to pass") : rounds.endRun(RunResult.planned(decided));
        }
        Duration left = Duration.between(run.now(), deadline);
        run.narrator().logDecision(decided, run.now(), run.isPeriodic() ? Optional.empty() : Optional.of(left));
        return enactor.carryOut(decided, draft.asked());
    }

    /** Ends the run with the cause if a handler throws. Otherwise the operator would only learn that an actor has stopped. */
    private final class ReportingBugs extends Receive<Command> {
        private final Receive<Command> receive;

        ReportingBugs(Receive<Command> receive) {
            this.receive = receive;
        }

        @Override
        public Behavior<Command> receiveMessage(Command message) throws Exception {
            try {
                return receive.receiveMessage(message);
            } catch (RuntimeException e) {
                log.error("unexpected error in a round", e);
                return endWithBug(e.toString());
            }
        }

        @Override
        public Behavior<Command> receiveSignal(Signal signal) throws Exception {
            return receive.receiveSignal(signal);
        }
    }
}
