package io.etcdaws.simulation.program;

import io.etcdaws.Samples;
import io.etcdaws.backup.EarlierBackupSearch;
import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.peersfile.PeersFileParser;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.round.ReadOnlyObserver;
import io.etcdaws.membership.round.Reconciler;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.round.ports.ReconcilerPorts.Sources;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import io.etcdaws.platform.os.CounterClock;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.Guard;
import io.etcdaws.simulation.LocalReadFault;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.checker.Violation;
import io.etcdaws.simulation.time.VirtualTime;
import io.etcdaws.startup.wiring.PeriodicMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * One running copy of the program, assembled as in {@code membership.ActorAssembly} but with simulated HTTP and disk. After a crash
 * it receives nothing, but the requests it has sent are still delivered.
 */
public final class Program {
    public static final Duration INTERVAL = Duration.ofSeconds(30);
    public static final Duration TAKE_OVER_AFTER = INTERVAL.multipliedBy(3);
    static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(5);
    public static final Duration REMOVE_AFTER = Duration.ofSeconds(20);
    public static final Duration REPLACE_TIMEOUT = Duration.ofSeconds(90);
    static final Duration LEARNER_TIMEOUT = Duration.ofSeconds(40);

    private static final PeersFileSettings FILE_SETTINGS = Defaults.PEERS_FILE
            .with("path", Path.of("/etc/sysconfig/etcd-peers"))
            .with("dataDirectory", Optional.of(Path.of("/var/lib/etcd")))
            .build();
    private static final AwsSettings AWS_SETTINGS = Defaults.AWS
            .with("group.launchHook", Optional.of("launch"))
            .with("group.terminateHook", Optional.of("terminate"))
            .build();

    public final SimulatedInstance machine;
    public final long startedAt;
    private final Simulation world;
    private final RandomGenerator random;
    private final MonotonicClock clock;
    private final VirtualTime.Stoppable process;
    private final ActorRef<?> actor;
    private final Map<String, Boolean> fittingFiles = new HashMap<>();
    private final Map<String, Optional<InitialCluster>> parsedFiles = new HashMap<>();
    public final JobPorts jobPorts;
    private boolean alive = true;
    private int callsUntilCrash = -1;
    private int callsUntilPause = -1;
    private long pause;
    private long pausedAt = VirtualTime.NEVER;
    private long missedAt = VirtualTime.NEVER;
    private long firstLookUpAt = VirtualTime.NEVER;
    private long lastLookUpAt = VirtualTime.NEVER;
    private Set<Guard> firedBefore = Set.of();

    /** When the current or most recent round began. */
    public long roundBegan;

    /** When the last round ended. */
    public long roundEnded = VirtualTime.NEVER;

    /** When a round last saw the member on this node serve. */
    public long sawMemberAt = VirtualTime.NEVER;

    public boolean inRound = true;

    /** When a fault last cost it the answer to a call beside the rounds. */
    public long maintenanceFailedAt = VirtualTime.NEVER;

    /** When its last comparison before a vote began; {@code Long.MAX_VALUE} if it has made none. */
    public long comparedAt = Long.MAX_VALUE;

    /** When it was told to reload; {@code Long.MAX_VALUE} once it runs with the new settings. */
    public long reloadedAt = Long.MAX_VALUE;

    /** When its rounds began with the present settings. */
    public long configuredAt;

    /** Whether the file was in place before this round. */
    public boolean settledBefore;

    public @Nullable RoundResult last;

    /** The last observation, also if later rounds had none. */
    Optional<Observation> lastSeen = Optional.empty();

    /** The instances in AWS's last answer to a scan of the group. */
    public Set<InstanceId> listedByAws = Set.of();

    /** What a command does with its observation. It may block, and returns how the command ends. */
    @Nullable
    Function<Observation, Runnable> afterObserving;

    private final Mode mode;
    private final Consumer<Optional<Observation>> observed;

