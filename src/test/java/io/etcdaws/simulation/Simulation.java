package io.etcdaws.simulation;

import io.etcdaws.membership.round.RunResult;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.BootstrapIds;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.aws.AwsModel;
import io.etcdaws.simulation.aws.HookModel;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.aws.StoreModel;
import io.etcdaws.simulation.cause.NoAdviceStopsAHealthyMajority;
import io.etcdaws.simulation.cause.StatusNamesTheCause;
import io.etcdaws.simulation.checker.AskingTwiceChangesNothing;
import io.etcdaws.simulation.checker.AutomaticRecoveries;
import io.etcdaws.simulation.checker.BeginsWithItsBackupOnce;
import io.etcdaws.simulation.checker.ChangeInvariants;
import io.etcdaws.simulation.checker.CommonExcuses;
import io.etcdaws.simulation.checker.Convergence;
import io.etcdaws.simulation.checker.DataInvariants;
import io.etcdaws.simulation.checker.Disputes;
import io.etcdaws.simulation.checker.Excuse;
import io.etcdaws.simulation.checker.FormingInvariants;
import io.etcdaws.simulation.checker.HandWorkInvariants;
import io.etcdaws.simulation.checker.Invariant;
import io.etcdaws.simulation.checker.JobInvariants;
import io.etcdaws.simulation.checker.LifecycleInvariants;
import io.etcdaws.simulation.checker.LossCostsSeconds;
import io.etcdaws.simulation.checker.LostClusterComesBack;
import io.etcdaws.simulation.checker.MomentsAreExact;
import io.etcdaws.simulation.checker.NoEmptyClusterBesideBackup;
import io.etcdaws.simulation.checker.NoStepHasCostTheQuorum;
import io.etcdaws.simulation.checker.NoWaitHasCostTheQuorum;
import io.etcdaws.simulation.checker.ProgressInvariants;
import io.etcdaws.simulation.checker.RebuildInvariants;
import io.etcdaws.simulation.checker.RecentChanges;
import io.etcdaws.simulation.checker.ServingClusterHasBackup;
import io.etcdaws.simulation.checker.StallCostsNoMember;
import io.etcdaws.simulation.checker.UnreachableMemberStaysOut;
import io.etcdaws.simulation.checker.Violation;
import io.etcdaws.simulation.checker.WrongSnapshotsAreMarked;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.EtcdApi;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.etcd.Transcript;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.program.Launcher;
import io.etcdaws.simulation.program.Launcher.PeersFileText;
import io.etcdaws.simulation.program.Program;
import io.etcdaws.simulation.program.RealFiles;
import io.etcdaws.simulation.program.RestoreRun;
import io.etcdaws.simulation.recovery.RecoveryFaults;
import io.etcdaws.simulation.time.Fibers;
import io.etcdaws.simulation.time.VirtualActors;
import io.etcdaws.simulation.time.VirtualTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One schedule: a group of machines, each with the real program and a modelled etcd, from the first instance's launch
 * until all faults have stopped and the group has converged. One thing happens at a time, and in the same way each
 * time.
 */
public final class Simulation implements EtcdModel.Watcher {
    /** How long after the last fault the group may take to converge, in milliseconds. */
    public static final long PATIENCE = 600_000;

    private static final long BOOT = 1_500;
    private static final long ETCD_RESTART = 2_000;
    private static final long WRITE_EVERY = 4_000;
    private static final int MOST_EVENTS = 400_000;

