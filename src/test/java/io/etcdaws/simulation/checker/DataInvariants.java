package io.etcdaws.simulation.checker;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.aws.AwsModel;
import io.etcdaws.simulation.aws.HookModel;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.Program;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The program loses no data. */
public record DataInvariants(Simulation world) {
    public List<Invariant> all() {
        return List.of(
                new NoWriteIsLost(), new ACopyNeverStarts(), new OnlyALostClusterIsReplaced(), new NeededDataStays());
    }

    /** A write that was acknowledged is in the log of every later leader. */
    final class NoWriteIsLost extends Invariant {
        @Nullable
        private Entry acknowledged;

        private final Map<MemberId, DataDisk> first = new HashMap<>();

        /** Whether a copy has started. {@link ACopyNeverStarts} judges whether the program could have known. */
        private boolean copyStarted;

        private boolean lostEntriesStarted;

        @Override
        public void launches(SimulatedInstance machine) {
            copyStarted |= machine.data != null && machine.data.original != null;
            lostEntriesStarted |= machine.hasData(DataDisk::hasLostEntries);
        }

        @Override
        public void acknowledged(Entry entry) {
            if (acknowledged == null
                    || !entry.state().cluster().equals(acknowledged.state().cluster())
                    || entry.index() > acknowledged.index()) {
                acknowledged = entry;
            }
        }

        @Override
        public void elected(SimulatedEtcd leader) {
            Entry written = acknowledged;
            if (written == null
                    || !leader.disk.cluster.equals(written.state().cluster())
                    || Objects.requireNonNull(leader.disk.last).holds(written)) {
                return;
            }
            boolean left = world.survivingDisks().anyMatch(disk -> disk.last != null && disk.last.holds(written));
            Entry log = Objects.requireNonNull(leader.disk.last);
            // Only a fault that took the entry at which the two logs part can be the cause.
            if (Stream.of(written.firstMissingIn(log), log.firstMissingIn(written))
                            .flatMap(Optional::stream)
                            .noneMatch(world.excusedBy::diskFaultThatTook)
                    && !world.excuses(Excuse.UNRECOGNISED_COPY, copyStarted)
                    && !(lostEntriesStarted && world.excusedBy.unexaminedData())
                    && !world.excuses(
                            Excuse.SAME_IDS_AGAIN, world.recovery.mayFormAgain() && isBornAgain(leader.disk.cluster))
                    && !world.excuses(Excuse.MAJORITY_LOST, !left)) {
                throw violated("leader on " + leader.machine + " lacks the acknowledged entry " + written);
            }
            acknowledged = null;
        }

        @Override
        public void ready(SimulatedEtcd process) {
            first.putIfAbsent(process.self(), process.disk);
        }

        /** Whether the group has reused the addresses of the initial cluster, and so has the same ids again. */
        private boolean isBornAgain(ClusterId cluster) {
            return world.machines().stream()
                    .flatMap(machine -> Optional.ofNullable(machine.data).stream())
                    .filter(disk -> disk.cluster.equals(cluster))
                    .anyMatch(disk -> first.getOrDefault(disk.self, disk) != disk);
        }
    }

    /** An etcd never starts with data that was copied from another node: two members with one id would vote. */
    final class ACopyNeverStarts extends Invariant {
        private final Map<SimulatedEtcd, Long> readyAt = new HashMap<>();
        private final Set<DataDisk> started = new HashSet<>();

        @Override
        public void launches(SimulatedInstance machine) {
            boolean isCopy = machine.holdsCopy() || machine.hasData(data -> data.original != null);
            if (isCopy
                    && !world.excusedBy.unexaminedData()
                    && !world.excuses(Excuse.UNRECOGNISED_COPY, !machine.holdsCopy() && !originalServes(machine))) {
                throw violated("etcd starts on " + machine + " with data that was copied from another node");
            }
        }

        @Override
        public void ready(SimulatedEtcd process) {
            readyAt.put(process, world.time.now());
        }

        /**
         * Whether the original was visibly serving before the copy first started, regardless of the note beside the
         * copy.
         */
        private boolean originalServes(SimulatedInstance machine) {
            DataDisk data = machine.data;
            if (data == null || data.original == null || !started.add(data)) {
                return false;
            }
            Program decider = Objects.requireNonNull(machine.decider);
            return machine.inGroup
                    && world.calls.awsIsAccurate()
                    && !world.calls.awsFailedSince(decider.startedAt)
                    && !decider.missedSince(decider.startedAt)
                    && !decider.pausedSince(decider.startedAt)
                    && !world.disturbedSince(decider.startedAt)
                    && world.etcd.processes().stream()
                            .filter(process ->
                                    process.disk == data.original && !process.frozen && process.machine.inGroup)
                            .filter(process -> readyAt.getOrDefault(process, Long.MAX_VALUE) < decider.startedAt)
                            .anyMatch(process -> world.network.connected(machine.address, process.address()));
        }
    }

