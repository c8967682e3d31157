package io.etcdaws.backup.rules.recovery;

import io.etcdaws.model.Agreement;
import io.etcdaws.model.Observation;
import io.etcdaws.model.SeenCluster;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The proof, by a read through a quorum, that a cluster served at a time, and had acknowledged no later revision before it. */
public record SignOfLife(Instant at, ClusterId cluster, long revision) {
    /** A member whose data differs may report a wrong revision. */
    public static boolean mayBeGiven(Observation seen, Agreement agreement) {
        return seen.identity()
                .filter(own -> !agreement.differs(own))
                .filter(own -> !SeenCluster.isSecond(own.cluster(), seen))
                .isPresent();
    }

    /**
     * The time of a sign; empty if there must be no sign. If there is a store, only its clock counts: a node's clock may be ahead, and
     * would make old data look recent.
     *
     * @param asked when the read began, on the monotonic clock
     * @param byWallClock the same moment on this node's clock
     * @param storeAhead how far the store's clock is ahead of the monotonic one; empty if that is not known
     */
    public static Optional<Instant> timeOf(
            Instant asked, Instant byWallClock, boolean hasStore, Optional<Duration> storeAhead) {
        Optional<Instant> time = hasStore ? storeAhead.map(asked::plus) : Optional.of(byWallClock);
        return time.map(it -> it.truncatedTo(ChronoUnit.MILLIS));
    }
}