    /** Starts the program. In plan mode, it passes on its observation, or empty on failure. */
    public Program(Simulation world, SimulatedInstance machine, Mode mode, Consumer<Optional<Observation>> observed) {
        this.observed = observed;
        this.world = world;
        this.machine = machine;
        this.mode = mode;

        this.startedAt = world.time.now();
        this.roundBegan = startedAt;
        this.random = new SplittableRandom(world.random.nextLong());
        this.process = new VirtualTime.Stoppable(() -> machine.wallAhead);
        this.clock = new CounterClock(() -> world.time.wallClock(process), world.actors.fibers::nanoTime);
        CompletableFuture<RunResult> outcome = new CompletableFuture<>();
        this.jobPorts = new JobPorts(world, this, clock);
        Behavior<?> behavior = switch (mode) {
            case PERIODIC -> jobPorts.periodicMode(this::reconciler, outcome);
            case ONCE -> reconciler(Optional.empty(), outcome);
            case PLAN -> command(outcome);
        };
        this.actor = world.actors.start(behavior, process);
        CompletionStage<RunResult> end = outcome;
        end.whenComplete(this::ended);
    }

    private Behavior<Reconciler.Command> reconciler(
            Optional<ClusterId> seenEarlier, CompletableFuture<RunResult> outcome) {
        reloadedAt = Long.MAX_VALUE;
        configuredAt = world.time.now();
        AwsPort aws = new AwsPort(world, this);
        EtcdPort etcd = new EtcdPort(world, this);
        DiskPort disk = new DiskPort(world, this);
        return Reconciler.create(ports(aws, etcd, disk), actuators(aws, etcd, disk), seenEarlier, outcome);
    }

    /** A command that observes once. */
    private Behavior<Observation> command(CompletableFuture<RunResult> failure) {
        ReconcilerPorts ports = ports(new AwsPort(world, this), new EtcdPort(world, this), new DiskPort(world, this));
        return Behaviors.setup(context -> {
            context.spawnAnonymous(ReadOnlyObserver.create(ports, failure))
                    .tell(new ReadOnlyObserver.Look(Set.of(), context.getSelf()));
            return Behaviors.receiveMessage(seen -> {
                if (alive && afterObserving != null) {
                    continueWith(seen, afterObserving);
                } else if (alive) {
                    die();
                    observed.accept(Optional.of(seen));
                }
                return Behaviors.same();
            });
        });
    }

    private void continueWith(Observation seen, Function<Observation, Runnable> work) {
        var _ = Threads.start("command", () -> work.apply(seen))
                .result()
                .whenComplete((print, failure) -> deliver(() -> {
                    die();
                    Objects.requireNonNull(print, () -> "the command has failed: " + failure)
                            .run();
                }));
    }

    /** As after SIGHUP. */
    public void reload() {
        deliver(() -> {
            reloadedAt = world.time.now();
            actor.<PeriodicMode.Command>unsafeUpcast().tell(new PeriodicMode.Reload());
        });
    }

    void wantRound() {
        deliver(() -> actor.<PeriodicMode.Command>unsafeUpcast().tell(new PeriodicMode.RoundWanted()));
    }

    private ReconcilerPorts ports(AwsPort aws, EtcdPort etcd, DiskPort disk) {
        return new ReconcilerPorts(
                policy(),
                settings(mode),
                clock,
                this::jittered,
                disk,
                this::onDisk,
                jobPorts.jobs::agreement,
                sources(aws, etcd),
                new ReconcilerPorts.Reports(jobPorts.conditions, new Listener()));
    }

    private Sources sources(AwsPort aws, EtcdPort etcd) {
        return new Sources(
                MetadataReader.create(aws, AWS_SETTINGS, random),
                subscriber -> TerminationNoticeWatcher.create(aws, Duration.ofSeconds(10), subscriber, random),
                GroupScanner.create(aws, AWS_SETTINGS, AWS_SETTINGS.calls().scanMaxAge(), clock, random),
                peer -> PeerProber.create(etcd, peer, PROBE_TIMEOUT),
                Samples::endpoint,
                mode == Mode.PLAN
                        ? EarlierBackupSource.UNUSED
                        : new EarlierBackupSearch(
                                _ -> world.store.portOf(this),
                                AWS_SETTINGS.calls().timeout()));
    }

