package io.etcdaws.backup.rules.namespace;

import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Estimates how long the garbage collector is busy with a deletion, for a cluster in which it cannot be asked. The estimate sees only one
 * namespace, so it proves nothing.
 */
public final class GarbageCollectorBacklog {
    /** By default, the collector makes 40 requests in a second. */
    private static final Duration PER_OBJECT = Duration.ofMillis(28);

    /** The deletion of one object. */
    public record Removal(long revision, Instant at) {}

    private GarbageCollectorBacklog() {}

    public static Instant end(List<KubernetesObject> objects, Map<KubernetesObjectKey, Removal> removals) {
        OwnerReferenceIndex owners = new OwnerReferenceIndex(objects);
        long first =
                removals.values().stream().mapToLong(Removal::revision).min().orElse(0);
        List<Instant> queued = new ArrayList<>();
        for (KubernetesObject object : objects) {
            Removal own = removals.get(object.key());
            if (own == null) {
                continue;
            }
            // Any object that went earlier may be the owner of an encrypted one.
            boolean mayHaveOutlivedOwner = object.isReadable()
                    ? owners.ownersOf(object).stream()
                            .map(removals::get)
                            .anyMatch(ofOwner -> ofOwner != null && ofOwner.revision <= own.revision)
                    : first < own.revision;
            if (mayHaveOutlivedOwner) {
                // If the collector has deleted the object itself, it was busy with it until then.
                queued.add(own.at);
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
