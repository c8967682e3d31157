package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.undo.EtcdKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers what last happened to the keys that have changed most recently, in limited memory. */
final class RecentKeyChangeCache {
    private static final long MOST_BYTES = 16 * 1024 * 1024;

    /** What Java needs for an entry beside its key. */
    private static final int ENTRY_BYTES = 150;

    /**
     * The revisions of a key's last changes; 0 if none was seen.
     *
     * @param written does not count the writes that are steps of a deletion
     * @param marked when Kubernetes began to delete it
     * @param changed any change
     */
    record Trace(long created, long written, long marked, long changed, boolean leased) {}

    private final Map<EtcdKey, Trace> traces = new LinkedHashMap<>();
    private long bytes;

    /** Stands for any unknown key. It has the latest write and the latest change of the keys that are forgotten. */
    private Trace forgotten = new Trace(0, 0, 0, 0, false);

    static long bytesOf(EtcdKey key) {
        return (long) key.bytes().length() + ENTRY_BYTES;
    }

    Trace of(EtcdKey key) {
        return traces.getOrDefault(key, forgotten);
    }

    void put(EtcdKey key, Trace trace) {
        if (traces.remove(key) == null) {
            bytes += bytesOf(key);
        }
        traces.put(key, trace);
        while (bytes > MOST_BYTES) {
            EtcdKey oldest = traces.keySet().iterator().next();
            Trace lost = of(oldest);
            traces.remove(oldest);
            bytes -= bytesOf(oldest);
            forgotten = new Trace(0, Math.max(forgotten.written, lost.written), 0, lost.changed, false);
        }
    }

    /** The keys that were deleted from a revision on, as far as they are remembered. */
    List<EtcdKey> deletedSince(long revision) {
        return traces.entrySet().stream()
                .filter(it ->
                        it.getValue().changed >= revision && it.getValue().written == 0 && it.getValue().marked == 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The keys without a lease that have changed from a revision on; empty if some are forgotten. */
    Optional<List<EtcdKey>> changedSince(long revision) {
        return forgotten.changed >= revision
                ? Optional.empty()
                : Optional.of(traces.entrySet().stream()
                        .filter(it -> it.getValue().changed >= revision && !it.getValue().leased)
                        .map(Map.Entry::getKey)
                        .toList());
    }
}
