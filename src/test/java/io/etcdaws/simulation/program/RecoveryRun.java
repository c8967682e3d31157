package io.etcdaws.simulation.program;

import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.recovery.RestorePortsProvider;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.time.Fibers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Connects one look of the job of automatic recovery to the models. It runs in the process of periodic mode, and ends with it. */
final class RecoveryRun extends SimulatedPorts implements RestorePortsProvider {
    private final Program program;
    private final Runnable endSteps;
    private @Nullable RestoreDisk disk;
    private boolean closed;

    /** A restore says nothing before it has a plan. */
    private boolean planned;

    private long observedAt;
    private long taggedAt;

    RecoveryRun(Simulation world, Program program) {
        super(world, program.machine);
        this.program = program;
        this.endSteps = takeStepsAtPauses();
    }

    @Override
    public RestoreExecutor.Target target() {
        try {
            disk = new RestoreDisk(world, machine, () -> pass(0), this::places);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        taggedAt = world.time.now();
        return target(disk.directory, disk);
    }

    private void places(DataDisk data) {
        world.recoveries.finishes(program, data.cluster);
        world.each(invariant -> invariant.restores(data.cluster, false, taggedAt));
        world.moments.placed(data);
        world.recoveryFaults.placed(program);
        world.losses.placed(Objects.requireNonNull(data.committed), machine, _ -> false, OptionalLong.empty());
    }

    @Override
    public void say(String line) {
        planned = true;
        super.say("automatic recovery on " + machine.id + ": " + line);
    }

    @Override
    SnapshotStore store() {
        return world.store.portOf(program);
    }

    @Override
    void pass(long millis) {
        boolean struck = planned && program.alive() && world.recoveryFaults.strikes(program);
        Fibers.delay(Duration.ofMillis(struck ? millis + 1 : millis));
        if (disk != null) {
            disk.show();
        }
    }

    @Override
    public Observation observe() throws CommandFailedException {
        observedAt = world.time.now();
        return observeAnew(() -> program.alive() && !closed);
    }

    @Override
    public Map<InstanceId, Instance> lookUp(Set<InstanceId> ids, Observation seen) throws CommandFailedException {
        pass(world.calls.awsLatency());
        if (world.calls.awsFails()) {
            throw new CommandFailedException(ExitCode.AWS, "AWS does not answer");
        }
        Map<InstanceId, Instance> answer = new TreeMap<>();
        ids.stream().sorted().forEach(id -> answer.put(id, world.aws.describe(id)));
        pass(world.calls.awsLatency());
        return answer;
    }

    @Override
    public String write(RecordChange change, Observation seen) throws CommandFailedException {
        if (!program.alive()
                || (world.calls.tagRefused
                        && Set.of(GroupRecord.Part.MARK, GroupRecord.Part.AGREEMENT)
                                .contains(change.part()))) {
            throw new CommandFailedException(ExitCode.AWS, "autoscaling:CreateOrUpdateTags was denied");
        }
        if (change.part() == GroupRecord.Part.AGREEMENT) {
            world.note(machine.id.value(), "records the agreement " + change.value());
        }
        world.aws.write(machine, change);
        return "tagged the group with " + change.value();
    }

    @Override
    public String completeLaunchHook(Observation seen) throws CommandFailedException {
        pass(world.calls.awsLatency());
        if (world.calls.awsFails()) {
            throw new CommandFailedException(ExitCode.AWS, "AWS does not answer");
        }
        world.note(machine.id.value(), "completes its launch hook without a member");
        return world.hooks.complete(machine, LifecycleTransition.LAUNCHING)
                ? "the group goes on"
                : "it waits for nothing";
    }

    @Override
    void sends(ClusterTag tag, Observation seen) {
        if (tag.restore().isPresent()
                && seen.tag().filter(it -> it.cluster().equals(tag.cluster())).isEmpty()) {
            taggedAt = world.time.now();
            // An operator would finish it with this command.
            machine.unfinished = Optional.of(new Purpose(request("latest", PointInTime.LATEST, false, false)));
            world.recoveries.begins(program, tag, observedAt);
        }
    }

    /** A killed or cancelled thread gets here, too. */
    @Override
    public void close() {
        closed = true;
        endSteps.run();
        boolean locked = machine.lockedByRestore == this;
        release();
        if (locked) {
            world.startEtcdLater(machine);
        }
    }
}
