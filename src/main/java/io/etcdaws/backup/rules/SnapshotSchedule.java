package io.etcdaws.backup.rules;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Which node saves a snapshot, and when. One is due at each full interval, such as every full and half hour. A healthy follower
 * saves it, otherwise the leader. If it is missing after a tenth of the interval, the next node saves it, and so on.
 *
 * <p>This only avoids double work: if two nodes save at the same time, the store keeps one of the two. It keeps both if one
 * node finds the other's data before its description has arrived.
 *
 * @param rank how many nodes come before this one
 * @param eligible whether this node has a member that can be asked for a snapshot, and whose data does not differ
 */
public record SnapshotSchedule(int rank, boolean eligible) {
    /** The turn of the node that has observed this. */
    public static SnapshotSchedule of(Observation seen, OwnDataAgreement agreement) {
        Optional<ObservedCluster> cluster = ObservedCluster.toBackUp(seen);
        List<Member> order = cluster.map(it -> order(it.view())).orElse(List.of());
        Optional<Member> own = seen.identity()
                .filter(identity -> !agreement.differs(identity))
                .flatMap(identity -> order.stream()
                        .filter(member -> member.id().equals(identity.member()))
                        .findFirst());
        // An isolated member may have old data, so all others come first.
        int others = cluster.filter(it -> !it.hasQuorum())
                .map(it -> it.view().voters().size())
                .orElse(0);
        return new SnapshotSchedule(own.map(order::indexOf).orElse(order.size()) + others, own.isPresent());
    }

    /** Even without quorum, a member can provide a snapshot, and may have changes that are not saved yet. */
    private static List<Member> order(ClusterView view) {
        return view.voters().stream()
                .filter(view::serves)
                .sorted(Comparator.<Member, Boolean>comparing(member -> !view.healthy(member))
                        .thenComparing(view::leads)
                        .thenComparing(Member::id))
                .toList();
    }

    /** The time at which the latest snapshot was due. */
    public static Instant lastDue(Instant now, Duration interval) {
        return Instant.ofEpochSecond(now.getEpochSecond() - now.getEpochSecond() % interval.toSeconds());
    }

    /** Whether this node should check whether the snapshot exists, and save it if not. */
    public boolean hasCome(Instant now, Duration interval) {
        Instant turn = lastDue(now, interval).plus(interval.dividedBy(10).multipliedBy(rank));
        return !now.isBefore(turn);
    }

    /**
     * Whether this node should save one whatever time it is, because a clock has stepped back.
     *
     * @param sinceLast on the monotonic clock, since this node saw a new snapshot
     */
    public boolean isOverdue(Duration sinceLast, Duration interval) {
        return sinceLast.compareTo(interval.plus(interval.dividedBy(10).multipliedBy(rank + 1L))) >= 0;
    }

    /** Whether this node may upgrade the cluster: unless every voter has reported that its etcd is not older. */
    public static boolean mayBeUpgrading(Observation seen) {
        return !(seen.ownEtcd() instanceof Serving own)
                || ObservedCluster.in(seen)
                        .filter(cluster -> cluster.view().voters().stream()
                                .map(cluster.view()::stateOf)
                                .allMatch(state -> state instanceof Serving other
                                        && !EtcdVersion.isNewer(
                                                own.versions().server(),
                                                other.versions().server())))
                        .isEmpty();
    }
}
