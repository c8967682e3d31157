package io.etcdaws.backup.record;

import io.etcdaws.platform.etcd.KeyChange;

/**
 * Checks the last saved revision, which a new watch sends again. If it differs, the cluster has lost writes and used their revisions again, and
 * its changes must not be added to the saved ones. Only the first write is compared, because a compaction removes deletions.
 */
final class WatchOverlapCheck {
    private long revision;
    private int firstWrite;

    void saved(KeyChange change) {
        if (!change.isDeletion() && change.revision() > revision) {
            revision = change.revision();
            firstWrite = change.hashCode();
        }
    }

    void sentAgain(KeyChange change) throws WatchReader.Gap {
        if (!change.isDeletion() && change.revision() == revision) {
            revision = 0;
            if (change.hashCode() != firstWrite) {
                throw new WatchReader.Gap(
                        "etcd has other changes in revision " + change.revision() + " than the backup");
            }
        }
    }
}
