package io.etcdaws.backup.record;

import io.etcdaws.platform.etcd.KeyChange;
import java.util.OptionalInt;

/**
 * Checks the last saved revision, which a new watch sends again. If it differs, the cluster has lost writes and used their revisions again, and
 * its changes must not be added to the saved ones. Of the deletions, only their existence is compared, because a compaction removes them.
 */
final class WatchOverlapCheck {
    private long revision;
    private OptionalInt firstWrite = OptionalInt.empty();
    private boolean hasDeletion;

    void saved(KeyChange change) {
        if (change.revision() > revision) {
            revision = change.revision();
            firstWrite = OptionalInt.empty();
            hasDeletion = false;
        }
        hasDeletion |= change.isDeletion();
        if (!change.isDeletion() && firstWrite.isEmpty()) {
            firstWrite = OptionalInt.of(change.hashCode());
        }
    }

    void sentAgain(KeyChange change) throws WatchReader.OtherChanges {
        if (change.revision() != revision) {
            return;
        }
        if (change.isDeletion() ? !hasDeletion : !firstWrite.equals(OptionalInt.of(change.hashCode()))) {
            throw new WatchReader.OtherChanges(revision);
        }
        if (!change.isDeletion()) {
            revision = 0;
        }
    }
}