    /**
     * Without {@code --replace}, a restore never replaces a serving cluster, unless a quorum has lost its data. Serving
     * means that it served both when the group was tagged and when the first node gave it up.
     */
    final class OnlyALostClusterIsReplaced extends Invariant {
        private final List<Long> commits = new ArrayList<>();
        private boolean gaveUpQuorum;

        @Override
        public void committed(SimulatedEtcd leader, Entry entry) {
            if (world.isOfGroup(leader)) {
                commits.add(world.time.now());
            }
        }

        @Override
        public void setsAside(SimulatedInstance machine) {
            gaveUpQuorum |= Optional.ofNullable(machine.data)
                    .flatMap(data -> world.recovery.newestState(data.cluster))
                    .filter(state -> state.countVoters(voter -> hasDataOf(machine, voter)) > 0)
                    .filter(state -> othersWithData(state, machine) + 1 == state.quorum())
                    .isPresent();
        }

        @Override
        public void restores(ClusterId cluster, boolean replace, long taggedAt) {
            boolean before = commits.stream().anyMatch(at -> at <= taggedAt && at > taggedAt - MAX_AGE);
            if (!replace && gaveUpQuorum && before && commits.stream().anyMatch(at -> at > taggedAt + MAX_AGE)) {
                throw violated("cluster " + cluster + " replaces one that served");
            }
        }
    }

    /** The program never gives up data that the quorum needs. */
    final class NeededDataStays extends Invariant {
        /** In milliseconds: a program that runs this long, with correct answers from AWS, can extend a hook. */
        private static final long ENOUGH_TO_EXTEND = 30_000;

        /** When the last such period began on each machine. */
        private final Map<SimulatedInstance, Long> couldExtendFrom = new HashMap<>();

        private final Set<SimulatedInstance> everKept = new HashSet<>();

        private final Set<ClusterId> served = new HashSet<>();

        /** Also if every disk that knew it is lost. */
        private final Map<ClusterId, ClusterState> lastCommitted = new HashMap<>();

        private long voterLeftAt = Long.MIN_VALUE;

        @Override
        public void committed(SimulatedEtcd leader, Entry entry) {
            ClusterState before = lastCommitted.put(leader.disk.cluster, entry.state());
            if (before != null
                    && before.voters().size() > entry.state().voters().size()) {
                voterLeftAt = world.time.now();
            }
        }

        @Override
        public void ready(SimulatedEtcd process) {
            served.add(process.disk.cluster);
        }

        @Override
        public void released(Program program) {
            if (world.aws.desired > 0 || !world.plan.has(Step.Kind.SHUT_DOWN)) {
                boolean calledOff = world.plan.has(Step.Kind.SHUT_DOWN)
                        && !world.aws.heldFor(AwsModel.REMEMBERED + MAX_AGE, group -> group.desiredCapacity() > 0);
                // Only the interrupted instance knows that it ends, and it cannot wait for this one.
                boolean leftUnseen = world.plan.has(Step.Kind.INTERRUPT)
                        && world.plan.has(Step.Kind.REPLACE_ROOT_VOLUMES)
                        && voterLeftAt >= program.roundBegan;
                check(
                        program.machine,
                        program + " lets its instance end",
                        () -> world.excuses(Excuse.SHUTDOWN_CALLED_OFF, calledOff)
                                || world.excuses(Excuse.INTERRUPTED_AT_ROOT_VOLUME, leftUnseen));
            }
        }

        @Override
        public void tick() {
            world.aws.machines().stream().filter(it -> it.keepsVolume).forEach(everKept::add);
            long since = world.time.now() - ENOUGH_TO_EXTEND;
            if (world.calls.awsIsAccurate() && !world.calls.awsFailedSince(since)) {
                world.aws.machines().stream()
                        .filter(machine -> machine.periodic().stream()
                                .anyMatch(program -> program.startedAt < since && !program.pausedSince(since)))
                        .forEach(machine -> couldExtendFrom.put(machine, since));
            }
        }

