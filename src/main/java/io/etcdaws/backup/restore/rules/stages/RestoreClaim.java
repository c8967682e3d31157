package io.etcdaws.backup.restore.rules.stages;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.model.tag.RequestedRestoreSource;
import java.util.Optional;

/**
 * Holds what a restore writes about itself into the group's tag.
 *
 * @param limit is the newest data that the nodes may give up
 * @param recovery is the details of an automatic recovery, or empty if an operator has begun the restore
 */
public record RestoreClaim(
        Optional<ReplaceableRevisionLimit> limit,
        Optional<RequestedRestoreSource> wanted,
        Optional<AutomaticRecoveryRecord> recovery) {
    public static RestoreClaim in(Observation seen) {
        Optional<ClusterTag> tag = seen.tag();
        return new RestoreClaim(
                tag.flatMap(ClusterTag::limit),
                tag.flatMap(ClusterTag::restore).flatMap(ClusterTag.PendingRestore::wanted),
                tag.flatMap(ClusterTag::recovery));
    }

    public ClusterTag tag(ClusterId restored, boolean replace, Observation seen) {
        return RestoringNodeRules.tag(restored, seen, replace)
                .withLimit(limit)
                .withWanted(wanted)
                .withRecovery(recovery);
    }

    RestoreClaim withoutLimit() {
        return new RestoreClaim(Optional.empty(), wanted, recovery);
    }
}
