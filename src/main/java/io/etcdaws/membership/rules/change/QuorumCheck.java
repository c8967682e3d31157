package io.etcdaws.membership.rules.change;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Forming;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks directly before a change that the cluster keeps its quorum, and that a removed member has not come back.
 * etcd's own check does not notice frozen or isolated members, in 3.5 for minutes.
 *
 * @param basis the cluster that the decision was based on
 */
public record QuorumCheck(MembershipChange change, ClusterView basis) {
    /** Returns the member to be removed if it did not serve when the change was decided, or else empty. */
    public Optional<Member> removedAsDead() {
        return change instanceof Remove remove && !(basis.stateOf(remove.member()) instanceof Serving)
                ? Optional.of(remove.member())
                : Optional.empty();
    }

    /**
     * Returns why the change must not be made; empty if it is safe.
     *
     * @param states what the last probe saw; a member that is missing counts as unhealthy
     */
    public Optional<String> objection(List<PeerState> states) {
        Set<MemberId> healthy = basis.servingAmong(states)
                .map(serving -> basis.ignoresAlarm() ? serving.apartFromAlarm() : serving)
                .filter(Serving::healthy)
                .map(Serving::self)
                .collect(Collectors.toSet());
        List<String> lost = basis.voters().stream()
                .filter(voter -> basis.healthy(voter) && !isRemovedOrMoved(voter) && !healthy.contains(voter.id()))
                .map(Member::toString)
                .toList();
        if (!lost.isEmpty()) {
            String who = String.join(" and ", lost);
            return Optional.of(who + " stopped answering before the change, so nothing was changed" + details(states));
        }
        List<MemberId> answering = basis.servingAmong(states).map(Serving::self).toList();
        Optional<Member> back = removedAsDead().filter(member -> answering.contains(member.id()));
        if (back.isPresent()) {
            return Optional.of(back.get() + " answers again, so it was not removed");
        }
        return keepsQuorum(member -> healthy.contains(member.id()))
                ? Optional.empty()
                : Optional.of("too few healthy voters to " + change + ": the cluster could lose its quorum");
    }

    /** The smallest clusters have no margin to give. Their rules accept that for a second voter, and for a new URL that is certain. */
    private boolean keepsQuorum(Predicate<Member> healthy) {
        int voters = basis.voters().size();
        boolean accepted = switch (change) {
            case Add _ -> voters == 1;
            case Update _ -> voters <= 2;
            case Remove _, Promote _ -> false;
        };
        return basis.marginAfter(change, healthy) >= 0
                || (accepted && basis.voters().stream().allMatch(healthy));
    }

    private boolean isRemovedOrMoved(Member member) {
        return switch (change) {
            case Remove _, Update _ -> change.changedMember().equals(Optional.of(member.id()));
            case Add _, Promote _ -> false;
        };
    }

    private static String details(List<PeerState> states) {
        String details = states.stream().flatMap(QuorumCheck::detail).collect(Collectors.joining("; "));
        return details.isEmpty() ? "" : " (" + details + ")";
    }

    private static Stream<String> detail(PeerState state) {
        return switch (state) {
            case Silent silent -> Stream.of(silent.detail());
            case Rejected rejected -> Stream.of(rejected.detail());
            case Serving _, Forming _, HoldsData _, NotServing _ -> Stream.empty();
        };
    }
}
