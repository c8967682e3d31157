package io.etcdaws.backup.rules.usage;

import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.model.etcd.DatabaseStatus;
import java.util.Comparator;
import java.util.Optional;

/**
 * What a database file holds.
 *
 * @param compacted the revision before which the history is deleted; 0 if it is complete
 * @param selected the keys that the operator has asked about
 */
public record DatabaseContents(
        DatabaseStatus database,
        long revision,
        long compacted,
        KeyUsageRanking.Result whole,
        KeyUsageRanking.Result selected) {
    /** What etcd stores with each revision beside its key and value, roughly. */
    private static final int REVISION_BYTES = 50;

    public KeyUsageTotals all() {
        return whole.total();
    }

    /** etcd's own records, and the unused ends of pages. */
    public long overhead() {
        return database.inUse() - all().bytes();
    }

    /** Estimates what a compaction would leave in use. */
    long inUseAfterCompaction() {
        double current = (double) (all().currentBytes() + REVISION_BYTES * all().keys());
        return all().revisions() == 0
                ? database.inUse()
                : Math.round(database.inUse() * (current / (all().bytes() + REVISION_BYTES * all().revisions())));
    }

    /** The longest prefix that has most of the current bytes. The root of Kubernetes does not count, because it names nothing to delete. */
    public Optional<KeyUsageRanking.Share> dominant() {
        return whole.largest().stream()
                .filter(it -> 2 * it.totals().currentBytes() > all().currentBytes())
                .filter(it -> !KubernetesObjectKey.ROOT.startsWith(it.name().bytes()))
                .max(Comparator.comparing(KeyUsageRanking.Share::name));
    }
}
