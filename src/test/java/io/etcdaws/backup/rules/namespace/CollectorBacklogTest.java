package io.etcdaws.backup.rules.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CollectorBacklogTest {
    @Test
    void waitsForTheGarbageCollectorIfAnEncryptedObjectMayHaveOutlivedItsOwner() {
        List<KubeObject> secrets = new ArrayList<>();
        Map<ObjectKey, CollectorBacklog.Removal> removals = new HashMap<>();
        for (int revision = 1; revision <= 1001; revision++) {
            ObjectKey key = new ObjectKey("secrets", "shop", "s" + revision);
            secrets.add(new KubeObject(key, 2, "", KubeObject.Life.ACTIVE, List.of(), List.of()));
            removals.put(key, new CollectorBacklog.Removal(revision, Instant.ofEpochSecond(100)));
        }

        assertEquals(Instant.ofEpochSecond(128), CollectorBacklog.end(secrets, removals));
    }

    @Test
    void waitsForTheGarbageCollectorOnlyIfOwnersWentFirst() {
        KubeObject owner = new KubeObject(
                new ObjectKey("jobs", "shop", "a"), 2, "a", KubeObject.Life.ACTIVE, List.of(), List.of());
        List<KubeObject> objects = new ArrayList<>(List.of(owner));
        Map<ObjectKey, CollectorBacklog.Removal> removals = new HashMap<>();
        for (int revision = 1; revision < 1500; revision++) {
            ObjectKey key = new ObjectKey("pods", "shop", "p" + revision);
            objects.add(new KubeObject(
                    key,
                    2,
                    key.name(),
                    KubeObject.Life.ACTIVE,
                    List.of(new KubeObject.Owner("Job", "a", "a", true)),
                    List.of()));
            removals.put(key, new CollectorBacklog.Removal(revision, Instant.ofEpochSecond(100)));
        }
        removals.put(owner.key(), new CollectorBacklog.Removal(500, Instant.ofEpochSecond(100)));

        assertEquals(Instant.ofEpochSecond(128), CollectorBacklog.end(objects, removals));
    }
}
