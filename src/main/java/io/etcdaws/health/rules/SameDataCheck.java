package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.comparison.ComparisonSchedule;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.LastAgreement;
import java.util.List;
import java.util.Optional;

/** Checks that all voters have the same data. */
public final class SameDataCheck {

    /** A member applies no writes while it computes its hash. With this size, that takes about 50 ms. */
    private static final long SMALL_BYTES = 256_000_000;

    private SameDataCheck() {}

    /** Returns the cluster if its members can be compared. etcd 2 has no hash of its keys. */
    public static Optional<ClusterView> comparable(Observation seen) {
        return seen.clusters()
                .view()
                .filter(ComparisonSchedule::hasPair)
                .filter(_ ->
                        seen.etcdVersions().stream().map(EtcdVersion::parse).anyMatch(it -> it.atLeast(3, 0)));
    }

    /**
     * Returns the cluster if {@code status} should compare it, because this node may not have found what another one has. A large database needs a reason: a
     * node has noted a difference, or a change waits although all voters are healthy. Only members can expect to reach the peer ports.
     */
    public static Optional<ClusterView> worthComparing(HealthCheckInput input) {
        return comparable(input.seen())
                .filter(view -> input.isMember()
                        && (view.voters().stream()
                                        .allMatch(it -> view.databaseOf(it).inUse() <= SMALL_BYTES)
                                || isDisputed(view, input)
                                || view.members().stream().anyMatch(it -> isNoted(it, view, input))
                                || mayHoldChangeBack(view, input)));
    }

    private static boolean isDisputed(ClusterView view, HealthCheckInput input) {
        return input.seen()
                .group()
                .record()
                .agreementOf(view.id())
                .filter(LastAgreement::isDisputed)
                .isPresent();
    }

    private static boolean isNoted(Member member, ClusterView view, HealthCheckInput input) {
        return input.facts().stored().differing().contains(member.id())
                || input.seen()
                        .group()
                        .record()
                        .agreementOf(view.id())
                        .filter(it -> it.isOutvoted(member.id()))
                        .isPresent();
    }

    private static boolean mayHoldChangeBack(ClusterView view, HealthCheckInput input) {
        return view.voters().stream().allMatch(view::healthy)
                && !UnfinishedChangeChecks.changes(input.seen(), input.policy()).isEmpty();
    }

    /**
     * Periodic mode knows more about a difference than one comparison, but {@code doctor} must show the present. All nodes know the same about
     * a dispute in the group's record, so the newest comparison counts, also if it decides that dispute.
     */
    static boolean overrules(Finding condition, HealthCheckInput input) {
        return condition.kind() == Kind.DATA_DIFFERS
                && input.comparison()
                        .filter(it -> input.doctor().isPresent()
                                || it.witnesses().last().isDisputed()
                                || it.agreement().isDisputed()
                                || (it.isUnanimous() && it.unread().isEmpty()))
                        .isPresent();
    }

    static void run(HealthCheckInput input, FindingCollector found) {
        Optional<ClusterView> view = input.seen().clusters().view();
        Optional<MemberDataComparison> comparison = input.comparison();
        Optional<Finding> difference = comparison.isPresent()
                ? comparison.get().condition()
                : view.filter(it -> isDisputed(it, input)).map(_ -> MemberDataComparison.openDispute());
        List<Member> agreeing = comparison.map(MemberDataComparison::majority).orElse(List.of());
        if (difference.isPresent()) {
            found.report(difference.get());
        } else if (view.isPresent()) {
            view.get().members().stream()
                    .filter(it -> isNoted(it, view.get(), input) && !agreeing.contains(it))
                    .forEach(it -> found.warn(
                            Kind.DATA_DIFFERS,
                            "a node has noted that the data of " + it + " differs from that of other members",
                            Fix.of("compare the members. Run on a member", EtcdAwsCommand.DOCTOR)
                                    .at(Fix.Machine.ONE)));
            comparison
                    .filter(_ ->
                            input.doctor().isPresent() || (agreeing.isEmpty() && mayHoldChangeBack(view.get(), input)))
                    .ifPresent(it -> requireAll(it, view.get(), input, found));
        }
    }

    /** Other checks report the voters that do not serve. To {@code status}, a voter without a hash is a node that may hold a change back. */
    private static void requireAll(
            MemberDataComparison comparison, ClusterView view, HealthCheckInput input, FindingCollector found) {
        List<Member> agreeing = comparison.majority();
        if (!agreeing.isEmpty()
                && view.voters().stream().allMatch(voter -> agreeing.contains(voter) || !view.serves(voter))) {
            found.pass(
                    HealthCheckName.SAME_DATA,
                    agreeing.size() + " of " + view.voters().size() + " voters were compared, and agree at "
                            + comparison.readings().getFirst().point());
        } else {
            found.on(input.doctor().isPresent() ? HealthCheckName.SAME_DATA : HealthCheckName.NODES)
                    .add(
                            Kind.CHECK_FAILED,
                            "not all voters could be compared: " + String.join("; ", comparison.evidence()),
                            Fix.of(
                                    "correct what these answers show, and run this again. The comparison requires one version of etcd, and an answer from the peer port of each voter"));
        }
    }
}
