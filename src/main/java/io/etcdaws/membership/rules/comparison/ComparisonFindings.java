package io.etcdaws.membership.rules.comparison;

import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.LastComparedVoters;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.OwnDataAgreement.Verdict;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Holds what a node has learned from the comparisons of its member (rule {@code compare-data}).
 *
 * @param witnesses holds the voters at the last verdict, see {@link LastComparedVoters}
 * @param side holds the voters that have had this member's data in an undecided dispute
 * @param outvoted says how often in a row a majority had other data than this member
 * @param differences says how often in a row any members had different data
 * @param condition is the last difference, once it has been seen often enough
 */
public record ComparisonFindings(
        OwnDataAgreement agreement,
        Set<MemberId> witnesses,
        Set<MemberId> side,
        int outvoted,
        int differences,
        Optional<Finding> condition) {
    public static final ComparisonFindings NONE =
            new ComparisonFindings(OwnDataAgreement.UNKNOWN, Set.of(), Set.of(), 0, 0, Optional.empty());

    private static final int TIMES_FOR_PROOF = 3;

    public ComparisonFindings {
        witnesses = Set.copyOf(witnesses);
        side = Set.copyOf(side);
        agreement = agreement.inDispute(!side.isEmpty());
    }

    /** Returns the findings about this member. They start from scratch if the member is another one than before, or is the only voter. */
    public ComparisonFindings about(Identity own, List<Member> voters) {
        return agreement.of().filter(own::equals).isPresent() && voters.size() > 1
                ? this
                : beginningWith(new LastComparedVoters(own, started(voters)));
    }

    /**
     * Returns the first findings of a new process. Without the {@link LastComparedVoters} of the last process, it would trust members
     * that have copied wrong data.
     */
    public static ComparisonFindings beginningWith(LastComparedVoters known) {
        OwnDataAgreement unknown =
                new OwnDataAgreement(Verdict.UNKNOWN, Optional.of(known.of()), Optional.empty(), List.of());
        return new ComparisonFindings(unknown, known.voters(), known.side(), 0, 0, Optional.empty());
    }

    /**
     * Drops the condition of a node without data. That node compares nothing until it has joined again, so it would report a difference that may have
     * ended.
     */
    public ComparisonFindings withoutCondition() {
        return new ComparisonFindings(agreement, witnesses, side, outvoted, differences, Optional.empty());
    }

    public Optional<LastComparedVoters> lasting() {
        return agreement.of().map(own -> new LastComparedVoters(own, witnesses, side));
    }

    boolean needsConfirmation() {
        return differences > 0 && (differences < TIMES_FOR_PROOF || (outvoted > 0 && outvoted < TIMES_FOR_PROOF));
    }

    /** Returns the findings after a comparison that began at this time. A comparison that decides nothing keeps the verdict. */
    public ComparisonFindings after(MemberDataComparison comparison, MonotonicTime began) {
        int seen = comparison.showsDifference() ? differences + 1 : 0;
        Optional<Finding> difference = comparison.condition();
        Optional<Finding> found = seen >= TIMES_FOR_PROOF ? difference : Optional.empty();
        Set<MemberId> voters = new HashSet<>(started(comparison.voters()));
        if (hasOwn(comparison.agreeing())) {
            // Several members with other data may be copies of one another.
            voters.removeAll(ids(comparison.differing()));
            return new ComparisonFindings(
                    verdict(Verdict.AGREES, Optional.of(began), comparison), voters, Set.of(), 0, seen, found);
        }
        if (!hasOwn(comparison.differing())) {
            return comparison.showsDifference()
                    ? new ComparisonFindings(agreement, witnesses, sideAfter(comparison), outvoted, seen, found)
                    : this;
        }
        if (outvoted == 0 && !isIndependent(comparison)) {
            OwnDataAgreement unknown = verdict(Verdict.UNKNOWN, agreement.agreedAt(), comparison);
            return new ComparisonFindings(
                    unknown, witnesses, sideAfter(comparison), 0, seen, found.map(_ -> doubtMajority(comparison)));
        }

        Verdict verdict = outvoted + 1 >= TIMES_FOR_PROOF ? Verdict.PROVEN_TO_DIFFER : Verdict.DIFFERS;
        return new ComparisonFindings(
                verdict(verdict, agreement.agreedAt(), comparison), voters, Set.of(), outvoted + 1, seen, found);
    }

    private Set<MemberId> sideAfter(MemberDataComparison undecided) {
        Set<MemberId> all = new HashSet<>(side);
        agreement.of().ifPresent(own -> all.addAll(ids(undecided.sideOf(own.member()))));
        return all;
    }

    public Optional<Intervention> newProof(ComparisonFindings before, ClusterView view) {
        String why = "its data differed from that of a majority in " + TIMES_FOR_PROOF + " comparisons in a row";
        return agreement
                .of()
                .filter(own ->
                        agreement.isProvenToDiffer(own) && !before.agreement().isProvenToDiffer(own))
                .flatMap(own -> view.find(own.member()))
                .map(own -> new Intervention(
                        "distrust",
                        "distrust the data of " + own,
                        view.members(),
                        new DecisionReason(Rule.COMPARE_DATA, why, agreement.evidence())));
    }

    /** Returns whether the majority owes nothing to members that have joined since the last verdict, or that have left during the dispute. */
    private boolean isIndependent(MemberDataComparison comparison) {
        long known = comparison.majority().stream()
                .filter(member -> witnesses.contains(member.id()))
                .count();
        return known >= ClusterView.quorumOf(comparison.voters().size()) && known > side.size();
    }

    private Finding doubtMajority(MemberDataComparison comparison) {
        return MemberDataComparison.undecided("the data of " + MemberDataComparison.names(comparison.differing())
                + " differs from that of " + MemberDataComparison.names(comparison.majority())
                + (side.size() < comparison.majority().size()
                        ? ", but a new member among them may have copied wrong data"
                        : ", but they are a majority only because other voters have left"));
    }

    private OwnDataAgreement verdict(
            Verdict verdict, Optional<MonotonicTime> agreedAt, MemberDataComparison comparison) {
        return new OwnDataAgreement(
                verdict, agreement.of(), agreedAt, comparison.evidence(), ids(comparison.differing()), false);
    }

    private boolean hasOwn(List<Member> members) {
        return agreement.of().filter(own -> ids(members).contains(own.member())).isPresent();
    }

    /** Returns the ids of the voters that have started. A founding member that has not started yet will copy the leader's data, like a new member. */
    private static Set<MemberId> started(List<Member> voters) {
        return ids(voters.stream().filter(Member::started).toList());
    }

    static Set<MemberId> ids(List<Member> members) {
        return members.stream().map(Member::id).collect(Collectors.toSet());
    }
}
