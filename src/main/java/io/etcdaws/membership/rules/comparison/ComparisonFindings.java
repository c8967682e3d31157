package io.etcdaws.membership.rules.comparison;

import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.OwnDataAgreement.Verdict;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Holds what a node has learned from the comparisons of its member (rule {@code compare-data}).
 *
 * @param outvoted says how often in a row a majority had other data than this member
 * @param differences says how often in a row any members had different data
 * @param condition is the last difference, once it has been seen often enough
 */
public record ComparisonFindings(
        OwnDataAgreement agreement, int outvoted, int differences, Optional<Finding> condition) {
    public static final ComparisonFindings NONE =
            new ComparisonFindings(OwnDataAgreement.UNKNOWN, 0, 0, Optional.empty());

    private static final int TIMES_FOR_PROOF = 3;

    /** Returns the findings about this member. They start from scratch if the member is another one than before, or is the only voter. */
    public ComparisonFindings about(Identity own, List<Member> voters) {
        OwnDataAgreement unknown = new OwnDataAgreement(Verdict.UNKNOWN, Optional.of(own), Optional.empty(), List.of());
        return agreement.of().filter(own::equals).isPresent() && voters.size() > 1
                ? this
                : new ComparisonFindings(unknown, 0, 0, Optional.empty());
    }

    /**
     * Drops the condition of a node without data. That node compares nothing until it has joined again, so it would report a difference that may have
     * ended.
     */
    public ComparisonFindings withoutCondition() {
        return new ComparisonFindings(agreement, outvoted, differences, Optional.empty());
    }

    boolean needsConfirmation() {
        return differences > 0 && (differences < TIMES_FOR_PROOF || (outvoted > 0 && outvoted < TIMES_FOR_PROOF));
    }

    /** Returns the findings after a comparison that began at this time. A comparison that decides nothing keeps a verdict against this member. */
    public ComparisonFindings after(MemberDataComparison comparison, MonotonicTime began) {
        Optional<Finding> difference = comparison.condition();
        int seen = difference.isPresent() ? differences + 1 : 0;
        Optional<Finding> found = seen >= TIMES_FOR_PROOF ? difference : Optional.empty();
        if (hasOwn(comparison.agreeing())) {
            return new ComparisonFindings(verdict(Verdict.AGREES, Optional.of(began), comparison), 0, seen, found);
        }
        if (hasOwn(comparison.differing())) {
            Verdict verdict = outvoted + 1 >= TIMES_FOR_PROOF ? Verdict.PROVEN_TO_DIFFER : Verdict.DIFFERS;
            return new ComparisonFindings(
                    verdict(verdict, agreement.agreedAt(), comparison), outvoted + 1, seen, found);
        }
        if (difference.isEmpty()) {
            return this;
        }
        return outvoted == 0 && hasOwn(comparison.disputing())
                ? new ComparisonFindings(verdict(Verdict.UNKNOWN, agreement.agreedAt(), comparison), 0, seen, found)
                : new ComparisonFindings(agreement, outvoted, seen, found);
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

    private OwnDataAgreement verdict(
            Verdict verdict, Optional<MonotonicTime> agreedAt, MemberDataComparison comparison) {
        return new OwnDataAgreement(
                verdict, agreement.of(), agreedAt, comparison.evidence(), ids(comparison.differing()));
    }

    private boolean hasOwn(List<Member> members) {
        return agreement.of().filter(own -> ids(members).contains(own.member())).isPresent();
    }

    static Set<MemberId> ids(List<Member> members) {
        return members.stream().map(Member::id).collect(Collectors.toSet());
    }
}
