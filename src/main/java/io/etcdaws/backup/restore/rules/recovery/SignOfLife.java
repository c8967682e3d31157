package io.etcdaws.backup.restore.rules.recovery;

import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Proves, by a read through a quorum, that a cluster served at a time, and had acknowledged no later revision before that time. */
public record SignOfLife(Instant at, ClusterId cluster, long revision) {
    /**
     * Returns whether this node's member may write a sign of life. A member of a second cluster must not, and neither must one whose data differs,
     * because it may report a wrong revision.
     */
    public static boolean mayBeGiven(Observation seen, OwnDataAgreement agreement) {
        return seen.identity()
                .filter(own -> !agreement.differs(own))
                .filter(own -> !ObservedCluster.isSecond(own.cluster(), seen))
                .isPresent();
    }

    /**
     * Returns the time of a sign of life, or empty if no sign may be written. If there is a store, only its clock counts, because a node's clock may
     * be ahead, and would make old data look recent. {@code asked} and {@code byWallClock} both say when the read began.
     */
    public static Optional<Instant> timeOf(
            MonotonicTime asked, Instant byWallClock, boolean hasStore, Optional<Duration> storeOffset) {
        Optional<Instant> time = hasStore ? storeOffset.map(asked::toDate) : Optional.of(byWallClock);
        return time.map(it -> it.truncatedTo(ChronoUnit.MILLIS));
    }
}
