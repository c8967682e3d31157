package io.etcdaws.backup.rules.namespace;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Estimates how long the garbage collector is busy with a deletion. When an owner goes, the collector queues what it owned, and remembers
 * that it is gone. An object that comes back before its turn is then deleted, even if its owner is back, too.
 */
public final class CollectorBacklog {
    /** By default, the collector makes 40 requests in a second. */
    private static final Duration PER_OBJECT = Duration.ofMillis(28);

    /** The deletion of one object. */
    public record Removal(long revision, Instant at) {}

    private CollectorBacklog() {}

    public static Instant end(List<KubeObject> objects, Map<ObjectKey, Removal> removals) {
        Ownership ownership = new Ownership(objects);
        List<Instant> queued = new ArrayList<>();
        for (KubeObject object : objects) {
            Removal own = removals.get(object.key());
            for (ObjectKey owner : ownership.ownersOf(object)) {
                Removal ofOwner = removals.get(owner);
                if (own != null && ofOwner != null && ofOwner.revision <= own.revision) {
                    queued.add(ofOwner.at);
                }
            }
        }
        queued.sort(Comparator.naturalOrder());
        Instant end = Instant.EPOCH;
        for (Instant at : queued) {
            end = (at.isAfter(end) ? at : end).plus(PER_OBJECT);
        }
        return end;
    }
}
