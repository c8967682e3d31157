package io.etcdaws.simulation;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.stream.Stream;

/** Injects a fault that lasts while an instance is replaced. */
final class ReplacementFaults {
    /** In milliseconds, as is the following. */
    private static final long DOWN = 5_000;

    private static final long BETWEEN_CRASHES = 2_000;

    private final Simulation world;
    private final Step step;
    private final boolean odd;
    private final long endsAt;

    ReplacementFaults(Simulation world, Step step) {
        this.world = world;
        this.step = step;
        this.odd = step.amount() % 2 == 1;
        this.endsAt =
                Math.max(world.time.now(), Math.min(world.time.now() + step.amount() * 4_000L, world.plan.quietAt()));
    }

    void apply(SimulatedInstance machine, SimulatedInstance next) {
        switch (step.kind()) {
            case CRASH_IN_TURN -> {
                world.aws.bootsFrom = endsAt;
                world.aws.retire(machine);
                crashInTurn(machine, next);
            }
            case RETIRE_DEAD_BESIDE_CRASHES -> {
                crash(next, 0);
                crash(machine, world.plan.quietAt() - world.time.now());
                world.aws.retire(machine);
                crashAgain(next);
            }
            case RETIRE_WHILE_FULL -> {
                world.api.full(true);
                atEnd(() -> world.api.full(false));
                if (odd) {
                    Stream.of(machine, next).forEach(world.aws::interruptAndRetire);
                } else {
                    world.aws.retire(machine);
                }
            }
            case REPLACE_BEHIND_FIREWALL -> {
                world.aws.nextImages.add(this::closePorts);
                if (step.amount() % 3 == 0) {
                    world.aws.terminate(machine);
                } else {
                    world.aws.retire(machine);
                }
            }
            default -> throw new IllegalArgumentException(step + " is no fault of a replacement");
        }
    }

    /** A turn passes even if its machine runs no etcd any more. */
    private void crashInTurn(SimulatedInstance machine, SimulatedInstance other) {
        if (world.time.now() >= endsAt) {
            return;
        }
        boolean isMember = other.runs() && other.hasData(world.recovery::isListed);
        if (isMember && (other.etcd == null || !world.etcd.healthy(other.etcd))) {
            world.time.after(BETWEEN_CRASHES, () -> crashInTurn(machine, other));
            return;
        }
        crash(machine, DOWN);
        world.time.after(
                DOWN + BETWEEN_CRASHES + world.random.nextLong(BETWEEN_CRASHES), () -> crashInTurn(other, machine));
    }

    private void crashAgain(SimulatedInstance machine) {
        world.time.after(DOWN * 2 + step.amount() * 500L, () -> {
            if (world.time.now() < world.plan.quietAt()) {
                crash(machine, 0);
                crashAgain(machine);
            }
        });
    }

    private void crash(SimulatedInstance machine, long down) {
        SimulatedEtcd process = machine.etcd;
        machine.etcdDisabledUntil = Math.max(machine.etcdDisabledUntil, world.time.now() + down);
        if (process != null) {
            world.note("world", "etcd crashes on " + machine.id);
            world.disturbed(process);
            world.etcd.kill(process);
            world.time.after(down, () -> world.startEtcd(machine));
        }
    }

    private void closePorts(SimulatedInstance machine) {
        if (world.time.now() < endsAt) {
            HostAddress address = machine.address;
            world.note("world", "a firewall closes " + (odd ? "the peer port" : "both ports") + " of " + machine);
            world.network.closePorts(address, !odd);
            atEnd(() -> {
                world.note("world", "the firewall opens");
                world.network.openPorts(address);
                world.disturbed();
            });
        }
    }

    private void atEnd(Runnable action) {
        world.time.after(endsAt - world.time.now(), action);
    }
}
