package io.etcdaws.membership.rules.advice;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.ClusterId;
import java.util.Optional;

/**
 * Recognizes a restored cluster that has served, and has lost its quorum since. Its restore is over, even if the tag still names it: the
 * cluster may have acknowledged writes, and the nodes that have confirmed the restore may hold them.
 *
 * <p>Only the advice and the next restore depend on this. A round leaves the tag as it is, because it names a cluster without quorum.
 */
public final class RestoredClusterQuorumLoss {
    private RestoredClusterQuorumLoss() {}

    /**
     * Returns whether the restored cluster has served, and has lost its quorum since. It begins with one member, on the restoring node, and
     * another member can only join while it serves.
     */
    public static boolean hasLostQuorum(ClusterId restored, Observation seen) {
        boolean listsOthers = seen.peers(PeerState.MemberWithData.class)
                .anyMatch(it -> it.cluster().equals(restored) && it.members().size() > 1);
        return (listsOthers || hasJoinedHere(restored, seen))
                && !ClusterFinder.findApartFromAlarm(seen).serves();
    }

    private static boolean hasJoinedHere(ClusterId restored, Observation seen) {
        return seen.identity().filter(own -> own.cluster().equals(restored)).isPresent()
                && seen.tag()
                        .flatMap(ClusterTag::restore)
                        .filter(restore -> !seen.isSelf(restore.on()))
                        .isPresent();
    }

    /** Returns the group's tag without its restore, or empty unless the cluster of that restore has lost its quorum. */
    public static Optional<ClusterTag> completedTag(Observation seen) {
        return seen.tag()
                .filter(tag -> tag.restore().isPresent() && tag.hasId())
                .flatMap(tag -> Optional.of(ClusterId.parseHex(tag.cluster()))
                        .filter(restored -> hasLostQuorum(restored, seen))
                        .map(tag::served));
    }

    /** Returns the observation with the {@link #completedTag} in place of the group's tag. */
    public static Observation withCompletedTag(Observation seen) {
        return completedTag(seen).map(seen::with).orElse(seen);
    }
}
