package io.etcdaws.simulation.aws;

import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.time.VirtualTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Models the lifecycle hooks of the group. Only the hook that holds an instance can be completed or extended. */
public final class HookModel {
    /** In milliseconds, as in the template. */
    public static final long TERMINATE_TIMEOUT = 300_000;

    /** Shorter than in the template. The model then puts the instance in service, so no promise depends on it. */
    private static final long LAUNCH_TIMEOUT = 60_000;

    /** As in the template, which then terminates the instance. The replacement of impaired instances depends on that. */
    private static final long UNTIL_ABANDONED = 1_200_000;

    /** Few faults outlast the template's timeout. So the checker expects a heartbeat within this time. */
    public static final long HEARTBEAT_DUE = 60_000;

    /** Heartbeats hold an instance for no longer than 100 timeouts. */
    private static final int MOST_TIMEOUTS = 100;

    private record Action(
            LifecycleTransition hook, String state, long since, Runnable next, VirtualTime.Event timeout) {}

    private final Simulation world;
    private final Map<SimulatedInstance, Action> actions = new HashMap<>();

    public HookModel(Simulation world) {
        this.world = world;
    }

    /** Holds the instance in that state, if the group has hooks and the instance runs. Then it goes on. */
    void pass(SimulatedInstance machine, LifecycleTransition hook, String state, Runnable next) {
        if (machine.runs()) {
            hold(machine, hook, state, next);
        } else {
            next.run();
        }
    }

    /** The same for an instance in any state. */
    void hold(SimulatedInstance machine, LifecycleTransition hook, String state, Runnable next) {
        if (world.plan.has(Option.HOOKS)) {
            world.aws.move(machine, state);
            start(machine, hook, state, world.time.now(), next);
        } else {
            next.run();
        }
    }

    private void start(SimulatedInstance machine, LifecycleTransition hook, String state, long since, Runnable next) {
        Action before = actions.put(
                machine,
                new Action(hook, state, since, next, world.time.after(timeoutOf(hook), () -> expire(machine, hook))));
        if (before != null) {
            before.timeout().cancel();
        }
        Action started = actions.get(machine);
        world.time.after(HEARTBEAT_DUE, () -> {
            if (action(machine, LifecycleTransition.TERMINATING)
                    .filter(it -> it.equals(started))
                    .isPresent()) {
                world.each(invariant -> invariant.missesHeartbeat(machine));
            }
        });
    }

    private boolean abandonsAt(LifecycleTransition hook) {
        return hook == LifecycleTransition.LAUNCHING && world.plan.has(Step.Kind.IMPAIR_MAJORITY, Step.Kind.IMPAIR_ALL);
    }

    private long timeoutOf(LifecycleTransition hook) {
        if (abandonsAt(hook)) {
            return UNTIL_ABANDONED;
        }
        return hook == LifecycleTransition.TERMINATING ? TERMINATE_TIMEOUT : LAUNCH_TIMEOUT;
    }

    private void expire(SimulatedInstance machine, LifecycleTransition hook) {
        if (hook == LifecycleTransition.TERMINATING && holds(machine, hook)) {
            world.each(invariant -> invariant.expires(machine));
        }
        if (abandonsAt(hook) && holds(machine, hook)) {
            world.aws.proceed(machine);
        } else {
            complete(machine, hook);
        }
    }

    public boolean holds(SimulatedInstance machine, LifecycleTransition hook) {
        return action(machine, hook).isPresent();
    }

    private Optional<Action> action(SimulatedInstance machine, LifecycleTransition hook) {
        return Optional.ofNullable(actions.get(machine))
                .filter(action -> action.hook() == hook && action.state().equals(machine.lifecycle))
                .filter(_ -> machine.inGroup || machine.isWarm());
    }

    /** Returns whether the instance was waiting at that hook. */
    public boolean complete(SimulatedInstance machine, LifecycleTransition hook) {
        Optional<Action> held = action(machine, hook);
        held.ifPresent(action -> {
            actions.remove(machine);
            action.timeout().cancel();
            action.next().run();
        });
        return held.isPresent();
    }

    public boolean extend(SimulatedInstance machine, LifecycleTransition hook) {
        Optional<Action> held = action(machine, hook);
        held.filter(action -> world.time.now() - action.since() < timeoutOf(hook) * MOST_TIMEOUTS)
                .ifPresent(action -> start(machine, hook, action.state(), action.since(), action.next()));
        return held.isPresent();
    }
}
