package io.etcdaws.simulation.checker;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.HashSet;
import java.util.Set;

/** If the group waits for its backup, a cluster begins to serve beside the snapshots of another one only if the tag has announced it. */
public final class NoEmptyClusterBesideBackup extends Invariant {
    private final Simulation world;
    private final Set<ClusterId> served = new HashSet<>();

    public NoEmptyClusterBesideBackup(Simulation world) {
        this.world = world;
    }

    @Override
    public void committed(SimulatedEtcd leader, Entry entry) {
        ClusterId cluster = leader.disk.cluster;
        if (world.plan.has(Plan.Option.WAIT_IF_BACKUP_EXISTS)
                && served.add(cluster)
                && !world.strays.contains(cluster)
                && world.aws.tag.isEmpty()
                && world.store.hasSnapshotOfAnotherThan(cluster)) {
            throw violated("cluster " + cluster + " has formed although the backup has an earlier one");
        }
    }
}
