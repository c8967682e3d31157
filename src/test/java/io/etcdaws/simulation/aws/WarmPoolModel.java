package io.etcdaws.simulation.aws;

import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.simulation.Simulation;
import java.util.Optional;

/** Models a warm pool that reuses instances on scale-in, and stops them. The group's answers list its instances only to themselves. */
record WarmPoolModel(Simulation world) {
    private static final String STOPPED = "Warmed:Stopped";

    /** Takes in an instance that is being launched. */
    void receiveNew(SimulatedInstance machine) {
        machine.inGroup = false;
        machine.target = STOPPED;
        world.aws.move(machine, "Warmed:Pending");
    }

    void receiveReturning(SimulatedInstance machine) {
        receiveNew(machine);
        world.aws.drain(machine, () -> enter(machine, LifecycleTransition.TERMINATING));
    }

    /** A new instance waits for the launch hook, and one that returns for the terminate hook. */
    void enter(SimulatedInstance machine, LifecycleTransition hook) {
        world.hooks.pass(machine, hook, "Warmed:Pending:Wait", () -> {
            world.aws.move(machine, "Warmed:Pending:Proceed");
            world.time.after(3_000, () -> {
                if (machine.isWarm() && machine.runs()) {
                    world.aws.stop(machine);
                    world.aws.move(machine, STOPPED);
                }
            });
        });
    }

    /** Starts an instance of the pool for the group. Returns whether there was one. */
    boolean resumeOne() {
        Optional<SimulatedInstance> ready = world.aws.machines().stream()
                .filter(machine -> machine.lifecycle.equals(STOPPED) && !machine.state.terminal())
                .findFirst();
        ready.ifPresent(machine -> {
            machine.inGroup = true;
            machine.target = "InService";
            machine.atRisk = false; // It starts on other hardware.
            world.aws.resume(machine);
        });
        return ready.isPresent();
    }
}
