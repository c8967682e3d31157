package io.etcdaws.backup.rules;

import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides which node records the changes. The node that saves the snapshots always does. Another one stands in when its member has a change that has
 * not reached the store in time, and stops when a node before it has saved something.
 *
 * <p>This needs no lock, whose writes would be changes themselves. Two recorders only write the same changes twice.
 *
 * @param rank says how many nodes come before this one
 * @param eligible says whether this node has a member that can be watched
 * @param differs says whether its member's data differs from that of the majority. Then its changes may be wrong, too
 */
public record RecorderElection(int rank, boolean eligible, boolean differs, Optional<MonotonicTime> agreedAt) {
    private static final Duration FOR_AN_UPLOAD = Duration.ofSeconds(2);
    private static final Duration BETWEEN_RANKS = Duration.ofMillis(1500);

    public static RecorderElection of(Observation seen, OwnDataAgreement agreement) {
        SnapshotSchedule turn = SnapshotSchedule.of(seen, agreement);
        return new RecorderElection(
                turn.rank(),
                turn.eligible(),
                seen.identity().filter(agreement::differs).isPresent(),
                agreement.agreedAt());
    }

    /** Returns whether an observation is too old to decide the turn of this node, whose member now serves the given cluster as a voter. */
    public static boolean isOutdated(Observation seen, ClusterId serving) {
        boolean showsCluster = ObservedCluster.toBackUp(seen)
                .filter(cluster -> cluster.hasQuorum() && cluster.view().id().equals(serving))
                .isPresent();
        return !(showsCluster && seen.ownEtcd() instanceof PeerState.Serving own && !own.learner());
    }

    /** Returns whether this node should record, after its member has had a change for {@code unsavedFor} that is not known to be in the store. */
    public boolean hasCome(Duration unsavedFor, Duration interval) {
        Duration patience = interval.plus(FOR_AN_UPLOAD).plus(BETWEEN_RANKS.multipliedBy(rank));
        return eligible && (isFirst() || unsavedFor.compareTo(patience) >= 0);
    }

    /** Returns whether this node records whatever the others do, and so need not look for their files. */
    public boolean isFirst() {
        return eligible && rank == 0;
    }

    /** Returns whether a new file of another node ends this node's recording. */
    public boolean yieldsTo(ChangeFileName other) {
        return !eligible || other.rank() < rank;
    }
}
