package io.etcdaws.model.aws;

import io.etcdaws.model.time.MonotonicTime;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Holds what this process knows about the lifecycle hooks of its instance.
 *
 * @param state is the lifecycle state to which the other components apply
 * @param since says when this process first saw that state
 * @param handled holds the hooks that this process has completed in that state, or that are not its own
 * @param terminateHookMissing says whether AWS has said that the group lacks the configured terminate hook
 */
public record LifecycleHookState(
        Optional<LifecycleState> state,
        MonotonicTime since,
        Set<LifecycleTransition> handled,
        boolean terminateHookMissing) {
    public static final LifecycleHookState UNKNOWN =
            new LifecycleHookState(Optional.empty(), MonotonicTime.LONG_AGO, Set.of(), false);

    public LifecycleHookState {
        handled = Set.copyOf(handled);
    }

    /** A new lifecycle state resets what is known about the old one. */
    public LifecycleHookState in(Optional<LifecycleState> seen, MonotonicTime now) {
        return seen.equals(state) ? this : new LifecycleHookState(seen, now, Set.of(), false);
    }

    public LifecycleHookState withHandled(LifecycleTransition transition) {
        Set<LifecycleTransition> all = new HashSet<>(handled);
        all.add(transition);
        return new LifecycleHookState(state, since, all, terminateHookMissing);
    }

    public LifecycleHookState withNoneHandled() {
        return new LifecycleHookState(state, since, Set.of(), terminateHookMissing);
    }

    public LifecycleHookState withoutTerminateHook() {
        return new LifecycleHookState(state, since, handled, true);
    }

    /** Returns whether this hook may hold the instance now, and is not completed yet. */
    public boolean isOpen(LifecycleTransition transition) {
        return state.filter(it -> it.waitsAt(transition)).isPresent() && !handled.contains(transition);
    }

    /** Returns whether the instance will wait at the terminate hook next, as after a load balancer has drained its connections. */
    public boolean isTerminateHookAhead() {
        return state.filter(LifecycleState::precedesTerminateHook).isPresent() && !terminateHookMissing;
    }
}
