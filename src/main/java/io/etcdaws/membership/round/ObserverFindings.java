package io.etcdaws.membership.round;

import io.etcdaws.model.ActionResults;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.MonotonicTime;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.ObservedHistory;
import io.etcdaws.model.OwnLifecycle;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ReconcilerProcessFacts;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import java.util.Map;
import java.util.Optional;

/** All that the {@link ClusterObserver} has found. With the facts about this process, which other actors own, it is an {@link Observation}. */
record ObserverFindings(
        MonotonicTime now,
        LocalNode self,
        ScalingGroup group,
        Map<HostAddress, PeerState> peers,
        FoundClusters clusters,
        ObservedFiles files,
        EarlierBackup earlierBackup,
        ObservedHistory history) {
    /** The state in which the group has this instance, if it has it. */
    Optional<LifecycleState> lifecycle() {
        return group.find(self.id()).flatMap(Instance::lifecycle);
    }

    Observation with(OwnLifecycle lifecycle, ActionResults actions) {
        ReconcilerProcessFacts process = new ReconcilerProcessFacts(lifecycle, actions);
        return new Observation(now, self, group, peers, clusters, files, earlierBackup, history, process);
    }
}
