package io.etcdaws.simulation.checker;

import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.program.Program;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What AWS announces costs neither quorum nor data. */
public record LifecycleInvariants(Simulation world) {
    public List<Invariant> all() {
        return List.of(new AnnouncedChangesCostNoQuorum(), new ShutdownSavesAllWrites());
    }

    /** If nothing happens but what the group and EC2 announce, a cluster with hooks still serves with its data in the end. */
    final class AnnouncedChangesCostNoQuorum extends Invariant {
        private static final Set<Kind> ANNOUNCED = EnumSet.of(
                Kind.RETIRE,
                Kind.REFRESH,
                Kind.SCALE_OUT,
                Kind.SCALE_IN,
                Kind.SCALE_TO_ONE,
                Kind.STANDBY,
                Kind.STOP_ETCD_ON_STANDBY,
                Kind.RETIRE_BESIDE_STANDBY,
                Kind.RETIRE_AND_SCALE_IN,
                Kind.MARK_UNHEALTHY,
                Kind.PROTECT_AND_SCALE_IN,
                Kind.PAUSE_GROUP,
                Kind.REBALANCE,
                Kind.INTERRUPT_AND_RETIRE,
                Kind.REPLACE_ROOT_VOLUMES);

        /** The tag, and the launch hooks, come a round after the cluster. */
        private static final long SETTLING = 10_000;

        private @Nullable Entry first;
        private long firstAt;

        @Override
        public void acknowledged(Entry entry) {
            if (first == null) {
                first = entry;
                firstAt = world.time.now();
            }
        }

        @Override
        public void over() {
            Entry written = first;
            if (written == null) {
                return;
            }
            boolean applies = world.plan.has(Option.HOOKS)
                    && world.plan.steps().stream().allMatch(step -> ANNOUNCED.contains(step.kind()));
            if (applies
                    && world.leader()
                            .filter(leader -> leader.disk.last != null && leader.disk.last.holds(written))
                            .isEmpty()
                    && !world.excuses(Excuse.NO_PERIODIC_MODE, world.plan.has(Option.ONE_SHOT))
                    && !world.excuses(
                            Excuse.YOUNG_CLUSTER,
                            world.plan.steps().stream().anyMatch(step -> step.at() <= firstAt + SETTLING))
                    && !world.excusedBy.unexaminedData()) {
                throw violated("the cluster is lost, although every change was announced");
            }
        }
    }

    /** When the last voter is released in a shutdown, a snapshot has every write that was acknowledged, also during the shutdown. */
    final class ShutdownSavesAllWrites extends Invariant {
        private final Set<SimulatedInstance> released = new HashSet<>();
        private @Nullable Entry acknowledged;
        private long acknowledgedAt;

        /** The last acknowledged write that a snapshot of the shutdown has had. */
        private @Nullable Entry saved;

        @Override
        public void stored(String file) {
            if (world.aws.desired == 0 && acknowledged != null && isInSnapshot(acknowledged)) {
                saved = acknowledged;
            }
        }

        private boolean isInSnapshot(Entry written) {
            return new StoredBackup(world.store.files, written.state().cluster())
                    .hasSnapshotWith(written.state().keys().revision());
        }

        @Override
        public void acknowledged(Entry entry) {
            // Only --once can keep etcd stopped, and only known files can be saved.
            if (world.aws.desired > 0 || world.plan.examinesData()) {
                acknowledged = entry;
                acknowledgedAt = world.time.now();
            }
        }

        @Override
        public void released(Program program) {
            SimulatedInstance machine = program.machine;
            Entry written = acknowledged;
            if (world.aws.desired > 0
                    || written == null
                    || !world.hooks.holds(machine, LifecycleTransition.TERMINATING)) {
                return;
            }
            released.add(machine);
            boolean hasLastCopy = isApplied(machine, written)
                    && world.aws.machines().stream()
                            .filter(other -> !released.contains(other) && !other.state.terminal())
                            .noneMatch(other -> isApplied(other, written));
            boolean needed = world.plan.has(Option.SNAPSHOTS) && !machine.holdsCopy() && !isInSnapshot(written);
            if (hasLastCopy && needed && !excusesLoss(machine, written)) {
                throw violated(program + " gives up the last copy of " + written + " without a snapshot");
            }
        }

        private boolean excusesLoss(SimulatedInstance machine, Entry written) {
            return world.excusedBy.unseenDiskFault(machine)
                    || world.excusedBy.diskFaultThatTook(written)
                    || world.excusedBy.movedData(machine)
                    || world.excuses(
                            Excuse.UNKNOWN_DATA_DIRECTORY,
                            world.recovery.dataUnseen() && machine.bootedAt > acknowledgedAt)
                    || world.excuses(
                            Excuse.LAST_SNAPSHOT_DELETED,
                            saved != null && saved.holds(written) && world.store.lostAt > acknowledgedAt)
                    || world.excuses(
                            Excuse.WARM_POOL_WITHOUT_TAG,
                            machine.isWarm() && world.aws.tag.isEmpty() && world.plan.has(Step.Kind.TAG_REFUSED))
                    || world.excuses(
                            Excuse.SHUTDOWN_OF_OTHER_CLUSTER,
                            world.aws.isTagged(tag -> !tag.names(written.state().cluster())
                                    || tag.restore().isPresent()))
                    || world.excusedBy.wrongAwsAnswer();
        }

        private static boolean isApplied(SimulatedInstance machine, Entry entry) {
            return machine.hasData(disk -> !disk.damaged && disk.committed != null && disk.committed.holds(entry));
        }
    }
}
