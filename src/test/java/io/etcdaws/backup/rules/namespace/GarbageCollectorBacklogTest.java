package io.etcdaws.backup.rules.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GarbageCollectorBacklogTest {
    @Test
    void waitsForTheGarbageCollectorIfAnEncryptedObjectMayHaveOutlivedItsOwner() {
        List<KubernetesObject> secrets = new ArrayList<>();
        Map<KubernetesObjectKey, GarbageCollectorBacklog.Removal> removals = new HashMap<>();
        for (int revision = 1; revision <= 1001; revision++) {
            KubernetesObjectKey key = new KubernetesObjectKey("secrets", "shop", "s" + revision);
            secrets.add(new KubernetesObject(key, 2, "", KubernetesObject.Life.ACTIVE, List.of(), List.of()));
            removals.put(key, new GarbageCollectorBacklog.Removal(revision, Instant.ofEpochSecond(100)));
        }

        assertEquals(Instant.ofEpochSecond(128), GarbageCollectorBacklog.end(secrets, removals));
    }

    @Test
    void waitsForTheGarbageCollectorOnlyIfOwnersWentFirst() {
        KubernetesObject owner = new KubernetesObject(
                new KubernetesObjectKey("jobs", "shop", "a"),
                2,
                "a",
                KubernetesObject.Life.ACTIVE,
                List.of(),
                List.of());
        List<KubernetesObject> objects = new ArrayList<>(List.of(owner));
        Map<KubernetesObjectKey, GarbageCollectorBacklog.Removal> removals = new HashMap<>();
        for (int revision = 1; revision < 1500; revision++) {
            KubernetesObjectKey key = new KubernetesObjectKey("pods", "shop", "p" + revision);
            objects.add(new KubernetesObject(
                    key,
                    2,
                    key.name(),
                    KubernetesObject.Life.ACTIVE,
                    List.of(new KubernetesObject.Owner("Job", "a", "a", true)),
                    List.of()));
            removals.put(key, new GarbageCollectorBacklog.Removal(revision, Instant.ofEpochSecond(100)));
        }
        removals.put(owner.key(), new GarbageCollectorBacklog.Removal(500, Instant.ofEpochSecond(100)));

        assertEquals(Instant.ofEpochSecond(128), GarbageCollectorBacklog.end(objects, removals));
    }
}
