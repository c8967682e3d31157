package io.etcdaws.model;

import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Holds the result of the comparison that comes before a voter is added, or leaves.
 *
 * @param members holds all members at that time. The result says nothing about another list
 * @param disputed holds, after a difference, all members that are not known to agree with a majority of the voters
 * @param undecided describes a dispute in which this node's member is needed
 * @param repeatAt says when the result is too old to allow a change. A dispute lasts until a comparison ends it
 */
public record PromotionCheckResult(
        Set<MemberId> members, Set<MemberId> disputed, Optional<String> undecided, MonotonicTime repeatAt) {

    public static final PromotionCheckResult NONE =
            new PromotionCheckResult(Set.of(), Set.of(), Optional.empty(), MonotonicTime.LONG_AGO);

    public PromotionCheckResult {
        members = Set.copyOf(members);
        disputed = Set.copyOf(disputed);
    }

    public boolean isAbout(ClusterView view) {
        return members.equals(view.members().stream().map(Member::id).collect(Collectors.toSet()));
    }

    public Optional<String> whyOwnVoterStays(ClusterView view) {
        return undecided.filter(_ -> isAbout(view));
    }

    public Set<MemberId> disputedIn(ClusterView view) {
        return isAbout(view) ? disputed : Set.of();
    }
}
