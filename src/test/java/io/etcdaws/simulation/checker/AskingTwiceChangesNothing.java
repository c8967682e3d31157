package io.etcdaws.simulation.checker;

import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.InFlight;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** If {@code --once} runs twice before etcd starts, the second run gives the same answer, unless something else has changed the group meanwhile. */
public final class AskingTwiceChangesNothing extends Invariant {
    private record Answer(String text, long at) {}

    private final Simulation world;
    private final Map<SimulatedInstance, Answer> first = new HashMap<>();
    private final Map<SimulatedInstance, Long> actedAt = new HashMap<>();
    private ToLongFunction<SimulatedInstance> hesitation = _ -> -1;

    public AskingTwiceChangesNothing(Simulation world) {
        this.world = world;
    }

    /** From now on, each machine asks twice. This one waits between the two runs, as does each machine that is launched later. */
    public void begin(SimulatedInstance slow, long millis) {
        List<SimulatedInstance> present = world.machines();
        hesitation = machine -> machine == slow || !present.contains(machine) ? millis : 0;
    }

    /** Returns whether the machine runs {@code --once} again before it starts etcd. */
    public boolean asksAgain(SimulatedInstance machine) {
        // An etcd with data ignores the members in the peers file.
        String answer =
                machine.data == null ? String.valueOf(machine.peersFile) : "to start as " + machine.data.self + "\n";
        if (first.containsKey(machine)) {
            compare(machine, answer);
            return false;
        }
        long millis = hesitation.applyAsLong(machine);
        if (millis < 0 || world.quiet) {
            return false;
        }
        first.put(machine, new Answer(answer, world.time.now()));
        machine.etcdDisabledUntil = Math.min(world.time.now() + millis, world.plan.quietAt());
        return true;
    }

    public void refused(SimulatedInstance machine, String why) {
        compare(machine, why);
    }

    private void compare(SimulatedInstance machine, String second) {
        Answer before = first.remove(machine);
        if (before == null) {
            return;
        }
        long since = before.at() - MAX_AGE;
        if (before.text().equals(second)) {
            world.note(
                    machine.id.value(),
                    "gets the same answer after " + (world.time.now() - before.at()) / 60_000 + " minutes");
        } else if (!world.disturbedSince(before.at())
                && actedAt.entrySet().stream().noneMatch(it -> it.getKey() != machine && it.getValue() >= since)) {
            world.fail(violated(machine + " was told\n" + before.text() + "and then\n" + second));
        }
    }

    @Override
    public void launches(SimulatedInstance machine) {
        actedAt.put(machine, world.time.now());
    }

    @Override
    public void changed(SimulatedEtcd leader, Entry entry, InFlight flight) {
        actedAt.put(flight.machine(), world.time.now());
    }
}
