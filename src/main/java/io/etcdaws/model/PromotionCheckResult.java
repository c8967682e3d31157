package io.etcdaws.model;

import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Holds the result of the comparison that comes before a new vote.
 *
 * @param members holds all members at that time. The result says nothing about another list
 * @param disputed holds, after a difference, all members that are not known to agree with a majority of the voters
 * @param repeatAt says when the result is too old to allow a vote. A dispute lasts until a comparison ends it
 */
public record PromotionCheckResult(Set<MemberId> members, Set<MemberId> disputed, MonotonicTime repeatAt) {

    public static final PromotionCheckResult NONE =
            new PromotionCheckResult(Set.of(), Set.of(), MonotonicTime.LONG_AGO);

    public PromotionCheckResult {
        members = Set.copyOf(members);
        disputed = Set.copyOf(disputed);
    }

    public boolean isAbout(ClusterView view) {
        return members.equals(view.members().stream().map(Member::id).collect(Collectors.toSet()));
    }

    public Set<MemberId> disputedIn(ClusterView view) {
        return isAbout(view) ? disputed : Set.of();
    }
}
