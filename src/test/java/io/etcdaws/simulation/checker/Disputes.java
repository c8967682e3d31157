package io.etcdaws.simulation.checker;

import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.Program;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Follows which comparisons the group had the time to make, without a look at those that it did make. */
public final class Disputes extends Invariant {
    /** In milliseconds: a node compares at least in every third round. */
    private static final long COMPARED_AFTER = 3 * Program.INTERVAL.toMillis();

    private final Simulation world;
    private final Set<MemberId> witnesses = new HashSet<>();
    private final Map<ClusterId, Long> formedAt = new HashMap<>();
    private final Map<ClusterId, Integer> mostVoters = new HashMap<>();

    /** The processes that have received a database, and since when no node had the time to see that. */
    private final Map<SimulatedEtcd, Long> unseenCopies = new HashMap<>();

    public Disputes(Simulation world) {
        this.world = world;
    }

    @Override
    public void ready(SimulatedEtcd process) {
        long formed = formedAt.computeIfAbsent(process.disk.cluster, _ -> world.time.now());
        if (world.time.now() - formed < 1_000 && process.snapshotsReceived == 0) {
            witnesses.add(process.self());
        }
    }

    public void receivesDatabase(SimulatedEtcd follower) {
        witnesses.remove(follower.self());
        if (follower.disk.last != null) {
            unseenCopies.put(follower, world.time.now());
        }
    }

    /** Whether a member has copied wrong values, and its etcd has ended before any node had the time to see the copy. */
    boolean hasUnseenCopy() {
        return unseenCopies.keySet().stream().anyMatch(it -> it.machine.etcd != it && it.disk.wrongValues != 0);
    }

    @Override
    public void tick() {
        boolean isSteady = world.steadiness.ofCluster() > COMPARED_AFTER;
        unseenCopies
                .entrySet()
                .removeIf(it -> isSteady
                        && it.getKey().machine.etcd == it.getKey()
                        && world.time.now() - it.getValue() > COMPARED_AFTER);
        for (SimulatedEtcd process : world.etcd.processes()) {
            if (isSteady && canCompare(process) && !seenBy(process).decided().isEmpty()) {
                Set<MemberId> agreeing = seenBy(process).decided();
                process.state().voters().forEach(it -> witnesses.remove(it.id()));
                witnesses.addAll(agreeing);
                mostVoters.remove(process.disk.cluster);
            } else if (world.badData.hasChangedValues() && process.serves() && isUndecided(process)) {
                mostVoters.merge(process.disk.cluster, process.state().voters().size(), Math::max);
            }
        }
    }

    /** Whether the voters that a node reaches now differ, and have no majority of witnesses. */
    private boolean isUndecided(SimulatedEtcd process) {
        Map<MemberId, Integer> reached = new HashMap<>(seenBy(process).values());
        reached.keySet()
                .removeIf(it -> !world.etcd.reaches(process, it)
                        || world.etcd.processesOf(it).noneMatch(SimulatedEtcd::serves));
        return new Dispute(reached, witnesses, process.state().voters().size())
                .whyUnsettled()
                .isPresent();
    }

    /**
     * Why no program can make the voters of this leader agree; empty if they agree, or if a member can be outvoted. The nodes must have had
     * the time to compare, and must report the difference.
     */
    public Optional<Excuse> whyUnsettled(SimulatedEtcd leader) {
        // A learner can be the last holder of a side that no majority has outvoted.
        boolean learnerDiffers = world.etcd.anyProcess(
                it -> !it.voter() && leader.disk.lists(it.self()) && it.disk.wrongValues != leader.disk.wrongValues);
        return seenBy(leader)
                .whyUnsettled()
                .or(() -> Excuse.NO_SAFE_REBUILD.when(learnerDiffers && !isDecided(leader)))
                .filter(_ -> world.steadiness.ofCluster() > COMPARED_AFTER && isReported());
    }

    private boolean isReported() {
        return world.aws
                .inGroup()
                .flatMap(machine -> machine.periodic().stream())
                .anyMatch(program -> program.jobPorts.reports(Finding.Kind.DATA_DIFFERS));
    }

    boolean isDecided(SimulatedEtcd leader) {
        return !seenBy(leader).decided().isEmpty();
    }

    /** Whether a comparison on its node would now show that a majority has other values. */
    boolean isOutvoted(SimulatedEtcd process) {
        return canCompare(process) && seenBy(process).isOutvoted(process.self());
    }

    private boolean canCompare(SimulatedEtcd process) {
        return world.etcd.healthy(process)
                && world.isOfGroup(process)
                && world.steadiness.isAttended(process.machine)
                && process.state().voters().stream().allMatch(voter -> world.etcd.reaches(process, voter.id()));
    }

    private Dispute seenBy(SimulatedEtcd process) {
        Map<MemberId, Integer> values = new HashMap<>();
        for (SimulatedInstance machine : world.machines()) {
            DataDisk data = machine.data;
            if (data != null
                    && machine.runs()
                    && !machine.holdsCopy()
                    && !data.damaged
                    && !data.lacksAcknowledgedEntries()
                    && process.state().find(data.self).filter(Member::voter).isPresent()) {
                values.put(data.self, data.wrongValues);
            }
        }
        return new Dispute(values, witnesses, mostVoters.getOrDefault(process.disk.cluster, 0));
    }
}
