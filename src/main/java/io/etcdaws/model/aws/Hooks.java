package io.etcdaws.model.aws;

import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * What this process knows about the lifecycle hooks of its instance.
 *
 * @param state the lifecycle state that the rest is about
 * @param since when this process first saw that state
 * @param handled the hooks that it has completed in that state, or that are not its own
 * @param terminateHookMissing whether AWS has said that the group lacks the configured terminate hook
 */
public record Hooks(
        Optional<LifecycleState> state, Instant since, Set<Transition> handled, boolean terminateHookMissing) {
    public static final Hooks UNKNOWN = new Hooks(Optional.empty(), Instant.EPOCH, Set.of(), false);

    public Hooks {
        handled = Set.copyOf(handled);
    }

    /** A new lifecycle state resets what is known about the old one. */
    public Hooks in(Optional<LifecycleState> seen, Instant now) {
        return seen.equals(state) ? this : new Hooks(seen, now, Set.of(), false);
    }

    public Hooks withHandled(Transition transition) {
        Set<Transition> all = new HashSet<>(handled);
        all.add(transition);
        return new Hooks(state, since, all, terminateHookMissing);
    }

    public Hooks withNoneHandled() {
        return new Hooks(state, since, Set.of(), terminateHookMissing);
    }

    public Hooks withoutTerminateHook() {
        return new Hooks(state, since, handled, true);
    }

    /** Whether this hook may hold the instance now, and is not completed yet. */
    public boolean isOpen(Transition transition) {
        return state.filter(it -> it.waitsAt(transition)).isPresent() && !handled.contains(transition);
    }

    /** Whether the instance will wait at the terminate hook next, as after a load balancer has drained its connections. */
    public boolean isTerminateHookAhead() {
        return state.filter(LifecycleState::precedesTerminateHook).isPresent() && !terminateHookMissing;
    }
}
