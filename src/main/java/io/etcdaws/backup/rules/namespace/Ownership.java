package io.etcdaws.backup.rules.namespace;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the owners of objects among some objects. */
final class Ownership {
    private final Map<String, List<ObjectKey>> byUid = new HashMap<>();
    private final Map<String, List<ObjectKey>> unreadableByName = new HashMap<>();

    Ownership(Collection<KubeObject> candidates) {
        for (KubeObject object : candidates) {
            if (object.isReadable()) {
                byUid.put(object.uid(), List.of(object.key()));
            } else {
                unreadableByName
                        .computeIfAbsent(object.key().name(), any -> new ArrayList<>())
                        .add(object.key());
            }
        }
    }

    List<ObjectKey> ownersOf(KubeObject object) {
        return object.owners().stream().flatMap(this::find).toList();
    }

    private Stream<ObjectKey> find(KubeObject.Owner owner) {
        List<ObjectKey> known = byUid.get(owner.uid());
        return known != null
                ? known.stream()
                : unreadableByName.getOrDefault(owner.name(), List.of()).stream()
                        .filter(owner::mayBe);
    }
}
