package io.etcdaws.simulation.checker;

import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.Program;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Follows which comparisons each node had the time to make, without a look at those that it did make. */
public final class Disputes extends Invariant {
    /** In milliseconds: a node compares at least in every third round. */
    private static final long COMPARED_AFTER = 3 * Program.INTERVAL.toMillis();

    private final Simulation world;
    private final Map<MemberId, Set<MemberId>> witnesses = new HashMap<>();

    private final Map<MemberId, Integer> sides = new HashMap<>();

    public Disputes(Simulation world) {
        this.world = world;
    }

    @Override
    public void ready(SimulatedEtcd process) {
        witnesses.putIfAbsent(process.self(), startedVoters(process));
    }

    @Override
    public void tick() {
        if (world.badData.hasChangedValues()) {
            world.etcd.processes().stream()
                    .filter(SimulatedEtcd::serves)
                    .forEach(it -> sides.merge(it.self(), seenBy(it).undecidedSideOf(it.self()), Math::max));
        }
        if (world.steadiness.ofCluster() > COMPARED_AFTER) {
            for (SimulatedEtcd process : world.etcd.processes()) {
                if (canCompare(process) && seenBy(process).isInMajority(process.self())) {
                    witnesses.put(process.self(), startedVoters(process));
                    sides.remove(process.self());
                }
            }
        }
    }

    /**
     * Why no program can make the voters of this leader agree; empty if they agree, or if a member can be outvoted. The nodes must have had
     * the time to compare, and must report the difference.
     */
    public Optional<Excuse> whyUnsettled(SimulatedEtcd leader) {
        return seenBy(leader).whyUnsettled().filter(_ -> world.steadiness.ofCluster() > COMPARED_AFTER && isReported());
    }

    private boolean isReported() {
        return world.aws
                .inGroup()
                .flatMap(machine -> machine.periodic().stream())
                .anyMatch(program -> program.jobPorts.reports(Finding.Kind.DATA_DIFFERS));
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
        return new Dispute(values, witnesses, sides);
    }

    private static Set<MemberId> startedVoters(SimulatedEtcd process) {
        return process.state().voters().stream()
                .filter(Member::started)
                .map(Member::id)
                .collect(Collectors.toSet());
    }
}
