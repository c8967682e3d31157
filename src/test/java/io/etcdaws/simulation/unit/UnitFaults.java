package io.etcdaws.simulation.unit;

import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.Map;

/** Gives etcd's unit a variable that does not fit the cluster. The operator removes it after ten times the step's seconds, or when all faults stop. */
public record UnitFaults(Simulation world) {
    public static final String FORCE = "ETCD_FORCE_NEW_CLUSTER";
    public static final String QUOTA = "ETCD_QUOTA_BACKEND_BYTES";
    public static final String PROXY = "HTTP_PROXY";

    /** In milliseconds: long enough for a client's write. */
    private static final long DOWN = 9_000;

    /** The member's etcd is down during some writes, and then starts again. */
    public void forgetForceNewCluster(Step step, SimulatedInstance machine) {
        SimulatedEtcd process = machine.etcd;
        if (process != null && world.plan.examinesData()) {
            set(machine, FORCE, "true", step);
            machine.etcdDisabledUntil = Math.min(world.time.now() + DOWN, world.plan.quietAt());
            world.disturbed(process);
            world.etcd.kill(process);
            world.startEtcdLater(machine);
        }
    }

    /** Each database of the model has at least one byte. */
    public void launchWithSmallQuota(Step step) {
        launchWith(QUOTA, "1", step);
    }

    public void launchWithProxy(Step step) {
        launchWith(PROXY, "http://proxy.example:3128", step);
    }

    private void launchWith(String variable, String value, Step step) {
        if (world.leader().isPresent()) {
            world.aws.setDesired(world.aws.desired + 1);
            set(world.aws.launch(), variable, value, step);
        }
    }

    private void set(SimulatedInstance machine, String variable, String value, Step step) {
        machine.etcdVariables = Map.of(variable, value);
        world.time.after(Math.min(step.amount() * 10_000L, world.plan.quietAt() - world.time.now()), () -> {
            machine.etcdVariables = Map.of();
            world.note("operator", "removes " + variable + " on " + machine);
        });
    }
}
