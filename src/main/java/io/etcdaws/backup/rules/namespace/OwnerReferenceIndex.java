package io.etcdaws.backup.rules.namespace;

import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the owners of objects among some objects. */
final class OwnerReferenceIndex {
    private final Map<String, List<KubernetesObjectKey>> byUid = new HashMap<>();
    private final Map<String, List<KubernetesObjectKey>> unreadableByName = new HashMap<>();

    OwnerReferenceIndex(Collection<KubernetesObject> candidates) {
        for (KubernetesObject object : candidates) {
            if (object.isReadable()) {
                byUid.put(object.uid(), List.of(object.key()));
            } else {
                unreadableByName
                        .computeIfAbsent(object.key().name(), _ -> new ArrayList<>())
                        .add(object.key());
            }
        }
    }

    List<KubernetesObjectKey> ownersOf(KubernetesObject object) {
        return object.owners().stream().flatMap(this::find).toList();
    }

    private Stream<KubernetesObjectKey> find(KubernetesObject.Owner owner) {
        List<KubernetesObjectKey> known = byUid.get(owner.uid());
        return known != null
                ? known.stream()
                : unreadableByName.getOrDefault(owner.name(), List.of()).stream()
                        .filter(owner::mayBe);
    }
}
