package io.etcdaws.backup.commands;

import io.etcdaws.backup.changes.StoredChangeListing;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.client.HttpChangeSource;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Finds out for a command how far the backup of a cluster is behind, and what can be restored. Without an observation, it only asks the store. */
public record RecordingHealthReader(
        Settings settings,
        ClusterAccess access,
        Optional<Observation> seen,
        Supplier<Optional<RecordingHealth>> ofPeriodicMode) {

    /** Empty if the cluster has no recorded changes, and this node does not try to record any. */
    public Optional<RecordingHealth> of(SnapshotRepository snapshots, ClusterId cluster)
            throws IOException, CredentialsException {
        return read(snapshots, cluster, Optional.empty());
    }

    /** The same from the newest snapshot on. It lists no changes if periodic mode knows that the latest can be restored. */
    public Optional<RecordingHealth> briefly(SnapshotRepository snapshots, SnapshotPosition newest)
            throws IOException, CredentialsException {
        return read(snapshots, newest.id().cluster(), Optional.of(newest));
    }

    private Optional<RecordingHealth> read(
            SnapshotRepository snapshots, ClusterId cluster, Optional<SnapshotPosition> since)
            throws IOException, CredentialsException {
        // No member continues an abandoned history.
        BackupHistories histories = seen.isPresent() ? snapshots.histories() : BackupHistories.NONE;
        Optional<ClusterId> live =
                Optional.of(histories.clusterOf(cluster)).filter(_ -> !histories.isAbandoned(cluster));
        Optional<Duration> interval = settings.backup().changes().interval();
        boolean recordable = interval.isPresent()
                && settings.policy().role() == DecisionPolicy.Role.MEMBER
                && seen.isPresent()
                && seen.get().ownEtcd() instanceof Serving own
                && live.equals(Optional.of(own.cluster()));
        // First, so that later changes do not count as missing.
        OptionalLong ofMember =
                interval.isPresent() && live.isPresent() ? revisionOfMember(live.get()) : OptionalLong.empty();
        Optional<RecordingHealth> told = recordable ? ofPeriodicMode.get() : Optional.empty();
        if (told.isEmpty() && !snapshots.changesOf(cluster).exist()) {
            return Optional.empty();
        }
        // A recorder without a fresh revision has not looked into the store either.
        if (since.isPresent()
                && told.filter(it -> it.behind().isPresent() && it.restorable().isPresent())
                        .isPresent()) {
            return told.map(it -> it.comparedWith(ofMember, Threads.wallClock()));
        }
        StoredChangeListing history = since.isPresent()
                ? StoredChangeListing.since(since.get(), snapshots)
                : StoredChangeListing.NONE.update(snapshots, cluster);
        RestorableRanges restorable = history.restorable(List.of())
                .withSuspect(snapshots.changesOf(cluster).suspectBetween(0, Long.MAX_VALUE));
        Duration every = interval.orElse(Duration.ZERO);
        return Optional.of(new RecordingHealth(
                        every,
                        told.flatMap(RecordingHealth::behind),
                        told.flatMap(RecordingHealth::failure),
                        Optional.of(restorable))
                .comparedWith(ofMember, Threads.wallClock()));
    }

    /** Asks the member with the longest log, because this node's member may be behind. An isolated node cannot know the revision. */
    private OptionalLong revisionOfMember(ClusterId cluster) throws CredentialsException {
        Optional<HostAddress> address = seen.filter(it -> !NodeFaultAdvice.mayBeIsolated(it))
                .flatMap(it -> it.peers().entrySet().stream()
                        .filter(peer -> peer.getValue() instanceof Serving serving
                                && serving.cluster().equals(cluster))
                        .max(Comparator.comparingLong(peer -> peer.getValue() instanceof Serving serving
                                ? serving.position().index()
                                : 0))
                        .map(Map.Entry::getKey));
        if (address.isEmpty()) {
            return OptionalLong.empty();
        }
        try {
            EtcdEndpoint member = access.endpoint(address.get());
            ChangeSource.Position position = new HttpChangeSource(access.client(), member).position();
            return position.cluster().equals(cluster) ? OptionalLong.of(position.revision()) : OptionalLong.empty();
        } catch (EtcdException _) {
            return OptionalLong.empty();
        }
    }
}
