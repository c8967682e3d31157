package io.etcdaws.health;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.restore.OutsideMemberProbe;
import io.etcdaws.backup.restore.rules.OutsideMemberRules;
import io.etcdaws.backup.restore.rules.OutsideMembers;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.BlockingAwsCall;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks for the members of a cluster that seems lost, because their instances may only have been detached. The newest snapshot has their addresses. */
record OutsideMemberReader(
        Settings settings, Function<URI, SnapshotStore> stores, EtcdClient client, AwsGroupSource aws) {
    private static final Logger log = LoggerFactory.getLogger(OutsideMemberReader.class);

    private record Listed(ClusterId cluster, List<RestoreCandidate.KnownMember> members) {}

    /** Returns empty if it finds none, also after a failure. Other checks report the store and AWS, and the restore that is then advised looks again. */
    Optional<OutsideMembers> read(Observation seen, SnapshotId newest) {
        try {
            Optional<Listed> listed = Threads.within(
                    "read-members",
                    settings.aws().calls().timeout(),
                    "the store did not answer",
                    () -> listedIn(newest, seen));
            return listed.isEmpty()
                    ? Optional.empty()
                    : OutsideMemberRules.possibleQuorumIn(new OutsideMemberProbe(this::probe, this::lookUp)
                            .examine(
                                    listed.get().cluster(), List.of(listed.get().members()), seen));
        } catch (IOException | CommandFailedException e) {
            log.debug("cannot look for members outside the group", e);
            return Optional.empty();
        }
    }

    /** The members of a cluster that the group has replaced would only set their data aside, so they do not count. */
    private Optional<Listed> listedIn(SnapshotId id, Observation seen) throws IOException {
        SnapshotRepository snapshots = SnapshotRepository.of(
                stores.apply(settings.backup().snapshots().location().orElseThrow()), seen);
        ClusterId cluster = snapshots.histories().clusterOf(id.cluster());
        return snapshots
                .find(id)
                .filter(_ -> seen.tag().stream().allMatch(tag -> tag.names(cluster)))
                .map(it -> new Listed(
                        cluster, BackupInventoryBuilder.candidateOf(it).members()));
    }

    private Map<HostAddress, PeerState> probe(Set<HostAddress> addresses) {
        Map<HostAddress, CompletionStage<PeerState>> asked = new HashMap<>();
        addresses.forEach(it -> asked.put(
                it,
                client.probe(
                        settings.etcd().endpoint(it), settings.etcd().timeouts().probe())));
        return asked.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, it -> EtcdException.await(it.getValue())));
    }

    /** Members that answer are found without EC2. */
    private Map<InstanceId, Instance> lookUp(Set<InstanceId> ids, Observation seen) {
        try {
            return BlockingAwsCall.await(settings.aws(), () -> aws.lookUp(seen.self(), ids, Set.of()))
                    .byId();
        } catch (AwsCallException e) {
            log.debug("cannot look up the instances of the old members", e);
            return Map.of();
        }
    }
}
