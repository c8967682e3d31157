package io.etcdaws.reconcile;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.aws.AwsFailure.Kind;
import io.etcdaws.aws.GroupActions;
import io.etcdaws.aws.GroupScanner.Depth;
import io.etcdaws.aws.MetadataReader;
import io.etcdaws.aws.NoticeWatcher;
import io.etcdaws.etcd.MembershipChanger;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.Decider;
import io.etcdaws.membership.Decision;
import io.etcdaws.membership.Decision.Until;
import io.etcdaws.membership.Decision.Wait;
import io.etcdaws.membership.Describe;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.Group;
import io.etcdaws.membership.Node;
import io.etcdaws.membership.Notice;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.Policy;
import io.etcdaws.membership.Policy.Role;
import io.etcdaws.membership.Recheck;
import io.etcdaws.membership.Restart;
import io.etcdaws.peersfile.ChangeCommand;
import io.etcdaws.peersfile.ChangeCommandRunner;
import io.etcdaws.peersfile.PeersFileWriter;
import io.etcdaws.reconcile.Observer.ObservationFailed;
import io.etcdaws.reconcile.Observer.Observed;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs rounds: observe, decide, act. One-shot mode ends with the first final decision or a timeout; periodic mode runs until it is
 * stopped. Each round observes everything again, and the {@link Enactor} makes one change at most.
 */
public final class Reconciler extends AbstractBehavior<Reconciler.Command> {
    private static final Logger log = LoggerFactory.getLogger(Reconciler.class);

    public sealed interface Command {}

    /** Stop as soon as no change is under way and the operator's command does not run. */
    public record Finish() implements Command {}

    private record MetadataAnswered(MetadataReader.Reply reply) implements Command {}

    private record NoticesAnswered(NoticeWatcher.Event event) implements Command {}

    private record DataLookedAt(LocalFiles.Found found) implements Command {}

    private record GroupGlanced(BriefLook.Seen seen) implements Command {}

    private record FilesRead(LocalFiles.Found found) implements Command {}

    private record AnotherRunDecides() implements Command {}

    private record FilesUnusable(Throwable failure) implements Command {}

    private record ObserverAnswered(Observer.Reply reply) implements Command {}

    /** An action of the {@link Enactor} has ended. The next step is decided on this actor's thread. */
    record Acted(Supplier<Optional<Next>> next) implements Command {}

    /** The operator's command has exited. It runs in parallel with the rounds. */
    record CommandEnded(ChangeCommand.Result result) implements Command {}

    private record NextRound() implements Command {}

    private record HeartbeatDue() implements Command {}

    private record TimeIsUp() implements Command {}

    /**
     * The reconciler's collaborators.
     *
     * @param notices makes a watcher of this instance's termination notices
     * @param changer makes the actor that changes the membership for this node
     * @param changeCommand runs the operator's command after the file has changed, if there is one
     * @param endpoints where the etcd at an address of the group is asked
     * @param blocking where files are read
     * @param jitter makes a pause a little longer or shorter
     */
    public record Services(
            ActorRef<MetadataReader.Command> metadata,
            Function<ActorRef<NoticeWatcher.Event>, Behavior<NoticeWatcher.Command>> notices,
            Observer.Sources observing,
            Function<Node, Behavior<MembershipChanger.Command>> changer,
            GroupActions group,
            ActorRef<PeersFileWriter.Command> writer,
            Optional<ActorRef<ChangeCommandRunner.Command>> changeCommand,
            LocalFiles files,
            Function<Address, Endpoint> endpoints,
            Executor blocking,
            MonotonicClock clock,
            UnaryOperator<Duration> jitter,
            RoundListener listener) {
        /** The actors that must live as long as the run. */
        private List<ActorRef<?>> actors() {
            List<ActorRef<?>> actors = new ArrayList<>(List.of(metadata, observing.groupScanner(), writer));
            changeCommand.ifPresent(actors::add);
            return actors;
        }
    }

    private final TimerScheduler<Command> timers;
    private final Run run;
    private final Services services;
    private final LifecycleHooks hooks;
    private final Enactor enactor;
    private final CompletableFuture<Outcome> result;
    private final Instant deadline;

