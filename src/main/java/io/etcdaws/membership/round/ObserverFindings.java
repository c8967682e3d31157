package io.etcdaws.membership.round;

import io.etcdaws.model.ActionResults;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.FoundClusters;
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
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Map;
import java.util.Optional;

/** Holds all that the {@link RoundObserver} has found. The {@link Reconciler} adds the facts about this process to make an {@link Observation}. */
record ObserverFindings(
        MonotonicTime now,
        LocalNode self,
        ScalingGroup group,
        Map<HostAddress, PeerState> peers,
        FoundClusters clusters,
        ObservedFiles files,
        ReadResult<EarlierBackup> earlierBackup,
        ObservedHistory history) {
    Optional<LifecycleState> lifecycle() {
        return group.find(self.id()).flatMap(Instance::lifecycle);
    }

    Observation with(OwnLifecycle lifecycle, ActionResults actions) {
        ReconcilerProcessFacts process = new ReconcilerProcessFacts(lifecycle, actions);
        return new Observation(now, self, group, peers, clusters, files, earlierBackup, history, process);
    }
}
