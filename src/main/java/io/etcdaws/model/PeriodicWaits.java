package io.etcdaws.model;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Holds what periodic mode waits for before it changes the members or the tag.
 *
 * @param lost holds the instances that disappeared from the group at once and are not confirmed to be gone, with what EC2 says about each
 * @param learnersIdleSince says since when each learner has made no progress
 * @param brieflyUnhealthy holds the members that are unhealthy, but not yet for long enough to act on it
 * @param recentlyFailed holds the members that have failed or started so recently that they may fail again
 * @param unprovenLearners holds the learners on which the quorum would depend, and that have not proven to be stable
 * @param unreachedSince says since when each new member has served, although no other machine has reached it
 * @param untaggedSince says since when only the group's tag has been missing
 */
public record PeriodicWaits(
        Map<InstanceId, InstanceSighting> lost,
        Map<MemberId, MonotonicTime> learnersIdleSince,
        Set<MemberId> brieflyUnhealthy,
        Set<MemberId> recentlyFailed,
        Set<MemberId> unprovenLearners,
        Map<MemberId, MonotonicTime> unreachedSince,
        Optional<Overdue> overdue,
        Optional<MonotonicTime> untaggedSince) {
    /** Holds a change that another node should make first, and when it became due. */
    public record Overdue(MembershipChange change, MonotonicTime since) {}

    public PeriodicWaits {
        lost = Map.copyOf(lost);
        learnersIdleSince = Map.copyOf(learnersIdleSince);
        brieflyUnhealthy = Set.copyOf(brieflyUnhealthy);
        recentlyFailed = Set.copyOf(recentlyFailed);
        unprovenLearners = Set.copyOf(unprovenLearners);
        unreachedSince = Map.copyOf(unreachedSince);
    }
}
