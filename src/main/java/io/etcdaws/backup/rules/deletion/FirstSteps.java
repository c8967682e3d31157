package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.namespace.KubeObject;
import io.etcdaws.backup.rules.namespace.ObjectKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Follows the changes in one namespace, to find the steps of its deletion that came before the namespace's own.
 *
 * <p>Deletions that follow each other soon are steps of one. The pauses may be longer while the object of a step is terminating. The steps
 * never reach back beyond the creation of an object, because an undo would lose that object. Objects that no undo brings back count neither way.
 */
public final class FirstSteps {
    /** A marked object may wait for its pods, which get 30 seconds by default. */
    private static final Duration LONGEST_TERMINATION = Duration.ofMinutes(2);

    /** Limits the memory for the names in warnings. */
    private static final int MOST_REMEMBERED = 5_000;

    private final Set<ObjectKey> terminating = new HashSet<>();
    private final Set<ObjectKey> terminatingPods = new HashSet<>();
    private final Set<ObjectKey> createdAgain = new HashSet<>();
    private final Map<ObjectKey, Long> changed = new HashMap<>();
    private final Map<ObjectKey, Long> steps = new LinkedHashMap<>();
    private final Map<ObjectKey, Long> beforeCreation = new LinkedHashMap<>();

    /** The terminating objects that belong to this deletion, each with its mark. */
    private final Map<ObjectKey, Stamp> awaited = new HashMap<>();

    private Optional<Stamp> first = Optional.empty();
    private Optional<Stamp> last = Optional.empty();

    /** Takes the changes of the namespace and of its objects, in the order of their revisions. */
    public void add(ObjectChange change) {
        ObjectKey key = change.key();
        if (key.is(ObjectKey.NAMESPACES)) {
            if (change.written().isEmpty() || change.created()) {
                forgetSteps();
            }
        } else if (change.written().isPresent()) {
            written(change, change.written().get());
        } else if (!terminatingPods.remove(key) && !key.is(ObjectKey.EVENTS) && !key.is(ObjectKey.ENDPOINT_SLICES)) {
            step(key, change.stamp(), false);
            terminating.remove(key);
            awaited.remove(key);
        }
    }

    private void written(ObjectChange change, KubeObject object) {
        ObjectKey key = change.key();
        if (object.isMadeByController() || object.life() == KubeObject.Life.EXPIRING) {
            // The later deletion has no value that shows the pod's controller.
            if (object.isTerminating()) {
                terminatingPods.add(key);
            }
        } else if (object.isTerminating()) {
            if (terminating.add(key)) {
                step(key, change.stamp(), true);
            }
        } else if (change.created() && !steps.containsKey(key)) {
            beginAfterCreation(change.stamp());
        } else if (first.isPresent()) {
            // A controller may replace a deleted object. The operator wants the old one.
            if (change.created()) {
                createdAgain.add(key);
            }
            if (changed.size() < MOST_REMEMBERED) {
                changed.put(key, change.stamp().revision());
            }
        }
    }

    private void step(ObjectKey key, Stamp stamp, boolean marks) {
        if (!continuesAt(stamp)) {
            forgetSteps();
        }
        // An object that comes and goes all the time must not make one deletion of a whole day.
        if (createdAgain.contains(key)) {
            return;
        }
        first = first.or(() -> Optional.of(stamp));
        last = Optional.of(stamp);
        if (marks) {
            awaited.put(key, stamp);
        }
        if (steps.size() < MOST_REMEMBERED) {
            steps.putIfAbsent(key, stamp.revision());
        }
    }

    /** Whether an object may still wait for its finalizer at the later change, without being stuck. */
    public static boolean mayTerminateUntil(Stamp mark, Stamp later) {
        return mark.isFollowedWithin(LONGEST_TERMINATION, later);
    }

    private boolean continuesAt(Stamp next) {
        return last.filter(it ->
                        awaited.isEmpty() ? it.isSoonFollowedBy(next) : it.isFollowedWithin(LONGEST_TERMINATION, next))
                .isPresent();
    }

    private void beginAfterCreation(Stamp creation) {
        steps.forEach(beforeCreation::putIfAbsent);
        while (beforeCreation.size() > MOST_REMEMBERED) {
            beforeCreation.remove(beforeCreation.keySet().iterator().next());
        }
        // A stuck finalizer must not join the jobs of a whole day into one warning.
        awaited.values().removeIf(mark -> !mayTerminateUntil(mark, creation));
        beginAgain();
    }

    private void beginAgain() {
        steps.clear();
        first = Optional.empty();
        createdAgain.clear();
        changed.clear();
    }

    private void forgetSteps() {
        beginAgain();
        beforeCreation.clear();
        awaited.clear();
        last = Optional.empty();
    }

    /** Whether nothing that it has seen can matter for a later deletion. */
    boolean isIdleAt(Stamp now) {
        return terminating.isEmpty() && terminatingPods.isEmpty() && !continuesAt(now);
    }

    /** The beginning of the deletion, if the next change is the namespace's own first step. */
    public Beginning before(Stamp own) {
        if (!continuesAt(own)) {
            return new Beginning(own, Map.of(), Map.of());
        }
        Map<ObjectKey, Long> deleted = new HashMap<>(steps);
        deleted.putAll(beforeCreation);
        return new Beginning(first.orElse(own), deleted, Map.copyOf(changed));
    }
}
