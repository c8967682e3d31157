package io.etcdaws.membership.rules.comparison;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.AboutPeersFile;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Waiting;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.lifecycle.TerminateHookHeartbeatRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when a node compares the members before it changes the voters. A new member copies the leader, so its vote could give wrong values a
 * majority. A voter that leaves during a dispute could do the same, and could take the last copy of the right values with it.
 */
public final class PromotionComparisonRules {

    private static final Duration SHORTEST_PAUSE = Duration.ofMinutes(1);

    /** The pause after a comparison grows by this multiple of its duration, because a member delays its clients while it computes a hash. */
    private static final int PAUSE_PER_EFFORT = 20;

    private PromotionComparisonRules() {}

    /** Replaces a decision that changes the voters, if the members must be compared first. {@code hasHashes} is false if only etcd's v2 API may be used. */
    public static Decision compareFirst(Decision decision, Observation seen, boolean hasHashes) {
        return switch (decision) {
            case ChangeMembership vote -> needsComparison(vote, seen) ? compareBefore(vote, hasHashes) : vote;
            case AboutPeersFile _,
                    Waiting _,
                    TransferLeadership _,
                    SetAside _,
                    StopEtcd _,
                    WriteTag _,
                    CompleteLifecycle _ -> decision;
        };
    }

    private static Decision compareBefore(ChangeMembership vote, boolean hasHashes) {
        if (lacksWitnesses(vote.basis())) {
            return new Decision.CompareFirst(vote, false);
        }
        return hasHashes ? new Decision.CompareFirst(vote, true) : vote;
    }

    /**
     * Returns whether a change gives a vote, or gives up one that could stay, and no recent comparison covers it. A single voter needs none: nobody
     * can dispute its data.
     */
    private static boolean needsComparison(ChangeMembership decision, Observation seen) {
        PromotionCheckResult last = seen.promotionCheck();
        ClusterView view = decision.basis();
        boolean leaves = decision.reason().rule().isLeaving()
                && decision.change() instanceof MembershipChange.Remove remove
                && OwnMemberFinder.in(view, seen).equals(Optional.of(remove.member()))
                && remove.member().voter()
                && TerminateHookHeartbeatRules.canWait(seen);
        return (decision.change().givesVote() || leaves)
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
        PromotionCheckResult last = seen.promotionCheck();
        return (last.disputed().isEmpty() && last.undecided().isEmpty())
                        || seen.now().isBefore(last.repeatAt())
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
            MemberDataComparison comparison,
            ClusterView view,
            Observation began,
            OwnDataAgreement agreement,
            MonotonicTime ended) {
        Set<MemberId> disputed = new HashSet<>(began.promotionCheck().disputedIn(view));
        if (comparison.showsDifference() || comparison.mayHaveTwoSides()) {
            disputed.addAll(ComparisonFindings.ids(view.members()));
        }
        disputed.removeAll(ComparisonFindings.ids(comparison.agreeing()));
        Duration effort = began.now().until(ended);
        return new PromotionCheckResult(
                ComparisonFindings.ids(view.members()),
                disputed,
                OwnMemberFinder.in(view, began)
                        .filter(Member::voter)
                        .flatMap(own -> findUndecided(own, comparison, view, began, agreement)),
                ended.plus(SHORTEST_PAUSE).plus(effort.multipliedBy(PAUSE_PER_EFFORT)));
    }

    /**
     * Returns the dispute for which this node's voter must stay. If a majority is against that voter, it waits for the verdict of its own
     * comparisons, which keeps its data out of the backup.
     */
    private static Optional<String> findUndecided(
            Member own,
            MemberDataComparison comparison,
            ClusterView view,
            Observation began,
            OwnDataAgreement agreement) {
        Identity identity = new Identity(own.id(), view.id());
        if (comparison.agreeing().contains(own) || agreement.differs(identity)) {
            return Optional.empty();
        }
        if (!comparison.disputing().isEmpty() || comparison.differing().contains(own) || comparison.mayHaveTwoSides()) {
            return comparison.condition().map(Finding::message);
        }
        return began.promotionCheck()
                .whyOwnVoterStays(view)
                .filter(_ -> comparison.majority().isEmpty());
    }
}
