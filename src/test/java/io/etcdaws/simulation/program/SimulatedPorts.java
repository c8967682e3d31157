package io.etcdaws.simulation.program;

import io.etcdaws.Samples;
import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.ports.GroupStores;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.ports.RestoreRunningException;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.MachineBoot;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.SnapshotConfirmation;
import io.etcdaws.backup.snapshot.SnapshotConfirmer;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.etcd.DatabaseQuota;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.RestoreTargetData;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.AwsModel;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.EtcdStream;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a restore that runs and one that is only planned have in common: the store, etcd's tools, and the terminal. */
@SuppressWarnings("ReferenceEquality") // a lock belongs to one process
abstract class SimulatedPorts
        implements RestorePorts.Aws, RestorePorts.Peers, GroupStores, RestorePorts.Machine, RestorePorts.Operator {
    final Simulation world;
    final SimulatedInstance machine;
    private @Nullable Program observer;

    SimulatedPorts(Simulation world, SimulatedInstance machine) {
        this.world = world;
        this.machine = machine;
    }

    abstract SnapshotStore store();

    /** Lets a step take that long. */
    abstract void pass(long millis);

    /** Makes each pause of the current fiber a step, at which a fault can strike, until the returned action runs. */
    final Runnable takeStepsAtPauses() {
        return world.actors.fibers.sleepWith(time -> pass(time.toMillis()));
    }

    final RestoreExecutor restore(Path directory, RestoreTargetData data, RestoreExecutor.Invocation request)
            throws IOException {
        return new RestoreExecutor(ports(), tool(), target(directory, data), request);
    }

    public final EtcdSnapshotTool tool() {
        return new EtcdSnapshotTool(Path.of("etcdutl"), command -> {
            pass(0);
            return ToolsModel.etcdutl(command);
        });
    }

    static RestoreExecutor.Target target(Path directory, RestoreTargetData data) {
        return new RestoreExecutor.Target(directory, data, Samples.policy(DecisionPolicy.Role.MEMBER, false), false);
    }

    /** With {@code --yes}. */
    static RestoreExecutor.Invocation request(String source, PointInTime until, boolean replace, boolean acceptsLoss) {
        return RestoreExecutor.Invocation.unattended(
                RestoreRequest.of(source)
                        .at(until)
                        .with(RestoreOption.REPLACE, replace)
                        .with(RestoreOption.ACCEPT_LOSS, acceptsLoss),
                Duration.ofMinutes(2));
    }

    @Override
    public Optional<SnapshotRepository> snapshots(Observation seen) {
        return Optional.of(SnapshotRepository.of(store(), seen.group().name()))
                .filter(_ -> world.plan.has(Plan.Option.SNAPSHOTS));
    }

    @Override
    public Optional<URI> configuredLocation() {
        return Optional.of(URI.create("s3://bucket")).filter(_ -> world.plan.has(Plan.Option.SNAPSHOTS));
    }

    @Override
    public SnapshotStore store(URI location) {
        return OldBackup.URL.startsWith(location.toString()) ? OldBackup.open(world) : store();
    }

    @Override
    public InputStream standardInput() {
        return InputStream.nullInputStream();
    }

    /** The model has no users. */
    @Override
    public OptionalLong usersVersion(HostAddress member) {
        return OptionalLong.of(0);
    }

    @Override
    public void requireMemory(long size) {}

    @Override
    public Optional<String> serveInScratch(Path dataDirectory) {
        pass(500);
        return Optional.empty();
    }

    @Override
    public ChangeReplayer replay(EtcdSnapshotTool tool) {
        return new ChangeReplayer(tool, (directory, _, _, hash) -> {
            pass(500);
            return ToolsModel.applyLog(directory, hash.map(RecordedKeyHash::revision));
        });
    }

    @Override
    public void say(String line) {
        pass(0);
        world.note("restore", RealFiles.withoutRandomNames(line).replaceAll("\n *", " "));
    }

    @Override
    public Progress progress(String label) {
        return new Progress(label);
    }

    @Override
    public boolean confirm(String question) {
        return true;
    }

    @Override
    public Map<HostAddress, PeerState> probe(Set<HostAddress> addresses) {
        pass(5);
        return addresses.stream()
                .collect(Collectors.toMap(
                        it -> it,
                        it -> reaches(world.resolve(it))
                                ? world.api.probe(world.resolve(it))
                                : new PeerState.Silent("no answer")));
    }

    @Override
    public OptionalLong revision(HostAddress address) {
        return etcdAt(address).stream()
                .mapToLong(
                        it -> it.disk.committed == null ? 1 : it.state().keys().revision())
                .findAny();
    }

    @Override
    public Optional<DatabaseQuota> quota() {
        return Optional.empty();
    }

    @Override
    public MemberSnapshot snapshotOf(HostAddress address) {
        SimulatedEtcd member = etcdAt(address)
                .filter(SimulatedEtcd::serves)
                .orElseThrow(() -> new EtcdException(EtcdException.Kind.TIMED_OUT, "no answer in time"));
        if (member.own().filter(Member::learner).isPresent()) {
            throw new EtcdException(EtcdException.Kind.LEARNER, "rpc not supported for learner");
        }
        return new MemberSnapshot(
                        member.disk.cluster,
                        member.self(),
                        member.disk.members(),
                        world.etcd.version.text,
                        member.state().keys().revision(),
                        EtcdStream.snapshot(member, Duration.ofMillis(200)))
                .timed(
                        world.api
                                .confirmed(member)
                                .filter(it ->
                                        it.revision() == member.state().keys().revision())
                                .map(_ -> Threads.wallClock()),
                        Threads.wallClock());
    }

    @Override
    public SnapshotConfirmer confirmer(Observation seen) {
        return _ -> new SnapshotConfirmation.Unconfirmed("a simulated restore asks for no hashes");
    }

    @Override
    public Optional<ChangeSource.Confirmed> confirmed(Observation seen) {
        return world.leader()
                .filter(world::isOfGroup)
                .flatMap(it -> etcdAt(it.address()))
                .flatMap(world.api::confirmed);
    }

    private Optional<SimulatedEtcd> etcdAt(HostAddress address) {
        pass(5);
        return world.etcd.at(world.resolve(address)).filter(it -> !it.frozen && reaches(it.address()));
    }

    private boolean reaches(HostAddress to) {
        return world.network.connected(machine.address, to)
                && world.machineAt(to)
                        .filter(it -> it.runs() && it.pausedUntil <= world.time.now())
                        .isPresent();
    }

    @Override
    public boolean tryLock() {
        pass(0);
        if (machine.lockedBy == null && machine.lockedByRestore == null) {
            machine.lockedByRestore = this;
        }
        return machine.lockedByRestore == this;
    }

    @Override
    public Closeable reserveFor(String restore) throws RestoreRunningException {
        if (machine.reservedByRestore != null) {
            throw new RestoreRunningException("");
        }
        machine.reservedByRestore = this;
        return this::endReservation;
    }

    private void endReservation() {
        if (machine.reservedByRestore == this) {
            machine.reservedByRestore = null;
        }
    }

    @Override
    public void unlock() {
        pass(0);
        if (machine.lockedByRestore == this) {
            machine.lockedByRestore = null;
            world.startEtcdLater(machine);
        }
    }

    /** Observes with a program of its own, as the command does. */
    final Observation observeAnew(BooleanSupplier alive) throws CommandFailedException {
        CompletableFuture<Optional<Observation>> answer = new CompletableFuture<>();
        world.time.after(0, () -> {
            if (alive.getAsBoolean()) {
                observer = new Program(world, machine, Mode.PLAN, answer::complete);
            }
        });
        Observation seen = Threads.await(answer)
                .orElseThrow(() -> new CommandFailedException(ExitCode.AWS, "AWS does not answer"));
        pass(0);
        if (seen.waitsAt(LifecycleTransition.TERMINATING)) {
            world.hooks.extend(machine, LifecycleTransition.TERMINATING);
        }
        return seen;
    }

    /** Frees what ends with the process. */
    final void release() {
        endReservation();
        if (machine.lockedByRestore == this) {
            machine.lockedByRestore = null;
        }
        if (observer != null) {
            observer.die();
        }
    }

    @Override
    public void endOldAlarms(Observation seen) {
        pass(5);
        world.api.alarm(false);
    }

    /** The tag arrives even if the process is killed meanwhile. */
    @Override
    public void writeTag(ClusterTag tag, Observation seen) throws CommandFailedException {
        pass(0);
        if (world.calls.tagRefused) {
            throw new CommandFailedException(ExitCode.AWS, "autoscaling:CreateOrUpdateTags was denied");
        }
        sends(tag, seen);
        long there = world.calls.awsLatency();
        world.time.after(there, () -> world.aws.tag(tag.toString()));
        pass(there + world.calls.awsLatency());
    }

    /** The tag is on its way to AWS. */
    void sends(ClusterTag tag, Observation seen) {}

    public final RestorePorts ports() {
        return new RestorePorts(this, this, this, this, this);
    }

    @Override
    public Map<InstanceId, Instance> lookUp(Set<InstanceId> ids, Observation seen) throws CommandFailedException {
        pass(5);
        return ids.stream()
                .collect(Collectors.toMap(
                        id -> id,
                        id -> world.aws
                                .machine(id)
                                .filter(it -> !it.forgotten)
                                .map(it -> AwsModel.instance(it, Optional.empty()))
                                .orElseGet(() -> Instance.notFound(id))));
    }

    @Override
    public Optional<MachineBoot> boot() {
        return Optional.of(new MachineBoot(
                Long.toString(machine.bootedAt), Threads.wallClock().minusMillis(world.time.now() - machine.bootedAt)));
    }
}