    public final Plan plan;
    public final VirtualActors actors;
    public final VirtualTime time;
    public final RandomGenerator random;
    public final Network network;
    public final CallFaults calls;
    public final EtcdModel etcd;
    public final EtcdApi api;
    public final AwsModel aws = new AwsModel(this);
    public final HookModel hooks = new HookModel(this);
    public final StoreModel store = new StoreModel(this);
    public final Clients clients;
    public final RealFiles files = new RealFiles();
    public final MomentsAreExact moments;
    public final Launcher launcher;
    public final Coverage coverage;
    public final Convergence convergence = new Convergence(this);
    public final Recovery recovery = new Recovery(this);
    public final CommonExcuses excusedBy = new CommonExcuses(this);
    public final RecentChanges recent = new RecentChanges(this);
    public final Disputes disputes = new Disputes(this);
    final AskingTwiceChangesNothing askingTwice = new AskingTwiceChangesNothing(this);
    public final BadData badData = new BadData(this);
    public final DiskFaults diskFaults = new DiskFaults(this);
    public final Steadiness steadiness = new Steadiness(this);
    public final LossCostsSeconds losses = new LossCostsSeconds(this);
    public final WrongSnapshotsAreMarked wrongSnapshots = new WrongSnapshotsAreMarked(this);
    public final BeginsWithItsBackupOnce firstRestores = new BeginsWithItsBackupOnce(this);
    public final AutomaticRecoveries recoveries = new AutomaticRecoveries(this);
    public final LostClusterComesBack comeback = new LostClusterComesBack(this);
    public final RecoveryFaults recoveryFaults = new RecoveryFaults(this);
    public final HandWork handWork = new HandWork(this);
    public final List<InFlight> inFlight = new ArrayList<>();

    /** Clusters that operators have formed by mistake. */
    public final Set<ClusterId> strays = new HashSet<>();

    /** Machines outside AWS. */
    public final List<SimulatedInstance> outsiders = new ArrayList<>();

    /** Whether all faults have stopped. */
    public boolean quiet;

    /** Whether an etcd has exited because its log does not match the leader's. */
    boolean panicked;

    public final Operator operator = new Operator(this);
    private final ServingClusterHasBackup backup = new ServingClusterHasBackup(this);
    private final NoStepHasCostTheQuorum steps = new NoStepHasCostTheQuorum(this);
    private final NoWaitHasCostTheQuorum waits = new NoWaitHasCostTheQuorum(this);
    private final Faults faults = new Faults(this);
    private final List<Invariant> invariants = Stream.of(
                    new FormingInvariants(this).all(),
                    new ChangeInvariants(this).all(),
                    new DataInvariants(this).all(),
                    new RebuildInvariants(this).all(),
                    new HandWorkInvariants(this).all(),
                    new LifecycleInvariants(this).all(),
                    new JobInvariants(this).all(),
                    new ProgressInvariants(this).all(),
                    List.of(
                            new StallCostsNoMember(this),
                            steps,
                            waits,
                            new UnreachableMemberStaysOut(this),
                            losses,
                            disputes,
                            askingTwice,
                            wrongSnapshots,
                            firstRestores,
                            recoveries,
                            comeback,
                            new NoEmptyClusterBesideBackup(this),
                            new PlanDecidesLikePeriodicMode(),
                            new NoAdviceStopsAHealthyMajority(this),
                            new StatusNamesTheCause(this)))
            .flatMap(List::stream)
            .toList();
    private final @Nullable Consumer<String> transcript;
    private final List<Runnable> thawed = new ArrayList<>();
    private final Map<HostAddress, SimulatedInstance> named = new HashMap<>();
    private final Set<Excuse> excused = EnumSet.noneOf(Excuse.class);
    private long disturbedAt = VirtualTime.NEVER;
    private long convergedAt = -1;
    private boolean needsOperator;
    private Optional<Violation> violation = Optional.empty();

    private Simulation(Plan plan, VirtualActors actors, Coverage coverage, @Nullable Consumer<String> transcript) {
        this.plan = plan;
        this.actors = actors;
        this.time = actors.time;
        this.coverage = coverage;
        this.transcript = transcript;
        this.random = new SplittableRandom(plan.seed());
        this.network = new Network(time);
        this.calls = new CallFaults(time, random);
        this.etcd = new EtcdModel(time, network, random, plan.version(), this);
        this.clients = new Clients(this, plan.seed());
        this.moments = new MomentsAreExact(this);
        this.api = new EtcdApi(etcd);
        this.launcher = new Launcher(etcd, this::resolve);
    }

    /** Runs a schedule and returns its violation, if any. */
    static Optional<Violation> run(Plan plan, VirtualActors actors) {
        return run(plan, actors, new Coverage(), _ -> {});
    }

    /** Also tells each excuse that the schedule has needed, once. */
    public static Optional<Violation> run(Plan plan, VirtualActors actors, Coverage coverage, Consumer<Excuse> needed) {
        Simulation world = new Simulation(plan, actors, coverage, null);
        Optional<Violation> found = world.run();
        world.excused.forEach(needed);
        return found;
    }

