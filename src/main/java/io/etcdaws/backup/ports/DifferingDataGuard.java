package io.etcdaws.backup.ports;

import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.membership.rules.comparison.ComparisonSchedule;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.util.Optional;

/** Keeps the data of a member that differs from the others out of the backup. */
public final class DifferingDataGuard {
    private DifferingDataGuard() {}

    /** Returns whether this node's member agrees with a majority, and fails if it differs. */
    public static boolean compare(Observation seen, ClusterAccess cluster)
            throws CommandFailedException, CredentialsException {
        Optional<ClusterView> view =
                ObservedCluster.toBackUp(seen).map(ObservedCluster::view).filter(ComparisonSchedule::hasPair);
        Optional<Member> own = view.flatMap(it -> ComparisonSchedule.ownMember(seen, it));
        if (own.isEmpty()) {
            return false;
        }
        MemberDataComparison comparison = cluster.comparer().untilMajority(seen, view.orElseThrow());
        if (comparison.differing().contains(own.get())) {
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    comparison.condition().orElseThrow().message()
                            + ", so it is no backup. Run this on another node. To keep this data, name a file");
        }
        return comparison.majority().contains(own.get());
    }
}