    private Optional<Node> self = Optional.empty();
    private Memory memory = Memory.blank();
    private Optional<LocalFiles.Found> local = Optional.empty();
    private Optional<Group> lastGroup = Optional.empty();
    private Optional<Instant> groupMissingSince = Optional.empty();
    private Optional<AwsFailure> withoutAws = Optional.empty();
    private Recheck recheck = Recheck.NONE;
    private boolean converged;
    private boolean noticesRead;
    private boolean noticedMeanwhile;
    private boolean finishing;

    private Reconciler(
            ActorContext<Command> context, TimerScheduler<Command> timers, Run run, CompletableFuture<Outcome> result) {
        super(context);
        this.timers = timers;
        this.run = run;
        this.services = run.services();
        this.hooks = new LifecycleHooks(run);
        this.enactor = new Enactor(context, run, hooks);
        this.result = result;
        this.deadline = run.now().plus(run.settings().timeout());
    }

    /**
     * Starts a reconciler.
     *
     * @param result completed when the run has ended
     */
    public static Behavior<Command> create(
            Services services, Policy policy, ReconcileSettings settings, CompletableFuture<Outcome> result) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            if (settings.mode() != Mode.PERIODIC) {
                timers.startSingleTimer(new TimeIsUp(), settings.timeout());
            }
            services.actors().forEach(context::watch);
            Reconciler reconciler = new Reconciler(context, timers, new Run(services, policy, settings), result);
            reconciler.begin();
            return reconciler;
        }));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(DataLookedAt.class, this::onDataLookedAt)
                .onMessage(GroupGlanced.class, this::onGroupGlanced)
                .onMessage(MetadataAnswered.class, this::onMetadataAnswered)
                .onMessage(NoticesAnswered.class, this::onNoticesAnswered)
                .onMessage(NextRound.class, this::onNextRound)
                .onMessage(FilesRead.class, this::onFilesRead)
                .onMessage(AnotherRunDecides.class, this::onAnotherRunDecides)
                .onMessage(FilesUnusable.class, unusable -> filesUnusable(unusable.failure()))
                .onMessage(ObserverAnswered.class, this::onObserverAnswered)
                .onMessage(Acted.class, acted -> goOn(enactor.ended(acted)))
                .onMessage(CommandEnded.class, this::onCommandEnded)
                .onMessage(HeartbeatDue.class, this::onHeartbeatDue)
                .onMessage(TimeIsUp.class, this::onTimeIsUp)
                .onMessage(Finish.class, this::onFinish)
                .onSignal(
                        ChildFailed.class,
                        failed -> end(RunResult.bug(failed.getCause().toString())))
                .onSignal(Terminated.class, this::onTerminated)
                .build();
    }

    private Mode mode() {
        return run.settings().mode();
    }

    // Start with own data.

    private void begin() {
        run.beginRound();
        if (mode() == Mode.PLAN || run.policy().role() == Role.PROXY) {
            readMetadata();
            return;
        }
        getContext()
                .pipeToSelf(
                        // Own data needs no certificates to start.
                        run.onDisk(services.files()::look),
                        (found, failure) -> failure == null ? new DataLookedAt(found) : new FilesUnusable(failure));
    }

    private Behavior<Command> onDataLookedAt(DataLookedAt looked) {
        local = Optional.of(looked.found());
        if (!looked.found().dataDirectory().holdsData()) {
            readMetadata();
            return this;
        }
        watched(getContext()
                .spawn(
                        BriefLook.create(
                                services.metadata(),
                                services.observing().groupScanner(),
                                getContext().messageAdapter(BriefLook.Seen.class, GroupGlanced::new)),
                        "brief-look"));
        return this;
    }

    private Behavior<Command> onGroupGlanced(GroupGlanced glanced) {
        BriefLook.Seen seen = glanced.seen();
        lastGroup = seen.group();
        return startAtOnce(seen.node(), local.orElseThrow().etcdEndedEarly()).orElseGet(() -> {
            readMetadata();
            return this;
        });
    }

    /** Lets etcd start with this node's own data, if that is known to be safe. */
    private Optional<Behavior<Command>> startAtOnce(Optional<Node> node, boolean etcdEndedEarly) {
        LocalFiles.Found found = local.orElseThrow();
        run.identify(node.map(Node::id).or(found::machine));
        return run.instance()
                .flatMap(instance -> Restart.decideWithoutPeers(
                        new Restart.Known(
                                instance,
                                node,
                                found.dataDirectory(),
                                node.map(found::peersFileOf).orElseGet(() -> found.peersFileOf(instance)),
                                lastGroup.flatMap(Group::clusterMark),
                                etcdEndedEarly),
                        run.policy()))
                .map(decided -> {
                    run.narrator().decided(decided, run.now(), Optional.empty());
                    return goOn(decided.accept(enactor));
                });
    }

    /** Without AWS, etcd can still start with its own data. */
    private Optional<Behavior<Command>> startWithoutAws() {
        boolean waits = !run.situation().settled()
                && mode() != Mode.PLAN
                && run.policy().role() == Role.MEMBER;
        return waits && local.isPresent() ? startAtOnce(self, false) : Optional.empty();
    }

    // Metadata.

    private void readMetadata() {
        services.metadata()
                .tell(new MetadataReader.Read(
                        getContext().messageAdapter(MetadataReader.Reply.class, MetadataAnswered::new)));
    }

    private Behavior<Command> onMetadataAnswered(MetadataAnswered answered) {
        if (answered.reply() instanceof MetadataReader.MetadataFailed failed) {
            return startWithoutAws().orElseGet(() -> fail(new RunResult(ExitCode.METADATA, failed.message())));
        }
        Node node = ((MetadataReader.Identified) answered.reply()).node();
        log.info("this node is {} at {} in {}", node.id(), node.address(), node.zone());
        self = Optional.of(node);
        run.identify(Optional.of(node.id()));
        enactor.use(watched(getContext().spawn(services.changer().apply(node), "membership-changer")));
        if (run.policy().role() == Role.PROXY) {
            return startRound();
        }
        ActorRef<NoticeWatcher.Event> replies =
                getContext().messageAdapter(NoticeWatcher.Event.class, NoticesAnswered::new);
        watched(getContext().spawn(services.notices().apply(replies), "notice-watcher"));
        return this;
    }

    /** The first round starts after the first reading: a terminating node must not join. */
    private Behavior<Command> onNoticesAnswered(NoticesAnswered answered) {
        onNotices(answered.event());
        if (noticesRead) {
            return this;
        }
        noticesRead = true;
        return startRound();
    }

    private void onNotices(NoticeWatcher.Event event) {
        if (event instanceof NoticeWatcher.NoticesUnknown unknown) {
            log.warn("cannot read termination notices: {}", unknown.message());
            return;
        }
        Optional<Notice> heard = ((NoticeWatcher.Noticed) event).notice();
        if (heard.equals(run.situation().notice())) {
            return;
        }
        run.change(situation -> situation.with(heard, run.now()));
        heard.ifPresent(notice -> log.warn("termination notice: {}", notice.detail()));
        if (run.isPeriodic()) {
            timers.startTimerWithFixedDelay(new HeartbeatDue(), LifecycleHooks.BETWEEN_HEARTBEATS);
        }
        if (timers.isTimerActive(NextRound.class)) {
            timers.startSingleTimer(NextRound.class, new NextRound(), Duration.ZERO);
        } else {
            noticedMeanwhile = true;
        }
    }

    private Behavior<Command> onHeartbeatDue(HeartbeatDue due) {
        lastGroup.ifPresent(group -> hooks.extendIfOverdue(self.orElseThrow(), group));
        return this;
    }

    // Observe.

    private Behavior<Command> onNextRound(NextRound next) {
        if (self.isEmpty()) {
            readMetadata();
            return this;
        }
        return startRound();
    }

    private Behavior<Command> startRound() {
        run.does("observing the group and its peers");
        hooks.beginRound();
        noticedMeanwhile = false;
        withoutAws = Optional.empty();
        if (!converged || run.situation().notice().isPresent()) {
            recheck = Recheck.NONE;
        }
        run.beginRound();
        // Also loads the current certificates for the probes.
        getContext()
                .pipeToSelf(
                        run.onDisk(this::lockAndRead),
                        (found, failure) -> failure != null
                                ? new FilesUnusable(failure)
                                : found.<Command>map(FilesRead::new).orElseGet(AnotherRunDecides::new));
        return this;
    }

    /** Locks the start of etcd against other etcd-aws processes on this machine. A plan changes nothing and needs no lock. */
    private Optional<LocalFiles.Found> lockAndRead() throws LocalFiles.Unusable {
        return mode() == Mode.PLAN || services.files().tryLock()
                ? Optional.of(services.files().read())
                : Optional.empty();
    }

    private Behavior<Command> onAnotherRunDecides(AnotherRunDecides another) {
        return goOn(enactor.waitFor("another etcd-aws process on this machine"));
    }

    private Behavior<Command> filesUnusable(Throwable failure) {
        if (failure instanceof LocalFiles.Unusable known) {
            return fail(new RunResult(ExitCode.CONFIGURATION, String.valueOf(known.getMessage())));
        }
        log.error("unexpected error while reading local files", failure);
        return end(RunResult.bug(failure.toString()));
    }

    private Behavior<Command> onFilesRead(FilesRead read) {
        local = Optional.of(read.found());
        return observe(Optional.empty());
    }

    /**
     * Starts an observation.
     *
     * @param last the group as it was seen last, to observe without AWS
     */
    private Behavior<Command> observe(Optional<Group> last) {
        ObservationDraft draft = new ObservationDraft(
                self.orElseThrow(),
                run.policy(),
                run.situation(),
                services.endpoints(),
                run.settings().lookUpMaxAge(),
                memory);
        watched(getContext()
                .spawnAnonymous(Observer.create(
                        services.observing(),
                        self.orElseThrow(),
                        draft,
                        recheck,
                        () -> run.onDisk(services.files()::read),
                        // A cluster that needed no change is only checked briefly.
                        converged ? Depth.LIGHT : Depth.FULL,
                        last,
                        services.clock(),
                        getContext().messageAdapter(Observer.Reply.class, ObserverAnswered::new))));
        return this;
    }

    /** AWS's answers may be delayed, so a group must fail to list this instance for a while before that counts. */
    private Behavior<Command> onObservationFailed(AwsFailure failure) {
        Optional<Group> last = run.observation().map(Observation::group).filter(group -> isInterrupted());
        if (last.isPresent()) {
            run.narrator()
                    .blocked(
                            failure.getMessage()
                                    + "; EC2 terminates this instance within two minutes, so this node uses the last answer",
                            run.now());
            withoutAws = Optional.of(failure);
            return observe(last);
        }
        boolean missing = failure.kind() == Kind.NOT_IN_GROUP || failure.kind() == Kind.NOT_FOUND;
        if (missing && !run.isPeriodic()) {
            Instant since = groupMissingSince.orElseGet(run::now);
            groupMissingSince = Optional.of(since);
            Duration confirmAfter = run.policy().confirmAfter();
            if (Duration.between(since, run.now()).compareTo(confirmAfter) < 0) {
                run.narrator()
                        .blocked(
                                failure.getMessage() + "; checking again for " + Describe.duration(confirmAfter)
                                        + ", because the answers of AWS may be delayed",
                                run.now());
                return goOn(enactor.waitFor("the group to list this instance"));
            }
        }
        return startWithoutAws().orElseGet(() -> fail(RunResult.of(failure)));
    }

    /**
     * Whether EC2 interrupts this spot instance. Then it only leaves the cluster, for which it does not need AWS.
     */
    private boolean isInterrupted() {
        return run.situation()
                .notice()
                .filter(notice -> notice.kind() == Notice.Kind.INTERRUPTED)
                .isPresent();
    }

    // Decide.

    private Behavior<Command> onObserverAnswered(ObserverAnswered answered) {
        if (answered.reply() instanceof ObservationFailed failed) {
            return onObservationFailed(failed.failure());
        }
        if (answered.reply() instanceof Observer.FilesUnusable unusable) {
            return filesUnusable(unusable.failure());
        }
        if (finishing) {
            return this;
        }
        if (withoutAws.isPresent() && !isInterrupted()) {
            return fail(RunResult.of(withoutAws.get()));
        }
        Observed observed = upToDate((Observed) answered.reply());
        Observation seen = observed.observation();
        Decision decided = Decider.decide(seen, run.policy());
        if (!recheck.allows(decided, seen)) {
            recheck = Recheck.NONE;
            return observe(withoutAws.map(failure -> seen.group()));
        }
        recheck = Recheck.after(run.round(), seen, decided);
        groupMissingSince = Optional.empty();
        lastGroup = Optional.of(seen.group());
        run.narrator().observed(seen);
        memory = observed.memory().with(observed.memory().periodic().withDecision(decided, run.now()));
        run.decided(seen, decided, local.flatMap(LocalFiles.Found::expiring));
        if (mode() == Mode.PLAN) {
            return finishPlan(decided);
        }
        run.narrator()
                .decided(
                        decided,
                        run.now(),
                        run.isPeriodic() ? Optional.empty() : Optional.of(Duration.between(run.now(), deadline)));
        return goOn(enactor.carryOut(decided, observed));
    }

    /** Adds a termination notice that arrived during the observation, so that a terminating node does not join first. */
    private Observed upToDate(Observed observed) {
        Observation seen = observed.observation();
        run.change(situation -> situation.shown(seen.lifecycle()));
        noticedMeanwhile = false;
        Situation situation = run.situation();
        return observed.with(
                seen.continuity().withNotice(situation.notice(), situation.noticedAt(), situation.transferred()));
    }

    /** A plan only waits for time to pass, so that it can show what happens then. */
    private Behavior<Command> finishPlan(Decision decided) {
        boolean early = decided instanceof Wait wait && wait.until() == Until.TIME_PASSES;
        return early ? goOn(enactor.waitFor("time to pass")) : end(RunResult.planned(decided));
    }

    // Rest, and the end.

    private Behavior<Command> goOn(Optional<Next> next) {
        if (next.isEmpty()) {
            return this;
        }
        if (next.get() instanceof Next.Rest rest) {
            return rest(rest, false);
        }
        return next.get() instanceof Next.Fail failed ? fail(failed.result()) : end(((Next.End) next.get()).result());
    }

    /** Ends one-shot mode; periodic mode tries again in the next round. */
    private Behavior<Command> fail(RunResult failure) {
        if (!run.isPeriodic()) {
            return end(failure);
        }
        Duration pause = hooks.orHeartbeat(run.pacing().afterFailure());
        run.narrator().failed(failure.message(), pause, run.now());
        return rest(new Next.Rest(failure.message(), false, pause), true);
    }

    private Behavior<Command> rest(Next.Rest rest, boolean failed) {
        // A spot instance has two minutes left, so its notice starts the next round at once.
        Duration pause = noticedMeanwhile ? Duration.ZERO : hooks.orHeartbeat(rest.pause());
        converged = rest.converged();
        services.files().unlock();
        run.endRound(rest.result(), failed, rest.converged(), pause);
        if (finishing) {
            return endUnlessBusy();
        }
        if (pause.isZero()) {
            return startRound();
        }
        timers.startSingleTimer(NextRound.class, new NextRound(), pause);
        return this;
    }

    private Behavior<Command> onCommandEnded(CommandEnded ended) {
        Optional<Next> next = enactor.ended(ended);
        return next.isEmpty() && finishing ? endUnlessBusy() : goOn(next);
    }

    private Behavior<Command> onFinish(Finish finish) {
        finishing = true;
        timers.cancel(NextRound.class);
        return endUnlessBusy();
    }

    private Behavior<Command> endUnlessBusy() {
        return enactor.isBusy() ? this : end(new RunResult(ExitCode.DONE, "stopped"));
    }

    private Behavior<Command> onTimeIsUp(TimeIsUp timeIsUp) {
        Duration timeout = run.settings().timeout();
        if (self.isEmpty()) {
            return end(RunResult.timedOutUnidentified(timeout));
        }
        Optional<Decision> decision = run.decision();
        return end(
                mode() == Mode.PLAN && decision.isPresent()
                        ? RunResult.planned(decision.get())
                        : RunResult.timedOut(timeout, decision, run.doing()));
    }

    /** Watches a child, because a run would wait for a dead one until it times out. */
    private <T> ActorRef<T> watched(ActorRef<T> child) {
        getContext().watch(child);
        return child;
    }

    private Behavior<Command> onTerminated(Terminated terminated) {
        // Observers stop after each round; the others must not.
        return services.actors().contains(terminated.getRef())
                ? end(RunResult.bug(terminated.getRef().path().name() + " stopped unexpectedly"))
                : this;
    }

    private Behavior<Command> end(RunResult ending) {
        services.files().unlock();
        result.complete(new Outcome(ending.exitCode(), ending.message(), run.observation(), run.decision()));
        return Behaviors.stopped();
    }
}
