package io.etcdaws.simulation.checker;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.MaintenancePort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * If the cluster has served and the store has worked for 30 seconds, plus the time of one snapshot, the store has got every write from
 * before that time. It does not matter what the rounds have seen, or whether anybody restores.
 */
public final class ServingClusterHasBackup extends Invariant {
    private static final long DUE_AFTER = 30_000 + MaintenancePort.LONGEST_SNAPSHOT;

    private final Simulation world;

    /** The cluster's revision at each look since the last fault. */
    private final TreeMap<Long, Long> revisions = new TreeMap<>();

    private List<Object> processes = List.of();
    private long saved;

    public ServingClusterHasBackup(Simulation world) {
        this.world = world;
    }

    /** Is called once a second. */
    public void look() {
        if (!world.plan.has(Plan.Option.RECORDING)) {
            return;
        }
        List<SimulatedEtcd> voters = world.etcd.processes().stream()
                .filter(this::servesBesidePeriodicMode)
                .toList();
        List<Object> present = voters.stream()
                .<Object>flatMap(it -> Stream.of(it, it.machine.periodic()))
                .toList();
        // A voter that joins is no fault.
        boolean undisturbed =
                !voters.isEmpty() && present.containsAll(processes) && callsWork() && hasOneVersionOfItsData();
        processes = present;
        if (!undisturbed) {
            revisions.clear();
            saved = 0;
            return;
        }
        revisions.put(world.time.now(), voters.getFirst().state().keys().revision());
        Map.Entry<Long, Long> due = revisions.floorEntry(world.time.now() - DUE_AFTER);
        if (due != null && due.getValue() > saved) {
            check(voters.getFirst().disk.cluster, due.getValue());
        }
    }

    private boolean servesBesidePeriodicMode(SimulatedEtcd process) {
        long lastLook = world.time.now() - 1_000;
        return world.isOfGroup(process)
                && world.etcd.healthy(process)
                && process.voter()
                && process.machine.periodic().stream()
                        .anyMatch(it -> it.configuredAt < lastLook && !it.pausedSince(lastLook));
    }

    private boolean callsWork() {
        return world.steadiness.ofStore() > 0 && world.calls.lost + world.calls.slow + world.calls.awsFailing == 0;
    }

    /** Other invariants judge the backup of members that differ. */
    private boolean hasOneVersionOfItsData() {
        return world.survivingDisks().allMatch(it -> it.wrongValues == 0);
    }

    private void check(ClusterId cluster, long revision) {
        Map<String, byte[]> accepted = new HashMap<>(world.store.lostFiles);
        accepted.putAll(world.store.files);
        NavigableSet<Long> restorable = new StoredBackup(accepted, cluster).restorable();
        saved = restorable.isEmpty() ? 0 : restorable.last();
        if (saved < revision) {
            world.fail(violated("cluster " + cluster + " had revision " + revision + " " + DUE_AFTER / 1000
                    + " s ago, but its backup ends at " + saved));
        }
    }
}
