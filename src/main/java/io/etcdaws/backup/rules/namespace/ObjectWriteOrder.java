package io.etcdaws.backup.rules.namespace;

import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Orders the objects of a namespace so that running controllers keep them.
 *
 * <ol>
 *   <li>Owners come before what they own, or the garbage collector deletes it.
 *   <li>Encrypted objects come as late as possible, because their owners are unknown.
 *   <li>The namespace comes last. Until then the API server refuses new objects in it. So no controller can replace an object that is
 *       still missing, for example with an empty volume or a new password.
 * </ol>
 */
public final class ObjectWriteOrder {
    private ObjectWriteOrder() {}

    /** Returns the namespace, if it is among the objects, and what must follow it. All others are checked and repaired before these are written. */
    public static List<KubernetesObject> fromNamespace(List<KubernetesObject> objects) {
        return waves(objects).stream()
                .dropWhile(wave -> wave.stream().noneMatch(it -> it.key().is(KubernetesObjectKey.NAMESPACES)))
                .flatMap(List::stream)
                .toList();
    }

    /** The controllers should have seen each wave before the next one is written. */
    public static List<List<KubernetesObject>> waves(List<KubernetesObject> objects) {
        OwnerReferenceIndex owners = new OwnerReferenceIndex(objects);
        Map<KubernetesObjectKey, KubernetesObject> left = new LinkedHashMap<>();
        // A controller deletes the token of a service account that does not exist.
        objects.stream()
                .sorted(Comparator.comparing(it -> !it.key().is("serviceaccounts")))
                .forEach(it -> left.put(it.key(), it));
        List<List<KubernetesObject>> waves = new ArrayList<>();
        while (!left.isEmpty()) {
            List<KubernetesObject> ready = left.values().stream()
                    .filter(it -> owners.ownersOf(it).stream().noneMatch(left::containsKey))
                    .toList();
            int first = ready.stream().mapToInt(ObjectWriteOrder::rank).min().orElse(0);
            // Objects that own each other have no right order.
            List<KubernetesObject> wave = ready.isEmpty()
                    ? List.copyOf(left.values())
                    : ready.stream().filter(it -> rank(it) == first).toList();
            wave.forEach(it -> left.remove(it.key()));
            waves.add(wave);
        }
        return waves;
    }

    private static int rank(KubernetesObject object) {
        if (object.key().is(KubernetesObjectKey.NAMESPACES)) {
            return 2;
        }
        return object.isReadable() ? 0 : 1;
    }
}
