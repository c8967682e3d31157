package io.etcdaws.rules.maintenance;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Member;
import io.etcdaws.model.Observation;
import io.etcdaws.model.SeenCluster;
import io.etcdaws.rules.maintenance.MaintenanceStep.RestartEtcd;
import io.etcdaws.rules.maintenance.MaintenanceStep.TransferLeadership;
import io.etcdaws.rules.maintenance.MaintenanceStep.Wait;
import java.util.Optional;

/** Decides when etcd on this node is restarted: one node after another, so that the cluster keeps its quorum. */
public final class RollingRestart {
    private RollingRestart() {}

    /** Whether etcd on this node is healthy and up to date again. */
    public static boolean isOver(Observation seen) {
        return SeenCluster.withQuorum(seen)
                .filter(view -> own(view, seen).filter(view::hasCaughtUp).isPresent())
                .isPresent();
    }

    private static Optional<Member> own(ClusterView view, Observation seen) {
        return seen.identity().flatMap(identity -> view.find(identity.member()));
    }

    /** The next step of this node. */
    public static MaintenanceStep next(Observation seen) {
        Optional<ClusterView> cluster = SeenCluster.withQuorum(seen);
        if (cluster.isEmpty()) {
            return new Wait("there is no cluster with quorum");
        }
        ClusterView view = cluster.get();
        Optional<Member> own = own(view, seen);
        if (own.isEmpty()) {
            return new Wait("the data on this node belongs to no member of the cluster, or cannot be read");
        }
        Optional<String> needed = view.whyAllAreNeeded(seen.group().desiredInstances());
        if (needed.isPresent()) {
            return new Wait(needed.get());
        }
        Optional<Member> heir =
                view.voters().stream().filter(voter -> !voter.equals(own.get())).findFirst();
        return view.leads(own.get()) && heir.isPresent()
                ? new TransferLeadership(own.get(), heir.get())
                : new RestartEtcd(own.get());
    }
}
