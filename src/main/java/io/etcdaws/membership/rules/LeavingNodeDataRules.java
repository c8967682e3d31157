package io.etcdaws.membership.rules;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.ClusterId;
import java.util.Optional;

/** Judges whether the data on a node that goes out of service may still be needed, for {@link LeaveClusterRules}. */
record LeavingNodeDataRules(Observation observation) {
    boolean mayHoldData() {
        return switch (observation.dataDirectory().content()) {
            case HOLDS_DATA -> !isCopy();
            case WITHOUT_LOG -> true;
            case UNKNOWN -> observation.peersFilePresent();
            case EMPTY -> false;
        };
    }

    private boolean isCopy() {
        return observation.dataDirectory().copiedFrom(observation.self().id()).isPresent();
    }

    /** Returns whether this node has data of another cluster, which may be the one that is needed. */
    boolean mayBeNeededBeside(ClusterView view) {
        PeerState here = observation.ownEtcd();
        Optional<ClusterId> own = observation.dataDirectory().cluster().or(here::reportedCluster);
        // A cluster that is still forming has no acknowledged writes.
        if (own.isEmpty() || isCopy() || here instanceof PeerState.Forming) {
            return false;
        }
        return !own.get().equals(view.id()) && !wasReplaced(own.get());
    }

    private boolean wasReplaced(ClusterId cluster) {
        return observation.tag().stream().anyMatch(tag -> tag.replaces(cluster));
    }

    /**
     * Returns whether this node must save a last snapshot. If its etcd cannot provide one, the voters of a quorum save theirs instead. A cluster
     * that has never served has no data to lose.
     */
    boolean needsLastSnapshot(FoundClusters found) {
        if (LastSnapshotState.canBeSaved(observation)
                || (LastSnapshotState.endsEtcd(observation)
                        && observation.process().lifecycle().lastSnapshot().stopsEtcd())) {
            return true;
        }
        // After a reboot in a group without a tag, only etcd can tell that its data has never served.
        boolean mayHaveServed = observation.tag().filter(tag -> !tag.forming()).isPresent()
                || observation.history().clusterSeen().isPresent()
                || (observation.dataDirectory().holdsData() && !(observation.ownEtcd() instanceof PeerState.Forming));
        boolean replaced =
                observation.dataDirectory().cluster().filter(this::wasReplaced).isPresent();
        return mayHaveServed
                && mayHoldData()
                && !replaced
                && found.withQuorum().stream().allMatch(this::isSecondCluster);
    }

    /** Returns whether the serving cluster is neither the tagged one nor that of this node's data. Its voters then save only their own data. */
    private boolean isSecondCluster(ClusterView view) {
        return mayBeNeededBeside(view)
                && observation.tag().filter(tag -> !tag.names(view.id())).isPresent();
    }

    boolean mustStartData(StartGate gate) {
        return mayHoldData() && !observation.isSettled() && gate.acceptsData();
    }
}