    private Actuators actuators(AwsPort aws, EtcdPort etcd, DiskPort disk) {
        return new Actuators(
                PeersFileWriter.create(disk, FILE_SETTINGS),
                Props.empty(),
                Optional.empty(),
                self -> MembershipChanger.create(etcd, self.id() + " at " + self.address(), CHANGE_TIMEOUT),
                etcd::appendToLog,
                Optional.of(this::compare),
                aws,
                aws,
                jobPorts.lastSnapshots());
    }

    private MemberDataComparison compare(Observation seen, ClusterView view) {
        comparedAt = world.time.now();
        return new MemberHashComparer(new MaintenancePort(world, this), Samples::endpoint).beforeVote(seen, view);
    }

    public DecisionPolicy policy() {
        DecisionPolicy usual = Samples.policy(
                DecisionPolicy.Role.MEMBER,
                world.plan.has(Option.JOIN_AS_VOTER) ? DecisionPolicy.JoinAs.VOTER : DecisionPolicy.JoinAs.AUTO,
                REMOVE_AFTER,
                machine.givenUp,
                Optional.of(new DecisionPolicy.RestoreFrom(OldBackup.URL, false))
                        .filter(_ -> world.plan.has(Option.RESTORE_FROM)),
                mode == Mode.PERIODIC
                        ? Optional.of(Defaults.PERIODIC
                                .with("learnerTimeout", LEARNER_TIMEOUT)
                                .with("replaceTimeout", REPLACE_TIMEOUT)
                                .with("takeOverAfter", TAKE_OVER_AFTER)
                                .build())
                        : Optional.empty());
        return world.plan.has(Option.WAIT_IF_BACKUP_EXISTS) ? Samples.waitingIfBackupExists(usual) : usual;
    }

    static ReconcileSettings settings(Mode mode) {
        return Defaults.RECONCILE
                .with("mode", mode)
                .with("interval", INTERVAL)
                .with("lookUpMaxAge", AWS_SETTINGS.calls().scanMaxAge())
                .with("pollDelay", Duration.ofSeconds(2))
                .with("pollDelayMax", Duration.ofSeconds(4))
                .with("refusals", 5)
                .build();
    }

    /** Remembers the answer, because every round reads the file twice. */
    boolean fitsSettings(String peersFile) {
        return fittingFiles.computeIfAbsent(peersFile, text -> PeersFileParser.fits(text, FILE_SETTINGS));
    }

    Optional<InitialCluster> parse(String peersFile) {
        return parsedFiles.computeIfAbsent(peersFile, PeersFileParser::parse);
    }

    private void onDisk(Runnable work) {
        if (machine.readFaults.contains(LocalReadFault.ALL_ARE_SLOW)) {
            deliverAfter(LocalReadFault.SLOW_MILLIS, work);
        } else {
            work.run();
        }
    }

    private Duration jittered(Duration pause) {
        return Duration.ofMillis((long) (pause.toMillis() * (0.9 + 0.2 * random.nextDouble())));
    }

    // Crashes and pauses.

    public boolean isPeriodic() {
        return mode == Mode.PERIODIC;
    }

    public boolean alive() {
        return alive;
    }

    /** Schedules a crash after the given number of external calls. */
    public void crashAfter(int calls) {
        callsUntilCrash = calls;
    }

    /** Schedules a pause after the given number of calls in the next membership change. */
    public void pauseInChange(int calls, long millis) {
        callsUntilPause = calls;
        pause = millis;
    }

    /** Counts a call of a membership change. */
    void countCallOfChange() {
        if (alive && callsUntilPause >= 0 && callsUntilPause-- == 0) {
            pause(pause);
        }
    }

    /** Counts a call. Returns whether the program is still alive to make it. */
    boolean countCall() {
        if (alive && callsUntilCrash >= 0 && callsUntilCrash-- == 0) {
            world.crash(this);
        }
        return alive;
    }

