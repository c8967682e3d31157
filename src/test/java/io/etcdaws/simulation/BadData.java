package io.etcdaws.simulation;

import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.checker.Excuse;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Damages data and lets it diverge, and knows when only an operator can repair that. */
public final class BadData {
    private final Simulation world;
    private int changedValues;

    /** The wrong values that come with a higher revision. */
    private final Set<Integer> ahead = new HashSet<>();

    BadData(Simulation world) {
        this.world = world;
    }

    void apply(Step step, SimulatedInstance machine, SimulatedInstance next) {
        boolean odd = step.amount() % 2 == 1;
        switch (step.kind()) {
            case SPOIL_DURING_REPLACEMENT -> {
                world.aws.retire(next);
                world.time.after(step.amount() * 1000L, () -> spoil(machine, !odd));
            }
            case CORRUPT_ALARM -> {
                spoil(machine, false);
                world.api.alarm(machine.hasData(BadData::isBad));
                world.time.after(step.amount() * 4000L, () -> world.api.alarm(false));
            }
            default -> {
                spoil(machine, step.kind() == Step.Kind.DAMAGE);
                if (step.amount() % 3 == 0) {
                    spoil(next, step.kind() == Step.Kind.DAMAGE);
                }
            }
        }
    }

    /** Wrong values that a simple comparison misses, or that a repair would spread. */
    void applyHidden(Step step, SimulatedInstance machine, List<SimulatedInstance> machines) {
        if (step.kind() == Step.Kind.DIVERGE_AND_DAMAGE) {
            world.leader().ifPresent(leader -> {
                spoil(leader.machine, false);
                machines.stream().filter(it -> it != leader.machine).findFirst().ifPresent(it -> spoil(it, true));
            });
            return;
        }
        spoil(machine, false);
        if (step.kind() == Step.Kind.DIVERGE_AFTER_COMPACT_ZERO) {
            world.etcd.processes().forEach(it -> it.compactedAtZero = true);
        } else if (machine.data != null && machine.data.wrongValues != 0) {
            ahead.add(machine.data.wrongValues);
        }
    }

    void copyWrongLeader(long millis, List<SimulatedInstance> machines) {
        world.leader().ifPresent(leader -> {
            machines.stream()
                    .filter(it -> it != leader.machine)
                    .findFirst()
                    .ifPresent(it -> new StartFaults(world).rebootSlowly(it, millis));
            spoil(leader.machine, false);
            world.etcd.lengthenLog(leader, EtcdModel.MOST_KEPT_ENTRIES + 1);
        });
    }

    /** Only a member's status and hashes show it. */
    public long revisionsAhead(DataDisk data) {
        return ahead.contains(data.wrongValues) ? 1_000 : 0;
    }

    /** Only data that has served has anything to lose. */
    private void spoil(SimulatedInstance machine, boolean damage) {
        DataDisk data = machine.data;
        if (data == null || !data.decided() || !machine.runs() || world.quiet) {
            return;
        }
        world.note("world", (damage ? "damages the data on " : "changes a value on ") + machine);
        world.disturbed();
        if (!damage) {
            data.wrongValues = ++changedValues;
            world.recent.valuesChanged(data.self);
            return;
        }

        data.damaged = true;
        if (machine.etcd != null) {
            world.recent.interrupted(machine.etcd);
            world.etcd.kill(machine.etcd);
            world.startEtcdLater(machine);
        }
    }

    public boolean hasChangedValues() {
        return changedValues > 0;
    }

    public static boolean isBad(DataDisk data) {
        return data.damaged || data.hasLostEntries() || data.wrongValues != 0;
    }

    /** Why the program must not repair the bad data of the group, or cannot see it. */
    Optional<Excuse> whyOperatorIsNeeded() {
        List<SimulatedInstance> bad = world.machines().stream()
                .filter(machine -> machine.runs() && machine.hasData(BadData::isBad))
                .toList();
        SimulatedEtcd leader = world.leader().orElse(null);
        // Without a leader, bad data explains only a lost majority, which Recovery judges.
        if (bad.isEmpty() || leader == null) {
            return Optional.empty();
        }
        return Excuse.UNKNOWN_DATA_DIRECTORY
                .when(!world.plan.dataSeen())
                .or(() -> Excuse.START_WITHOUT_ONCE.when(!world.plan.decidesStarts()))
                .or(() -> Excuse.OUTSIDE_THE_GROUP.when(bad.stream().anyMatch(it -> !it.inGroup)))
                .or(() -> Excuse.REBUILT_TWICE.when(bad.stream().anyMatch(it -> it.rebuilt.size() >= 2)))
                .or(() -> Excuse.UNTAGGED_DAMAGE.when(bad.stream()
                        .anyMatch(it -> it.hasData(data -> data.damaged && !data.cluster.equals(leader.disk.cluster)))))
                .or(() -> world.disputes.whyUnsettled(leader));
    }
}
