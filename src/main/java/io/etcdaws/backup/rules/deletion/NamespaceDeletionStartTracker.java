package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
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
public final class NamespaceDeletionStartTracker {
    /** A marked object may wait for its pods, which get 30 seconds by default. */
    private static final Duration LONGEST_TERMINATION = Duration.ofMinutes(2);

    /** Limits the memory for the names in warnings. */
    private static final int MOST_REMEMBERED = 5_000;

    private final Set<KubernetesObjectKey> terminating = new HashSet<>();
    private final Set<KubernetesObjectKey> terminatingPods = new HashSet<>();
    private final Set<KubernetesObjectKey> createdAgain = new HashSet<>();
    private final Map<KubernetesObjectKey, Long> changed = new HashMap<>();
    private final Map<KubernetesObjectKey, Long> steps = new LinkedHashMap<>();
    private final Map<KubernetesObjectKey, Long> beforeCreation = new LinkedHashMap<>();

    /** The terminating objects that belong to this deletion, each with its mark. */
    private final Map<KubernetesObjectKey, ChangeTimestamp> awaited = new HashMap<>();

    private Optional<ChangeTimestamp> first = Optional.empty();
    private Optional<ChangeTimestamp> last = Optional.empty();

    /** Takes the changes of the namespace and of its objects, in the order of their revisions. */
    public void add(KubernetesObjectChange change) {
        KubernetesObjectKey key = change.key();
        if (key.is(KubernetesObjectKey.NAMESPACES)) {
            if (change.written().isEmpty() || change.created()) {
                forgetSteps();
            }
        } else if (change.written().isPresent()) {
            written(change, change.written().get());
        } else if (!terminatingPods.remove(key)
                && !key.is(KubernetesObjectKey.EVENTS)
                && !key.is(KubernetesObjectKey.ENDPOINT_SLICES)) {
            step(key, change.timestamp(), false);
            terminating.remove(key);
            awaited.remove(key);
        }
    }

    private void written(KubernetesObjectChange change, KubernetesObject object) {
        KubernetesObjectKey key = change.key();
        if (object.isMadeByController() || object.life() == KubernetesObject.Life.EXPIRING) {
            // The later deletion has no value that shows the pod's controller.
            if (object.isTerminating()) {
                terminatingPods.add(key);
            }
        } else if (object.isTerminating()) {
            if (terminating.add(key)) {
                step(key, change.timestamp(), true);
            }
        } else if (change.created() && !steps.containsKey(key)) {
            beginAfterCreation(change.timestamp());
        } else if (first.isPresent()) {
            // A controller may replace a deleted object. The operator wants the old one.
            if (change.created()) {
                createdAgain.add(key);
            }
            if (changed.size() < MOST_REMEMBERED) {
                changed.put(key, change.timestamp().revision());
            }
        }
    }

    private void step(KubernetesObjectKey key, ChangeTimestamp timestamp, boolean marks) {
        if (!continuesAt(timestamp)) {
            forgetSteps();
        }
        // An object that comes and goes all the time must not make one deletion of a whole day.
        if (createdAgain.contains(key)) {
            return;
        }
        first = first.or(() -> Optional.of(timestamp));
        last = Optional.of(timestamp);
        if (marks) {
            awaited.put(key, timestamp);
        }
        if (steps.size() < MOST_REMEMBERED) {
            steps.putIfAbsent(key, timestamp.revision());
        }
    }

    /** Whether an object may still wait for its finalizer at the later change, without being stuck. */
    public static boolean mayTerminateUntil(ChangeTimestamp mark, ChangeTimestamp later) {
        return mark.isFollowedWithin(LONGEST_TERMINATION, later);
    }

    private boolean continuesAt(ChangeTimestamp next) {
        return last.filter(it ->
                        awaited.isEmpty() ? it.isSoonFollowedBy(next) : it.isFollowedWithin(LONGEST_TERMINATION, next))
                .isPresent();
    }

    private void beginAfterCreation(ChangeTimestamp creation) {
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
    boolean isIdleAt(ChangeTimestamp now) {
        return terminating.isEmpty() && terminatingPods.isEmpty() && !continuesAt(now);
    }

    /** The beginning of the deletion, if the next change is the namespace's own first step. */
    public NamespaceDeletionStart before(ChangeTimestamp own) {
        if (!continuesAt(own)) {
            return new NamespaceDeletionStart(own, Map.of(), Map.of());
        }
        Map<KubernetesObjectKey, Long> deleted = new HashMap<>(steps);
        deleted.putAll(beforeCreation);
        return new NamespaceDeletionStart(first.orElse(own), deleted, Map.copyOf(changed));
    }
}