    /** Delivers an answer. A paused program gets it when it resumes, and a dead one never does. */
    void deliver(Runnable answer) {
        world.time.as(process, () -> {
            if (alive) {
                answer.run();
            }
        });
    }

    void deliverAfter(long millis, Runnable answer) {
        world.time.after(millis, () -> deliver(answer));
    }

    /** Pauses the program. It resumes later, unaware of the pause. */
    public void pause(long millis) {
        world.note(machine.id.value(), "the program is paused");
        pausedAt = world.time.now();
        world.time.stop(process);
        world.time.after(millis, this::resume);
    }

    /** Resumes the program and delivers everything that arrived during the pause. */
    public void resume() {
        if (process.stopped()) {
            world.note(machine.id.value(), "the program goes on");
            pausedAt = world.time.now();
            if (isPeriodic()) {
                world.steadiness.periodicModeGoesOn();
            }
            world.time.resume(process);
        }
    }

    /** Whether it has been paused at any time since that moment. */
    public boolean pausedSince(long moment) {
        return process.stopped() || pausedAt >= moment;
    }

    /** Kills the program, so that it receives nothing more. */
    public void die() {
        if (alive) {
            alive = false;
            unlock();
            world.actors.fibers.kill(process);
            world.actors.stop(actor);
        }
    }

    void unlock() {
        if (machine.lockedBy == this) {
            machine.lockedBy = null;
        }
    }

    void looksUp() {
        lastLookUpAt = world.time.now();
        if (firstLookUpAt < roundBegan) {
            firstLookUpAt = lastLookUpAt;
        }
    }

    /** Whether this round was repeating a call to EC2 at that moment, after it had probed its peers. */
    public boolean repeatedLookUpAt(long moment) {
        return firstLookUpAt >= roundBegan && firstLookUpAt <= moment && moment < lastLookUpAt;
    }

    /** Records that lost or late messages hid an etcd that would have answered. */
    void missed() {
        missedAt = world.time.now();
    }

    /** Whether {@link #missed} was called since that moment. */
    public boolean missedSince(long moment) {
        return missedAt >= moment;
    }

    /** The guards that fired in this round but not in the previous one. */
    public Set<Guard> newlyFired(Set<Guard> fired) {
        Set<Guard> newly = EnumSet.noneOf(Guard.class);
        newly.addAll(fired);
        newly.removeAll(firedBefore);
        firedBefore = fired;
        return newly;
    }

    private void ended(@Nullable RunResult outcome, @Nullable Throwable failure) {
        if (!alive) {
            return;
        }
        if (mode == Mode.PLAN) {
            die();
            observed.accept(Optional.empty());
            return;
        }
        if (outcome == null || outcome.exitCode() == ExitCode.BUG) {
            String how = outcome == null ? String.valueOf(failure) : outcome.message();
            world.fail(new Violation("TheProgramNeverBreaks", this + ": " + how));
            return;
        }
        alive = false;
        unlock();
        world.actors.fibers.kill(process);
        world.ended(this, outcome);
    }

    @Override
    public String toString() {
        return "program on " + machine.id;
    }

    private final class Listener implements RoundListener {
        @Override
        public void began(MonotonicTime at) {
            roundBegan = world.time.now();
            inRound = true;
        }

        @Override
        public void ended(RoundResult round) {
            if (alive) {
                last = round;
                lastSeen = round.observation().or(() -> lastSeen);
                inRound = false;
                roundEnded = world.time.now();
                if (round.observation()
                        .filter(seen -> seen.ownEtcd() instanceof PeerState.Serving)
                        .isPresent()) {
                    sawMemberAt = roundEnded;
                }
                jobPorts.jobs.ended(round);
                world.round(Program.this, round);
                settledBefore = round.settled();
            }
        }
    }

    public Optional<Decision> decision() {
        return Optional.ofNullable(last).flatMap(RoundResult::decision);
    }
}
