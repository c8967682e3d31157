package io.etcdaws.simulation;

import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.aws.StoreModel;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.MaintenancePort;
import io.etcdaws.simulation.program.Program;
import java.util.concurrent.CompletionStage;

/** Injects the faults that concern the jobs. Each ends by itself, at the latest when all faults stop. */
record JobFaults(Simulation world) {
    private static final long MINUTE = 60_000;
    private static final long DAY = 24 * 60 * MINUTE;

    void apply(Step step, SimulatedInstance machine) {
        StoreModel store = world.store;
        int amount = step.amount();
        long millis = amount * 1000L;
        long jump = (amount % 2 == 0 ? MINUTE : -MINUTE) * amount;
        switch (step.kind()) {
            case SLOW_STORE -> {
                store.delay = millis / 10;
                after(millis, () -> store.delay = 0);
            }
            case STORE_HANGS -> {
                // A shorter hang does not end an earlier one, whose calls still wait.
                long end = Math.min(world.time.now() + 3 * millis, world.plan.quietAt());
                store.hangsUntil = Math.max(store.hangsUntil, end);
                if (amount % 2 == 1) {
                    after(millis, () -> world.machines().forEach(JobFaults::reload));
                }
            }
            case LOSE_FILE -> store.lose(amount);
            case STORE_CLOCK_JUMP -> store.jump(amount % 3 == 0 ? amount * DAY : jump);
            case WRONG_CLOCKS ->
                world.machines().forEach(each -> {
                    each.stepClock(jump);
                    after(millis, () -> each.stepClock(-jump));
                });
            case CRASH_AT_STORE -> store.callsUntilCrash = amount;
            case COMPACT -> world.leader().ifPresent(leader -> compact(leader, amount % 3));
            case RELOAD -> reload(machine);
            case FRAGMENT -> {
                world.survivingDisks().forEach(disk -> disk.unusedBytes = MaintenancePort.QUOTA * 9 / 10);
                machine.shortOfRoom = amount % 4 == 0;
                after(millis, () -> machine.shortOfRoom = false);
                world.leader().ifPresent(leader -> leader.machine.periodic().forEach(world::crash));
            }
            case SLOW_DISK ->
                world.leader()
                        .ifPresent(leader ->
                                leader.machine.slowSince = Math.min(leader.machine.slowSince, world.time.now()));
            default -> throw new IllegalArgumentException("not a fault of the jobs: " + step);
        }
    }

    private CompletionStage<Entry> compact(SimulatedEtcd leader, int kept) {
        return world.api.write(leader, keys -> keys.compact(keys.revision() - kept));
    }

    private static void reload(SimulatedInstance machine) {
        machine.periodic().forEach(Program::reload);
    }

    private void after(long millis, Runnable action) {
        world.time.after(Math.min(millis, world.plan.quietAt() - world.time.now()), action);
    }
}
