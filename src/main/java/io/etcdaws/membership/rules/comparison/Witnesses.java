package io.etcdaws.membership.rules.comparison;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.model.tag.LastAgreement.Standing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says whose data counts in a comparison. A <i>witness</i> is a voter that has had its own data since the {@link LastAgreement}. A member that has
 * joined since, or has received the leader's database, only repeats what the leader has.
 *
 * <p>Limit: etcd counts the received databases only since its start. If it restarts before the next comparison, its copy goes unnoticed.
 *
 * @param received stands for the databases that each member's etcd has received. It is empty for none. A voter that has not told is no witness
 * @param learners those that agree are recorded, too, so that each is a witness as soon as it votes
 */
public record Witnesses(LastAgreement last, Map<MemberId, String> received, List<Member> learners) {
    public Witnesses {
        learners = List.copyOf(learners);
        received = Map.copyOf(received);
    }

    /** Returns the witnesses before any voter has answered. A founder that has not started yet will copy the leader's data, like a new member. */
    public static Witnesses in(Observation seen, ClusterView view) {
        List<MemberId> started =
                view.voters().stream().filter(Member::started).map(Member::id).toList();
        return new Witnesses(
                seen.group().record().agreementOf(view.id()).orElseGet(() -> LastAgreement.assumed(view.id(), started)),
                Map.of(),
                view.members().stream().filter(Member::learner).toList());
    }

    public Witnesses told(Member member, String databases) {
        Map<MemberId, String> more = new HashMap<>(received);
        more.put(member.id(), databases);
        return new Witnesses(last, more, learners);
    }

    public boolean has(Member member) {
        return member.voter()
                && received.containsKey(member.id())
                && standingOf(member)
                        .filter(it -> it.kind() == Standing.Kind.AGREED)
                        .isPresent();
    }

    /** Returns a member's standing, with the databases that it has received since the record. */
    private Optional<Standing> standingOf(Member member) {
        String now = received.getOrDefault(member.id(), "");
        return last.standingOf(member.id())
                .map(it -> it.kind() == Standing.Kind.AGREED && !now.isEmpty() && !now.equals(it.received())
                        ? Standing.COPY
                        : it);
    }

    /**
     * Returns whether voters with the same data decide which data is right. They do if enough of them are witnesses. Outside a dispute, they also do if
     * only outvoted voters are missing, because nobody is left who could contradict them.
     */
    boolean decide(List<Member> same, List<Member> voters) {
        if (same.size() < ClusterView.quorumOf(voters.size())) {
            return false;
        }
        long witnesses = same.stream().filter(this::has).count();
        return witnesses >= neededAmong(voters)
                || (!last.isDisputed()
                        && same.containsAll(notOutvoted(voters))
                        && (witnesses > 0 || notOutvoted(same).equals(same)));
    }

    /** The number is fixed when a dispute begins, so that the loss of a voter does not end it. One voter alone never outvotes another. */
    private int neededAmong(List<Member> voters) {
        return last.needed()
                .orElseGet(() -> Math.max(
                        Math.min(2, voters.size()),
                        ClusterView.quorumOf(Math.min(last.voters().size(), voters.size()))));
    }

    List<Member> notOutvoted(List<Member> members) {
        return members.stream().filter(it -> !last.isOutvoted(it.id())).toList();
    }

    /** Returns the record after a comparison. A majority that counts renews it, and a difference without one opens a dispute. */
    LastAgreement after(MemberDataComparison comparison) {
        List<Member> voters = comparison.voters();
        Map<MemberId, Standing> standings = new HashMap<>();
        Stream.concat(voters.stream(), learners.stream())
                .forEach(member -> standingOf(member).ifPresent(it -> standings.put(member.id(), it)));
        if (comparison.majority().isEmpty()) {
            return comparison.leavesVotersUndecided()
                    ? last.with(standings).disputed(neededAmong(voters))
                    : last.with(standings);
        }
        comparison.agreeing().forEach(member -> standings.put(member.id(), agreeing(member)));
        comparison.differing().forEach(member -> standings.put(member.id(), Standing.OUTVOTED));
        return last.renewed(standings);
    }

    /** A witness keeps its standing, so that a restart of its etcd costs no write. */
    private Standing agreeing(Member member) {
        return standingOf(member)
                .filter(it -> it.kind() == Standing.Kind.AGREED)
                .orElseGet(() -> Standing.agreed(received.getOrDefault(member.id(), "")));
    }
}
