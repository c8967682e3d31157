package io.etcdaws.membership.rules.change;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.etcd.Member;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides whether the quorum allows a change of the members. A <i>forced</i> change cannot wait, or gains nothing by waiting: it needs a margin among
 * the members that are healthy now. A <i>voluntary</i> change could also be made later: it needs a margin among the members that can be counted on.
 */
public final class QuorumRules {
    private QuorumRules() {}

    public static boolean allowsForced(MembershipChange change, ClusterView view) {
        // No other voter has to connect to a learner or to a sole voter, so their addresses do not matter yet.
        boolean leavesOne = view.votersAfter(change) == 1;
        return view.marginAfter(change, it -> (it.learner() || leavesOne) ? view.healthy(it) : view.isReachable(it))
                >= 0;
    }

    /**
     * If there is no margin to begin with, the change must not make that worse. The changed member then counts for the present margin unless it is
     * absent: a vote that is there at times can save the quorum, but a vote that is never there saves nothing.
     */
    public static boolean allowsVoluntary(
            MembershipChange change, ClusterView view, Function<Member, MemberRecord> records) {
        Predicate<Member> countedOn = it -> isCountedOn(it, view, records.apply(it));
        Predicate<Member> savesAtTimes = it -> change.changedMember().equals(Optional.of(it.id()))
                && it.started()
                && records.apply(it).standing() != MemberRecord.Standing.ABSENT;
        int before = view.margin(countedOn.or(savesAtTimes));
        return allowsForced(change, view) && view.marginAfter(change, countedOn) >= Math.min(0, before);
    }

    /**
     * Returns whether a change cannot cost the quorum, whatever other changes are made at the same time. Such a change never lowers the margin, or
     * leaves only healthy voters. Only healthy learners are promoted, and if all voters leave at once, the rule {@code leave-cluster} keeps one.
     */
    public static boolean needsNoLock(MembershipChange change, ClusterView view) {
        return switch (change) {
            case Remove(var member, var _) ->
                !view.serves(member) || view.votersExcept(member).stream().allMatch(view::isReachable);
            case Add(var _, var learner) -> learner;
            case Promote _ -> true;
            case Update _ -> false;
        };
    }

    public static boolean isCountedOn(Member member, ClusterView view, MemberRecord record) {
        return record.canBeCountedOn() && (member.learner() ? view.healthy(member) : view.isReachable(member));
    }
}
