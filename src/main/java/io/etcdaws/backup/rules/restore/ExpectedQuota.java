package io.etcdaws.backup.rules.restore;

import io.etcdaws.model.Describe;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.OwnCommand;
import io.etcdaws.model.etcd.Quota;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides whether a restored database leaves room for writes.
 *
 * @param origin where the number is from, for people
 */
public record ExpectedQuota(long bytes, String origin) {

    /** A new node may have the quota of the lost cluster or etcd's default, so the smaller one counts if its own is not known. */
    public static ExpectedQuota of(Optional<Quota> ofGroup, OptionalLong ofSnapshot) {
        if (ofGroup.isPresent()) {
            return new ExpectedQuota(ofGroup.get().bytes(), "the quota in this group");
        }
        return ofSnapshot.orElse(Long.MAX_VALUE) < Quota.DEFAULT.bytes()
                ? new ExpectedQuota(ofSnapshot.getAsLong(), "the quota of the cluster that saved it")
                : new ExpectedQuota(Quota.DEFAULT.bytes(), "etcd's default quota");
    }

    /** Whether a database of this size takes more than 80 % of it. */
    public boolean isTightFor(long size) {
        return size > bytes - bytes / 5;
    }

    /** The line for the plan; empty if there is room. */
    public Optional<String> warning(long size) {
        if (!isTightFor(size)) {
            return Optional.empty();
        }
        return Optional.of(Fix.of(
                        "The database has " + Describe.megabytes(size) + ", and " + origin + " is "
                                + Describe.megabytes(bytes)
                                + ". With that quota, the cluster " + (size < bytes ? "may soon refuse" : "will refuse")
                                + " writes. To raise it, run on each node",
                        OwnCommand.setQuota(2 * size))
                .toString());
    }
}
