package io.etcdaws.membership.rules.comparison;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Decides when a node compares the members before it gives a vote. A new member copies the leader, so its vote could give wrong values a majority. */
public final class PromotionComparisonRules {

    private static final Duration SHORTEST_PAUSE = Duration.ofMinutes(1);

    /** The pause after a comparison grows by this multiple of its duration, because a member delays its clients while it computes a hash. */
    private static final int PAUSE_PER_EFFORT = 20;

    private PromotionComparisonRules() {}

    /** Replaces a decision that gives a vote, if the members must be compared first. {@code hasHashes} is false if only etcd's v2 API may be used. */
    public static Decision compareFirst(Decision decision, Observation seen, boolean hasHashes) {
        if (!(decision instanceof Decision.ChangeMembership vote)
                || !needsComparison(vote.change(), vote.basis(), seen)) {
            return decision;
        }
        if (lacksWitnesses(vote.basis())) {
            return new Decision.CompareFirst(vote, false);
        }
        return hasHashes ? new Decision.CompareFirst(vote, true) : vote;
    }

    /** Returns whether a change gives a vote, and no recent comparison covers it. A single voter needs none: nobody can dispute its data. */
    private static boolean needsComparison(MembershipChange change, ClusterView view, Observation seen) {
        PromotionCheckResult last = seen.process().actions().promotionCheck();
        return change.givesVote()
                && view.voters().size() > 1
                && !(last.isAbout(view) && seen.now().isBefore(last.repeatAt()));
    }

    /** Returns whether the round has missed so many voters that a comparison could not find a dispute. The cluster has quorum, so they run. */
    private static boolean lacksWitnesses(ClusterView view) {
        return view.margin(it -> view.stateOf(it) instanceof PeerState.Serving
                        || view.stateOf(it).runsUnreadably())
                < 0;
    }

    /** Returns the cluster if it is time to check whether its dispute has ended, or else empty. */
    public static Optional<ClusterView> toCompareAgain(Observation seen) {
        PromotionCheckResult last = seen.process().actions().promotionCheck();
        return last.disputed().isEmpty() || seen.now().isBefore(last.repeatAt())
                ? Optional.empty()
                : ObservedCluster.withQuorum(seen).filter(last::isAbout);
    }

    public static boolean isDecidedBy(MemberDataComparison comparison) {
        return comparison.showsDifference()
                || (!comparison.majority().isEmpty()
                        && comparison.unread().keySet().stream().allMatch(Member::voter));
    }

    /**
     * Returns which members are disputed after a comparison, and when to compare again. Without hashes, no dispute begins and none ends. A learner
     * without a hash counts as a copy of disputed data.
     */
    public static PromotionCheckResult after(
            MemberDataComparison comparison, ClusterView view, Observation began, MonotonicTime ended) {
        Set<MemberId> disputed =
                new HashSet<>(began.process().actions().promotionCheck().disputedIn(view));
        if (comparison.showsDifference()) {
            disputed.addAll(ComparisonFindings.ids(view.members()));
        }
        disputed.removeAll(ComparisonFindings.ids(comparison.agreeing()));
        Duration effort = began.now().until(ended);
        return new PromotionCheckResult(
                ComparisonFindings.ids(view.members()),
                disputed,
                ended.plus(SHORTEST_PAUSE).plus(effort.multipliedBy(PAUSE_PER_EFFORT)));
    }
}
