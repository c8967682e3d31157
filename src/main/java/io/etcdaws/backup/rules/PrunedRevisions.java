package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * The revision of each cluster up to which its files of changes are gone. The next pruning lists from there, because S3 is slow to pass the delete
 * markers of weeks.
 *
 * @param since when a pruning last listed from the beginning
 */
public record PrunedRevisions(Map<ClusterId, Long> byCluster, Instant since) {
    public static final PrunedRevisions UNKNOWN = new PrunedRevisions(Map.of(), Instant.EPOCH);

    /** An operator may put old files back. */
    private static final Duration TRUSTED = Duration.ofDays(1);

    /** What a pruning at this time may rely on. */
    public PrunedRevisions at(Instant now) {
        return Duration.between(since, now).abs().compareTo(TRUSTED) < 0 ? this : new PrunedRevisions(Map.of(), now);
    }

    public long of(ClusterId cluster) {
        return byCluster.getOrDefault(cluster, 0L);
    }

    public PrunedRevisions with(ClusterId cluster, long revision) {
        Map<ClusterId, Long> more = new HashMap<>(byCluster);
        more.put(cluster, revision);
        return new PrunedRevisions(Map.copyOf(more), since);
    }
}