    /** Runs a schedule and writes a transcript. */
    public static Optional<Violation> explain(Plan plan, VirtualActors actors, Consumer<String> transcript) {
        return new Simulation(plan, actors, new Coverage(), transcript).run();
    }

    private Optional<Violation> run() {
        Runnable realThreads = Threads.use(actors.fibers);
        try {
            begin();
            int events = 0;
            while (violation.isEmpty() && !over() && time.step(plan.quietAt() + PATIENCE)) {
                if (++events > MOST_EVENTS) {
                    fail(new Violation("EventsAreBounded", "more than " + MOST_EVENTS + " events"));
                }
            }
            each(Invariant::over);
            return violation;
        } catch (RuntimeException e) {
            crashed(e);
            return violation;
        } finally {
            aws.machines().forEach(machine -> List.copyOf(machine.programs).forEach(Program::die));
            actors.clear();
            realThreads.run();
            files.delete();
            coverage.schedules.increment();
            coverage.shipped.add(plan.isShipped() ? 1 : 0);
        }
    }

    /** Passes an event to all invariants. */
    public void each(Consumer<Invariant> event) {
        try {
            invariants.forEach(event);
            event.accept(moments);
        } catch (Violation found) {
            fail(found);
        } catch (RuntimeException e) {
            crashed(e);
        }
    }

    /** A failure of its seed, so that it can be shrunk and explained. */
    private void crashed(RuntimeException e) {
        fail(new Violation("NothingCrashes", e + " at " + List.of(e.getStackTrace())));
    }

    /** Stores the first violation, because futures swallow exceptions. */
    public void fail(Violation found) {
        if (violation.isEmpty()) {
            violation = Optional.of(found);
            note("world", "VIOLATED " + found.getMessage());
        }
    }

    /** Returns whether the excuse applies, and counts it if so. Ask only about a promise that is broken. */
    public boolean excuses(Excuse excuse, boolean applies) {
        if (applies && violation.isEmpty() && excused.add(excuse)) {
            note("world", "EXCUSED " + excuse);
        }
        return applies;
    }

    private void begin() {
        actors.fibers.started = coverage::started;
        note("world", plan.describe());
        aws.begin(plan.nodes());
        plan.steps().forEach(step -> time.after(step.at(), () -> faults.apply(step)));
        time.after(plan.quietAt(), this::stopFaults);
        time.after(WRITE_EVERY, this::write);
        everySecond();
    }

    private void everySecond() {
        steadiness.look();
        aws.machines().forEach(diskFaults::watch);
        losses.look();
        backup.look();
        steps.look();
        waits.look();
        if (plan.has(Option.RECOVERY)) {
            recoveries.look();
            comeback.look();
        }
        operator.restoreLostCluster();
        time.after(1_000, this::everySecond);
    }

    private boolean over() {
        boolean settled = !plan.has(Option.ONE_SHOT)
                ? convergedFor() > Program.INTERVAL.toMillis() * 5 / 4
                : time.now() > plan.quietAt() + 40_000
                        && (convergence.mismatch().isEmpty()
                                || recovery.needsPeriodicMode()
                                || recovery.needsOperator());
        // The need may have ended since the last round, for example with an election.
        needsOperator = needsOperator && recovery.needsOperator();
        return quiet
                && !(settled && operator.isBusy())
                && (settled || needsOperator)
                && invariants.stream().noneMatch(Invariant::isPending)
                && !recovery.isDueToServe();
    }

    private void stopFaults() {
        quiet = true;
        faults.stop();
        note("world", "all faults stop");
    }

    // Queries.

    /** The machine that currently has the address, inside or outside AWS. */
    public Optional<SimulatedInstance> machineAt(HostAddress address) {
        for (SimulatedInstance outsider : outsiders) {
            if (outsider.address.equals(address)) {
                return Optional.of(outsider);
            }
        }
        return aws.machineAt(address);
    }

    /** All machines, including terminated ones. */
    public List<SimulatedInstance> machines() {
        return Stream.concat(aws.machines().stream(), outsiders.stream()).toList();
    }

