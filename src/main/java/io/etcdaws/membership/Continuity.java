package io.etcdaws.membership;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * What this process knows from earlier rounds, as part of an {@link Observation}.
 *
 * @param settled whether this process has put the peers file in place
 * @param clusterSeen the first cluster whose members this process has seen in the group
 * @param notice the termination notice of this instance
 * @param noticedAt when the notice appeared
 * @param lost instances that disappeared from the group at once and are not confirmed to be gone, with what EC2
 *     says about each
 * @param learnersIdleSince since when each learner has made no progress
 * @param overdue a change that is another node's turn to make
 * @param untaggedSince since when only the group's tag has been missing
 * @param tagRefused whether AWS does not allow the tag
 * @param lifecycleHandled whether the lifecycle action of this instance's present state is completed, or is not
 *     ours
 * @param transferred whether the leadership was already transferred because of the notice
 */
public record Continuity(
        boolean settled,
        Optional<ClusterId> clusterSeen,
        Optional<Notice> notice,
        Instant noticedAt,
        Map<InstanceId, Sighting> lost,
        Map<MemberId, Instant> learnersIdleSince,
        Optional<Overdue> overdue,
        Optional<Instant> untaggedSince,
        boolean tagRefused,
        boolean lifecycleHandled,
        boolean transferred) {
    /** A change that is another node's turn to make, and when it was first due. */
    public record Overdue(MembershipChange change, Instant since) {}

    public Continuity {
        lost = Map.copyOf(lost);
        learnersIdleSince = Map.copyOf(learnersIdleSince);
    }
}
