package io.etcdaws.backup.rules.namespace;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.rules.undo.UndoCommandLine;
import io.etcdaws.model.advice.Fix;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Why an object is missing although an undo has tried to write it. Advice is given in this order, because the garbage collector deletes
 * what a missing object owns.
 */
public enum ObjectWriteFailure {
    REPLACED(
            "were replaced by new objects of the same name",
            "A new volume claim or secret does not have the old data. To get the old objects, stop kube-controller-manager and any"
                    + " other controller that creates them. Delete the new objects, and remove their finalizers. Start the controllers only"
                    + " after you have run"),
    TOO_LARGE("are too large for etcd", "Raise etcd's --max-request-bytes. Then run"),
    TERMINATING(
            "are being deleted again",
            "Wait until they are gone. If they stay, look at the controllers of their finalizers. Then run"),
    DELETED(
            "were deleted again",
            "Restart kube-controller-manager, whose garbage collector remembers deleted owners. Then run");

    private final String description;
    private final String advice;

    ObjectWriteFailure(String description, String advice) {
        this.description = description;
        this.advice = advice;
    }

    /**
     * Returns the objects that are not among the present ones, by cause.
     *
     * @param taken the keys that existed when the undo tried to write them. Only this shows that an encrypted object is a new one
     */
    public static SortedMap<ObjectWriteFailure, List<KubernetesObject>> find(
            List<KubernetesObject> objects,
            Map<KubernetesObjectKey, KubernetesObject> now,
            Set<EtcdKey> taken,
            Set<EtcdKey> tooLarge) {
        TreeMap<ObjectWriteFailure, List<KubernetesObject>> lost = new TreeMap<>();
        for (KubernetesObject object : objects) {
            of(object, now, taken, tooLarge)
                    .ifPresent(failure -> lost.computeIfAbsent(failure, _ -> new ArrayList<>())
                            .add(object));
        }
        return lost;
    }

    private static Optional<ObjectWriteFailure> of(
            KubernetesObject object,
            Map<KubernetesObjectKey, KubernetesObject> now,
            Set<EtcdKey> taken,
            Set<EtcdKey> tooLarge) {
        EtcdKey key = object.key().key();
        KubernetesObject present = now.get(object.key());
        if (present == null) {
            return Optional.of(tooLarge.contains(key) ? TOO_LARGE : DELETED);
        }
        if (!object.mayBe(present) || (!object.isReadable() && taken.contains(key))) {
            return Optional.of(REPLACED);
        }
        return present.isTerminating() ? Optional.of(TERMINATING) : Optional.empty();
    }

    /** Whether a later write of the object can succeed without an operator. */
    public boolean isWorthRetrying() {
        return this == TERMINATING || this == DELETED;
    }

    /** Continues a sentence that begins with "These". */
    public String description() {
        return description;
    }

    /** Says what to do before the command is repeated. */
    public Fix fix(UndoCommandLine command) {
        return Fix.of(advice, command);
    }
}
