package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.DatabaseQuota;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides whether a restored database leaves room for writes.
 *
 * @param origin where the number comes from, as messages show it
 */
public record RestoreQuotaCheck(long bytes, String origin) {

    /**
     * Returns the group's quota if it is known. Otherwise it returns the smaller of the lost cluster's quota and etcd's default, because a new node
     * may have either.
     */
    public static RestoreQuotaCheck of(Optional<DatabaseQuota> ofGroup, OptionalLong ofSnapshot) {
        if (ofGroup.isPresent()) {
            return new RestoreQuotaCheck(ofGroup.get().bytes(), "the quota in this group");
        }
        return ofSnapshot.orElse(Long.MAX_VALUE) < DatabaseQuota.DEFAULT.bytes()
                ? new RestoreQuotaCheck(ofSnapshot.getAsLong(), "the quota of the cluster that saved it")
                : new RestoreQuotaCheck(DatabaseQuota.DEFAULT.bytes(), "etcd's default quota");
    }

    /** Returns whether a database of this size takes more than 80 % of the quota. */
    public boolean isTightFor(long size) {
        return size > bytes - bytes / 5;
    }

    /** Returns the plan's warning about the quota, or empty if the database leaves enough room. */
    public Optional<String> warning(long size) {
        if (!isTightFor(size)) {
            return Optional.empty();
        }
        return Optional.of(Fix.of(
                        "The database has " + ObservationText.size(size) + ", and " + origin + " is "
                                + ObservationText.size(bytes)
                                + ". With that quota, the cluster " + (size < bytes ? "may soon refuse" : "will refuse")
                                + " writes. To raise it, run on each node",
                        EtcdAwsCommand.setQuota(2 * size))
                .at(Fix.Machine.EACH)
                .toString());
    }
}