    /** The disks of all machines that have not terminated. */
    public Stream<DataDisk> survivingDisks() {
        return machines().stream().filter(it -> !it.state.terminal()).flatMap(it -> Stream.ofNullable(it.data));
    }

    /** Whether a process runs in the group, and not by an operator's mistake. */
    public boolean isOfGroup(SimulatedEtcd process) {
        return process.machine.inGroup && !strays.contains(process.disk.cluster);
    }

    /** Whether the group has expected the instance throughout the last {@code millis}. */
    public boolean wasExpectedFor(InstanceId id, long millis) {
        return aws.heldFor(
                millis, group -> group.find(id).filter(Instance::expected).isPresent());
    }

    // Disturbances.

    /** Records a machine or network event that the program could not foresee. */
    void disturbed() {
        disturbedAt = time.now();
        changed();
        etcd.wake();
    }

    /** Records an event that ends, freezes or thaws an etcd. */
    public void disturbed(SimulatedEtcd process) {
        recent.interrupted(process);
        disturbed();
    }

    public boolean disturbedSince(long moment) {
        return disturbedAt >= moment;
    }

    public void whenThawed(SimulatedEtcd process, Runnable arrival) {
        // A frozen process may read a buffered request when it resumes, even if the client has given up.
        if (random.nextBoolean()) {
            thawed.add(() -> {
                if (process.machine.etcd == process) {
                    arrival.run();
                }
            });
        }
    }

    public void thaw(SimulatedEtcd process) {
        process.frozen = false;
        disturbed(process);
        List<Runnable> arrivals = List.copyOf(thawed);
        thawed.clear();
        arrivals.forEach(Runnable::run);
    }

    // Machines.

    public void started(SimulatedInstance machine) {
        note(machine.id.value(), "boots at " + machine.address);
        machine.fileReady = false;
        machine.bootedAt = time.now();
        Optional.ofNullable(machine.data).ifPresent(data -> data.movedAway = false);
        takeOver(machine);
        restart(machine, BOOT);
        if (plan.has(Option.RESTORE_FROM)) {
            time.after(BOOT, () -> RestoreRun.first(this, machine));
        }
        if (plan.decidesStarts()) {
            time.after(BOOT, () -> startEtcd(machine));
        }
    }

    /** Makes an initial machine a member of an existing cluster with DNS names, whose operator has tagged the group. */
    private void takeOver(SimulatedInstance machine) {
        if (!plan.has(Option.DNS_NAMES)
                || named.size() == plan.nodes()
                || machine.givenName.isPresent()
                || machine.data != null) {
            return;
        }
        Map<String, List<PeerUrl>> urls = new TreeMap<>();
        for (int number = 1; number <= plan.nodes(); number++) {
            urls.put("etcd-" + number, List.of(PeerUrl.parse("http://etcd-" + number + ".example:2380")));
        }
        String name = "etcd-" + (named.size() + 1);
        List<PeerUrl> own = urls.getOrDefault(name, List.of());
        named.put(own.getFirst().host(), machine);
        machine.givenName = Optional.of(name);
        Entry root = etcd.root(new PeersFileText(true, name, urls, "operator").initial());
        machine.data = new DataDisk(root.state().cluster(), BootstrapIds.member(own, "operator"), List.of(), root);
        aws.tag(root.state().cluster().toString());
    }

    /** Resolves a DNS name to its machine's address. */
    public HostAddress resolve(HostAddress host) {
        SimulatedInstance machine = named.get(host);
        return machine == null ? host : machine.address;
    }

    public void changed() {
        convergedAt = -1;
    }

    /** A machine has been stopped or terminated, or its hardware has failed. */
    public void ended(SimulatedInstance machine) {
        note(machine.id.value(), "ends: " + machine.state + (machine.impaired ? ", impaired" : ""));
        halt(machine);
    }

    void startPeriodic(SimulatedInstance machine) {
        if (machine.runs() && !plan.has(Option.ONE_SHOT)) {
            startProgram(machine, Mode.PERIODIC);
        }
    }

    private void startProgram(SimulatedInstance machine, Mode mode) {
        Program program = new Program(this, machine, mode, _ -> {});
        machine.programs.add(program);
        if (!program.alive()) {
            // The disk alone has refused the start, before any time has passed.
            stop(program);
            return;
        }
        if (machine.pausedUntil > time.now()) {
            program.pause(machine.pausedUntil - time.now());
        }
    }

