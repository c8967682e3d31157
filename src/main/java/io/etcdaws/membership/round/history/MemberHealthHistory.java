package io.etcdaws.membership.round.history;

import io.etcdaws.membership.rules.change.MemberReachability;
import io.etcdaws.membership.rules.change.RecentMemberFailures;
import io.etcdaws.membership.rules.change.UnhealthyMembers;
import io.etcdaws.model.etcd.MemberId;
import java.util.Set;

/** What the rounds have seen of the health of the members. */
public record MemberHealthHistory(
        UnhealthyMembers unhealthy,
        RecentMemberFailures failures,
        MemberReachability reachability,
        Set<MemberId> unprovenLearners) {
    static final MemberHealthHistory NONE = new MemberHealthHistory(
            UnhealthyMembers.NONE, RecentMemberFailures.NONE, MemberReachability.NONE, Set.of());
}
