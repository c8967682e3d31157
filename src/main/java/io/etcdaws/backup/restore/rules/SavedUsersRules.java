package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.UsersFileName;
import io.etcdaws.model.advice.Fix;
import java.time.Instant;
import java.util.List;

/** Decides which file with users and roles completes some data. A snapshot and its recorded changes only have the users of the snapshot. */
public final class SavedUsersRules {
    private SavedUsersRules() {}

    /** A snapshot that the operator names is used as it is, and a member of a cluster that serves has the last users. */
    public static boolean completes(RestoreCandidate data, RestoreIntent intent, RestoreInventory inventory) {
        boolean serves =
                inventory.group().filter(seen -> seen.clusters().serves()).isPresent();
        return !intent.namesData() && !(serves && data.kind() == RestoreCandidate.Kind.RUNNING_MEMBER);
    }

    /** Returns the files from before a moment, in the order in which to try them. They are given with the oldest first. */
    public static List<UsersFileName> upTo(PointInTime until, List<UsersFileName> files) {
        return files.reversed().stream()
                .filter(it -> it.revision() <= until.revision().orElse(Long.MAX_VALUE))
                .filter(it -> !it.at().isAfter(until.time().orElse(Instant.MAX)))
                .toList();
    }

    public static DataLoss unread(String why) {
        return DataLoss.unread(
                DataLoss.Need.CONFIRMATION,
                "later changes of users or roles may be lost, so a deleted user may come back, because etcd-aws " + why,
                Fix.of("if the store has failed, try again"));
    }
}
