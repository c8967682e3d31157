package io.etcdaws.membership.round.history;

import io.etcdaws.membership.rules.change.MemberReachability;
import io.etcdaws.membership.rules.change.RecentVoterFailures;
import io.etcdaws.membership.rules.change.UnhealthyMembers;

/** What earlier rounds have seen of the health of the members. */
public record MemberHealthHistory(
        UnhealthyMembers unhealthy, RecentVoterFailures failures, MemberReachability reachability) {
    static final MemberHealthHistory NONE =
            new MemberHealthHistory(UnhealthyMembers.NONE, RecentVoterFailures.NONE, MemberReachability.NONE);
}