    /** Runs an operator's command as a fiber. */
    public void startCommand(VirtualTime.Stoppable process, Callable<?> command) {
        time.as(process, () -> {
            CompletionStage<?> end = Threads.start("command", command).result();
            end.whenComplete((_, failure) -> {
                if (failure != null && !(failure instanceof Fibers.Killed)) {
                    fail(new Violation("TheProgramNeverBreaks", failure + " at " + List.of(failure.getStackTrace())));
                }
            });
        });
    }

    void stop(Program program) {
        program.die();
        if (program.machine.programs.remove(program) && !program.isPeriodic()) {
            startEtcdLater(program.machine);
        }
    }

    /** The program dies between two steps; the service manager starts it again. */
    public void crash(Program program) {
        note(program.machine.id.value(), "the program crashes");
        stop(program);
        if (program.isPeriodic()) {
            restart(program.machine, 2_000 + random.nextLong(8_000));
        }
    }

    void restart(SimulatedInstance machine, long after) {
        time.after(after, () -> {
            if (machine.periodic().isEmpty()) {
                startPeriodic(machine);
            }
        });
    }

    public void ended(Program program, RunResult outcome) {
        note(program.machine.id.value(), "the program ends: " + outcome.message());
        stop(program);
        if (program.isPeriodic()) {
            restart(program.machine, 5_000);
        } else if (outcome.exitCode() == ExitCode.DONE) {
            program.machine.decider = program;
            if (!askingTwice.asksAgain(program.machine)) {
                launchEtcd(program.machine);
            }
        } else {
            askingTwice.refused(program.machine, outcome.message());
        }
    }

    /**
     * Models the service manager. A one-shot run first decides how etcd starts, unless periodic mode has already done
     * so.
     */
    void startEtcd(SimulatedInstance machine) {
        if (!machine.runs()
                || machine.etcd != null
                || machine.programs.size() > machine.periodic().size()) {
            return;
        }
        if (machine.etcdDisabledUntil > time.now() || machine.hasData(data -> data.movedAway)) {
            startEtcdLater(machine);
        } else if (plan.decidesStarts()) {
            startProgram(machine, Mode.ONCE);
        } else if (machine.fileReady && machine.pausedUntil > time.now()) {
            startEtcdLater(machine);
        } else if (machine.fileReady) {
            launchEtcd(machine);
        }
    }

    private void launchEtcd(SimulatedInstance machine) {
        if (!machine.runs() || machine.etcd != null || machine.peersFile == null) {
            return;
        }
        each(invariant -> invariant.launches(machine));
        Optional<String> refusal = launcher.start(machine);
        DataDisk data = machine.data;
        if (refusal.isPresent() || data == null) {
            note(machine.id.value(), "etcd does not start: " + refusal.orElse("no data"));
            // The end of a one-shot run has already scheduled the next attempt. A second one would double them each
            // time.
            if (!plan.decidesStarts()) {
                startEtcdLater(machine);
            }
            return;
        }
        note(machine.id.value(), "etcd starts as " + data.self + " of cluster " + data.cluster);
        if (machine.inGroup) {
            changed();
        }
    }

    public void startEtcdLater(SimulatedInstance machine) {
        time.after(ETCD_RESTART + random.nextLong(3_000), () -> startEtcd(machine));
    }

    // Events.

    public void round(Program program, RoundResult round) {
        coverage.round(round, program.policy(), program.newlyFired(Guard.fired()));
        if (transcript != null) {
            note(program.machine.id.value(), Transcript.round(round));
        }
        if (round.settled() && !program.machine.fileReady && !plan.decidesStarts()) {
            program.machine.fileReady = true;
            time.after(200, () -> startEtcd(program.machine));
        }
        if (quiet) {
            round.decision().ifPresent(decision -> operator.react(program.machine, decision, round.conditions()));
            lookForConvergence();
            needsOperator = time.now() > plan.quietAt() + 60_000 && recovery.needsOperator();
        }
        each(invariant -> invariant.round(program, round));
        round.observation().ifPresent(seen -> each(invariant -> invariant.observed(program, seen)));
    }

