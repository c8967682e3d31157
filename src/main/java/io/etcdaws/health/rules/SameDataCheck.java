package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Optional;

/** The check of {@code etcd-aws doctor} that all voters have the same data. */
public final class SameDataCheck {

    private SameDataCheck() {}

    /** etcd 2 has no hash of its keys. */
    public static boolean isPossible(Observation seen) {
        return seen.etcdVersions().stream().map(EtcdVersion::parse).anyMatch(it -> it.atLeast(3, 0));
    }

    static List<HealthCheckResult> of(HealthCheckInput input) {
        return input.doctor().comparison().stream()
                .map(it -> of(it, ObservedCluster.in(input.seen()).orElseThrow().view()))
                .toList();
    }

    /** Fails also if a voter that serves could not be compared. Other checks report those that do not serve. */
    public static HealthCheckResult of(MemberDataComparison comparison, ClusterView view) {
        Optional<Condition> difference = comparison.condition();
        if (difference.isPresent()) {
            return HealthCheckResult.failed(
                    HealthCheckName.SAME_DATA, difference.get().problem());
        }
        List<Member> agreeing = comparison.majority();
        boolean complete = view.voters().stream()
                .allMatch(voter -> agreeing.contains(voter) || !(view.stateOf(voter) instanceof PeerState.Serving));
        return complete && !agreeing.isEmpty()
                ? HealthCheckResult.passed(
                        HealthCheckName.SAME_DATA,
                        agreeing.size() + " of " + view.voters().size() + " voters were compared, and agree at "
                                + comparison.readings().get(0).point())
                : HealthCheckResult.failed(
                        HealthCheckName.SAME_DATA,
                        "not all voters could be compared: " + String.join("; ", comparison.evidence()),
                        Fix.of(
                                "correct what these answers show, and run this again. The comparison requires one version of etcd, and an answer from the peer port of each voter"));
    }
}