        @Override
        public void missesHeartbeat(SimulatedInstance machine) {
            if (couldExtendWithin(HookModel.HEARTBEAT_DUE, machine)) {
                checkHook(machine, "gets no heartbeat", () -> false);
            }
        }

        @Override
        public void expires(SimulatedInstance machine) {
            checkHook(
                    machine,
                    "expires",
                    () -> !couldExtendWithin(HookModel.TERMINATE_TIMEOUT, machine)
                            && (machine.keepsVolume
                                    || world.excuses(Excuse.VOLUME_NEVER_KEPT, !everKept.contains(machine))));
        }

        private boolean couldExtendWithin(long millis, SimulatedInstance machine) {
            return couldExtendFrom.getOrDefault(machine, Long.MIN_VALUE) >= world.time.now() - millis;
        }

        private void checkHook(SimulatedInstance machine, String what, BooleanSupplier excused) {
            boolean givenUp = world.plan.has(Step.Kind.SHUT_DOWN) && !world.plan.has(Option.SNAPSHOTS);
            if (world.aws.desired > 0 || !givenUp) {
                check(
                        machine,
                        "the terminate hook of " + machine + " " + what,
                        () -> excused.getAsBoolean() || world.excuses(Excuse.SHUTDOWN_CALLED_OFF, givenUp));
            }
        }

        @Override
        public void setsAside(SimulatedInstance machine) {
            check(
                    machine,
                    "the data on " + machine + " is set aside",
                    () -> world.excuses(Excuse.RECENT_CHANGE, wasReplacedWithin(MAX_AGE, machine))
                            || (wasReplacedWithin(AwsModel.REMEMBERED + MAX_AGE, machine)
                                    && world.excusedBy.wrongAwsAnswer()));
        }

        /** Whether a restore was to replace this machine's data in the last milliseconds, and AWS has not told the node otherwise. */
        private boolean wasReplacedWithin(long millis, SimulatedInstance machine) {
            ClusterId cluster = Objects.requireNonNull(machine.data).cluster;
            Predicate<ClusterTag> replaces = tag -> isRestoreOfOther(tag, cluster);
            return world.aws.wasTaggedWithin(millis, replaces) && world.recent.wasLastTold(machine, replaces);
        }

        private void check(SimulatedInstance machine, String what, BooleanSupplier excused) {
            DataDisk data = machine.data;
            if (data == null
                    || !served.contains(data.cluster)
                    || machine.holdsCopy()
                    || servesElsewhere(data)
                    || world.strays.contains(data.cluster)
                    || isReplaced(data)) {
                return;
            }
            ClusterState state = world.recovery.newestState(data.cluster).orElse(null);
            if (state != null
                    && state.find(data.self).isPresent()
                    && othersWithData(state, machine) < state.quorum()
                    && !excused.getAsBoolean()
                    && !world.excuses(
                            Excuse.MAJORITY_LOST,
                            lastCommitted
                                    .getOrDefault(data.cluster, state)
                                    .find(data.self)
                                    .isEmpty())
                    && !world.excuses(Excuse.ROLLED_BACK_DISK, data.isRolledBack())
                    && !world.excusedBy.movedData(machine)
                    && !world.excusedBy.unseenDiskFault(machine)) {
                throw violated(what + " while only " + othersWithData(state, machine) + " of "
                        + state.voters().size() + " voters have their data elsewhere");
            }
        }

        /** Whether the same member serves from another disk whose log is at least as long. */
        private boolean servesElsewhere(DataDisk data) {
            return world.etcd
                    .processesOf(data.self)
                    .anyMatch(it -> it.ready && it.disk != data && it.disk.lastIndex() >= data.lastIndex());
        }

        private boolean isReplaced(DataDisk data) {
            return world.aws.isGivenUp(data.cluster) || world.aws.isTagged(tag -> isRestoreOfOther(tag, data.cluster));
        }

        private static boolean isRestoreOfOther(ClusterTag tag, ClusterId cluster) {
            return tag.restore().isPresent() && !tag.names(cluster);
        }
    }

    /** Counts the other voters that still have their data. */
    private int othersWithData(ClusterState state, SimulatedInstance machine) {
        return state.countVoters(voter ->
                !hasDataOf(machine, voter) && world.survivingDisks().anyMatch(it -> it.self.equals(voter.id())));
    }

    private static boolean hasDataOf(SimulatedInstance machine, Member voter) {
        return !machine.state.terminal() && machine.hasDataOf(voter.id());
    }
}