    public void reboot(SimulatedInstance machine) {
        halt(machine);
        started(machine);
    }

    void killPrograms(SimulatedInstance machine) {
        List.copyOf(machine.programs).forEach(this::stop);
        Optional.ofNullable(machine.restore).ifPresent(RestoreRun::kill);
    }

    /** Kills all processes on a machine. */
    void halt(SimulatedInstance machine) {
        killPrograms(machine);
        machine.lockedByRestore = null;
        machine.reservedByRestore = null;
        Optional.ofNullable(machine.etcd).ifPresent(recent::interrupted);
        Optional.ofNullable(machine.etcd).ifPresent(etcd::kill);
        disturbed();
    }

    /** The program stops a machine's etcd, and the service manager restarts it. */
    public void endEtcd(SimulatedInstance machine) {
        Optional.ofNullable(machine.etcd).ifPresent(process -> {
            note(machine.id.value(), "ends etcd");
            each(invariant -> invariant.stops(machine));
            etcd.kill(process);
            startEtcdLater(machine);
        });
    }

    @Override
    public void committed(SimulatedEtcd leader, Entry entry, Optional<InFlight> flight) {
        each(invariant -> invariant.committed(leader, entry));
        Entry before = entry.before();
        if (before == null || before.state().members().equals(entry.state().members())) {
            return;
        }
        note("etcd", "members are now " + entry.state().members());
        if (flight.isEmpty()) {
            recent.operatorChangedMembers();
        }
        flight.ifPresent(sent -> {
            each(invariant -> invariant.changed(leader, entry, sent));
            if (sent.change() instanceof Remove remove && remove.member().voter()) {
                each(invariant -> invariant.removedVoter(leader, entry, sent, remove.member()));
            }
        });
    }

    @Override
    public void elected(SimulatedEtcd leader) {
        note(leader.machine.id.value(), "its etcd leads in term " + leader.disk.term);
        if (transcript != null && etcd.processesOf(leader.self()).count() > 1) {
            note("world", "a copy of the new leader runs");
        }
        each(invariant -> invariant.elected(leader));
    }

    @Override
    public void ready(SimulatedEtcd process) {
        note(process.machine.id.value(), "its etcd serves");
        process.machine.etcdError = Optional.empty();
        process.machine.startedWith = null;
        each(invariant -> invariant.ready(process));
    }

    @Override
    public void receivesDatabase(SimulatedEtcd follower) {
        if (follower.disk.last != null) {
            note(follower.machine.id.value(), "its etcd gets the leader's database");
        }
        disputes.receivesDatabase(follower);
    }

    @Override
    public void exited(SimulatedEtcd process, int code, String why) {
        note(process.machine.id.value(), "its etcd ends with " + code + ": " + why);
        panicked |= code == 2;
        process.machine.etcdError = Optional.of(why).filter(_ -> code != 0);
        startEtcdLater(process.machine);
        if (process.machine.inGroup) {
            disturbed(process);
        }
    }

    // A client that writes.

    private void write() {
        each(Invariant::tick);
        List<SimulatedEtcd> serving = etcd.processes().stream()
                .filter(process -> process.serves() && !strays.contains(process.disk.cluster))
                .toList();
        if (!serving.isEmpty() && !clients.stopped) {
            clients.write(serving.get(random.nextInt(serving.size())));
        }
        time.after(WRITE_EVERY / 2 + random.nextLong(WRITE_EVERY), this::write);
    }

    // Convergence.

    private void lookForConvergence() {
        if (!convergence.notConverged().isEmpty()) {
            changed();
        } else if (convergedAt < 0) {
            convergedAt = time.now();
            note("world", "converged");
        }
    }

    /** How long the group has been converged, in milliseconds; negative if it is not. */
    public long convergedFor() {
        return convergedAt < 0 ? -1 : time.now() - convergedAt;
    }

    /** A leader that serves with quorum, if there is one. */
    public Optional<SimulatedEtcd> leader() {
        return etcd.processes().stream()
                .filter(process -> process.leads() && etcd.healthy(process))
                .findFirst();
    }

    public void note(String who, String what) {
        if (transcript != null) {
            transcript.accept(String.format(Locale.ROOT, "%7.1fs  %-10s  %s", time.now() / 1000.0, who, what));
        }
    }
}
