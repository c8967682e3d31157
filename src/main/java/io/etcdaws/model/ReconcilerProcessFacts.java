package io.etcdaws.model;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.tag.OperatorPause;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The part of an {@link Observation} that is about this process: what it has done, what it was told, and since when it waits.
 *
 * @param settled whether this process has put the peers file in place
 * @param clusterSeen the first cluster whose members this process has seen in the group
 * @param notice the termination notice of this instance
 * @param noticedAt when the notice appeared
 * @param lost instances that disappeared from the group at once and are not confirmed to be gone, with what EC2
 *     says about each
 * @param learnersIdleSince since when each learner has made no progress
 * @param learnerRefusal present if etcd had no room for this node as a learner, and this node has changed nothing since
 * @param brieflyUnhealthy the members that are unhealthy, but not yet for long enough to act on it
 * @param overdue a change that is another node's turn to make
 * @param untaggedSince since when only the group's tag has been missing
 * @param tagRefusal why AWS did not accept the tag the last time, if trying again at once would not help
 * @param transferred whether the leadership was already transferred because of the notice
 * @param pause the pause that is in effect
 */
public record ReconcilerProcessFacts(
        boolean settled,
        Optional<ClusterId> clusterSeen,
        Optional<TerminationNotice> notice,
        Instant noticedAt,
        Map<InstanceId, InstanceSighting> lost,
        Map<MemberId, Instant> learnersIdleSince,
        Optional<LearnerRefusal> learnerRefusal,
        Set<MemberId> brieflyUnhealthy,
        Optional<Overdue> overdue,
        Optional<Instant> untaggedSince,
        Optional<TagRefusal> tagRefusal,
        LifecycleHookState hooks,
        LastSnapshotState lastSnapshot,
        boolean transferred,
        PromotionCheckResult promotionCheck,
        Optional<OperatorPause> pause,
        NextEtcdStart nextStart) {
    /** A change that is another node's turn to make, and when it was first due. */
    public record Overdue(MembershipChange change, Instant since) {}

    public record TagRefusal(String why, Instant at) {
        /** A permission may be granted at any time. */
        public static final Duration UNTIL_NEXT_TRY = Duration.ofMinutes(1);
    }

    /** etcd accepts no further learner beside these. Its limit cannot be read, so only a refusal shows it. */
    public record LearnerRefusal(Set<MemberId> learners, Instant at) {
        /** The limit may be raised at any time. */
        public static final Duration UNTIL_NEXT_TRY = Duration.ofMinutes(1);

        public static LearnerRefusal beside(ClusterView view, Instant at) {
            return new LearnerRefusal(
                    view.members().stream()
                            .filter(Member::learner)
                            .map(Member::id)
                            .collect(Collectors.toSet()),
                    at);
        }

        /** Whether etcd would still refuse, as far as is known. */
        public boolean holds(ClusterView view, Instant now) {
            return equals(beside(view, at)) && now.isBefore(at.plus(UNTIL_NEXT_TRY));
        }
    }

    public ReconcilerProcessFacts {
        lost = Map.copyOf(lost);
        learnersIdleSince = Map.copyOf(learnersIdleSince);
        brieflyUnhealthy = Set.copyOf(brieflyUnhealthy);
    }

    /** Adds the results of this node's own actions. */
    public ReconcilerProcessFacts withActions(
            boolean settled,
            Optional<TagRefusal> tagRefusal,
            Optional<LearnerRefusal> learnerRefusal,
            PromotionCheckResult promotionCheck) {
        return new ReconcilerProcessFacts(
                settled,
                clusterSeen,
                notice,
                noticedAt,
                lost,
                learnersIdleSince,
                learnerRefusal,
                brieflyUnhealthy,
                overdue,
                untaggedSince,
                tagRefusal,
                hooks,
                lastSnapshot,
                transferred,
                promotionCheck,
                pause,
                nextStart);
    }

    /** Adds what is known about the launch and the termination of this instance. */
    public ReconcilerProcessFacts withLifecycle(
            Optional<TerminationNotice> notice,
            Instant noticedAt,
            boolean transferred,
            LifecycleHookState hooks,
            LastSnapshotState lastSnapshot) {
        return new ReconcilerProcessFacts(
                settled,
                clusterSeen,
                notice,
                noticedAt,
                lost,
                learnersIdleSince,
                learnerRefusal,
                brieflyUnhealthy,
                overdue,
                untaggedSince,
                tagRefusal,
                hooks,
                lastSnapshot,
                transferred,
                promotionCheck,
                pause,
                nextStart);
    }
}
