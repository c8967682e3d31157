package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.ClusterId;
import java.util.Optional;

/** Compares a member's data directory that the operator has named with the backup of its cluster. A volume may have been left long ago. */
public final class DataDirectoryCopyRules {
    private DataDirectoryCopyRules() {}

    /** Returns the cluster that the log of the named data directory belongs to. */
    public static Optional<ClusterId> clusterIn(RestoreInventory inventory) {
        return inventory
                .all(InventoryEntry.Beside.class)
                .filter(it -> it.what() == InventoryEntry.Beside.What.LOG_OF_CLUSTER)
                .map(it -> ClusterId.parseHex(it.detail()))
                .findFirst();
    }

    /** An operator who goes back from a cluster that serves is only told. */
    public static Optional<DataLoss> behind(
            RestoreSelection endOfBackup, RestoreCandidate copy, RestoreConsent consent) {
        return endOfBackup
                .best()
                .filter(it -> it.version().revision() > copy.version().revision())
                .map(it -> DataLoss.newer(
                        consent.goesBack() ? DataLoss.Need.NOTHING : DataLoss.Need.CONFIRMATION,
                        "the backup of this data's cluster has later changes, up to revision "
                                + it.version().revision(),
                        Fix.of("to keep them, run", endOfBackup.requestFor(it).commandLine())));
    }

    public static DataLoss unread(String why) {
        return DataLoss.unread(
                DataLoss.Need.CONFIRMATION, "the backup of this data's cluster may have later changes: " + why);
    }
}
