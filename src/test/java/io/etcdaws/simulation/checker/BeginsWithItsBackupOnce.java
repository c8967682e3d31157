package io.etcdaws.simulation.checker;

import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.OldBackup;

/** A group that begins with a backup serves no cluster without its data, and never goes back to it by itself. */
public final class BeginsWithItsBackupOnce extends Invariant {
    private final Simulation world;
    private boolean hasServed;

    public BeginsWithItsBackupOnce(Simulation world) {
        this.world = world;
    }

    @Override
    public void committed(SimulatedEtcd leader, Entry entry) {
        if (!world.plan.has(Plan.Option.RESTORE_FROM) || world.strays.contains(leader.disk.cluster)) {
            return;
        }
        hasServed = true;
        if (!entry.state().keys().values().containsKey(OldBackup.KEY)
                && world.machines().stream().allMatch(it -> it.givenUp.isEmpty())) {
            throw violated("cluster " + leader.disk.cluster + " serves without the data of the backup");
        }
    }

    /** A node puts the backup's data in place, and no operator has asked for that. */
    public void placed(SimulatedInstance machine) {
        if (hasServed && !world.excuses(Excuse.FIRST_RESTORE_FORGOTTEN, isForgotten())) {
            world.fail(violated(machine + " goes back to the backup after a cluster has served"));
        }
    }

    /** A new group has no tag. If its store has neither the note nor a snapshot, nothing tells it from the first one. */
    private boolean isForgotten() {
        return world.plan.steps().stream()
                        .anyMatch(it -> it.kind() == Step.Kind.REPLACE_GROUP && it.at() < world.time.now())
                && world.store.lostFiles.keySet().stream().anyMatch(name -> name.endsWith("/bootstrap.txt"))
                && !world.store.hasSnapshot();
    }
}
