package io.etcdaws.simulation.recovery;

import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.program.Program;
import io.etcdaws.simulation.program.RestoreRun;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Injects the faults that wait for a step of an automatic restore, or for a learner. */
public final class RecoveryFaults {
    private final Simulation world;
    private final Deque<Step> waiting = new ArrayDeque<>();
    private int steps;

    /** In milliseconds. See {@code Step.Kind#PAUSE_WHEN_RECOVERED}. */
    public long pauseWhenRecovered;

    public RecoveryFaults(Simulation world) {
        this.world = world;
    }

    /** Its steps count from the fault before it. */
    public void await(Step step) {
        waiting.add(step);
    }

    public void terminateBesideLearner(SimulatedInstance machine) {
        if (world.etcd.anyProcess(it -> it.serves() && !it.voter())) {
            world.note("world", "a learner serves");
            world.aws.terminate(machine);
        } else if (!world.quiet) {
            world.time.after(50, () -> terminateBesideLearner(machine));
        }
    }

    /** Counts a step of a restore. Returns whether a fault comes, for which the restore must wait a moment. */
    public boolean strikes(Program program) {
        if (world.quiet || waiting.isEmpty() || ++steps < waiting.element().amount()) {
            return false;
        }
        steps = 0;
        Step step = waiting.remove();
        world.time.after(0, () -> {
            if (program.alive()) {
                apply(step, program);
            }
        });
        return true;
    }

    /** A recovery has put its data in place. */
    public void placed(Program program) {
        long millis = pauseWhenRecovered;
        pauseWhenRecovered = 0;
        if (millis > 0) {
            world.time.after(500, () -> program.pause(millis));
        }
    }

    private void apply(Step step, Program program) {
        world.note("world", step.kind() + " strikes " + program.machine);
        switch (step.kind()) {
            case CRASH_IN_RECOVERY -> world.crash(program);
            case REBOOT_IN_RECOVERY -> world.reboot(program.machine);
            case TERMINATE_IN_RECOVERY -> world.aws.terminate(program.machine);
            case RELOAD_IN_RECOVERY -> program.reload();
            case PAUSE_IN_RECOVERY -> program.pause(world.random.nextLong(60_000));
            case RESTORE_IN_RECOVERY -> {
                program.pause(world.random.nextLong(5_000));
                List<SimulatedInstance> nodes =
                        world.aws.inGroup().filter(SimulatedInstance::runs).toList();
                if (!nodes.isEmpty()) {
                    RestoreRun.latest(world, nodes.get(step.who() % nodes.size()));
                }
            }
            default -> throw new IllegalArgumentException("not a fault of a recovery: " + step);
        }
    }
}
