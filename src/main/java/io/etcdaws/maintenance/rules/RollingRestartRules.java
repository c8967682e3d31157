package io.etcdaws.maintenance.rules;

import io.etcdaws.maintenance.rules.MaintenanceStep.OfRestart;
import io.etcdaws.maintenance.rules.MaintenanceStep.RestartAction;
import io.etcdaws.maintenance.rules.MaintenanceStep.RestartEtcd;
import io.etcdaws.maintenance.rules.MaintenanceStep.TransferLeadership;
import io.etcdaws.maintenance.rules.MaintenanceStep.Wait;
import io.etcdaws.maintenance.rules.RestartStep.Phase;
import io.etcdaws.membership.rules.change.NextLeaderSelection;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Decides when etcd on this node is restarted: one node after another, so that the cluster keeps its quorum. */
public final class RollingRestartRules {
    private RollingRestartRules() {}

    /** The order of a restart. What was decided without the lock is decided again under it, and the leadership moves only once. */
    public static RestartStep next(Phase phase, Observation seen, Map<MemberId, Instant> started) {
        if (phase == Phase.RESTARTED) {
            return isOver(seen) ? new RestartStep.Done() : untilHealthy();
        }
        return switch (next(seen, started)) {
            case Wait wait when phase == Phase.UNLOCKED -> new RestartStep.Delay(wait.explanation(), phase);
            case RestartAction _ when phase == Phase.UNLOCKED -> new RestartStep.Lock();
            case RestartEtcd restart -> new RestartStep.Take(restart, Phase.RESTARTED);
            case TransferLeadership transfer
            when phase == Phase.LOCKED -> new RestartStep.Take(transfer, Phase.LEADERSHIP_TRANSFERRED);
            case TransferLeadership _, Wait _ -> new RestartStep.Delay("the cluster changed meanwhile", Phase.UNLOCKED);
        };
    }

    /** The step if AWS does not answer. After the restart, the node keeps the lock and waits; before it, the command fails. */
    public static Optional<RestartStep> withoutObservation(Phase phase) {
        return phase == Phase.RESTARTED ? Optional.of(untilHealthy()) : Optional.empty();
    }

    private static RestartStep untilHealthy() {
        return new RestartStep.Delay("etcd on this node is not healthy yet after its restart", Phase.RESTARTED);
    }

    /** Whether etcd on this node is healthy and up to date again. */
    static boolean isOver(Observation seen) {
        return ObservedCluster.withQuorum(seen)
                .filter(view -> own(view, seen).filter(view::hasCaughtUp).isPresent())
                .isPresent();
    }

    private static Optional<Member> own(ClusterView view, Observation seen) {
        return seen.identity().flatMap(identity -> view.find(identity.member()));
    }

    /** The next step of this node. The map says when the etcd of other members started. */
    public static OfRestart next(Observation seen, Map<MemberId, Instant> started) {
        Optional<ClusterView> cluster = ObservedCluster.withQuorum(seen);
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
        Optional<Member> heir = NextLeaderSelection.choose(view, started)
                .or(() -> view.votersExcept(own.get()).stream().findFirst());
        return view.leads(own.get()) && heir.isPresent()
                ? new TransferLeadership(own.get(), heir.get())
                : new RestartEtcd(own.get());
    }
}
