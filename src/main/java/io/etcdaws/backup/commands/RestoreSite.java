package io.etcdaws.backup.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.replay.Replay;
import io.etcdaws.backup.replay.ScratchEtcd;
import io.etcdaws.backup.restore.Site;
import io.etcdaws.backup.snapshot.Drill;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.membership.peersfile.StartLock;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Transition;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.datadir.EtcdTool;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a restore the operator's terminal, AWS, the peers and the store of snapshots. */
record RestoreSite(Session session, HttpEtcdClient client, StartLock lock, boolean confirmed) implements Site {
    private static final Logger log = LoggerFactory.getLogger(RestoreSite.class);

    private static final Duration PROBE = Duration.ofSeconds(2);

    static RestoreSite of(Session session, boolean confirmed) throws CredentialsException {
        return new RestoreSite(
                session,
                ClusterAccess.of(session).client(),
                new StartLock(session.settings().peersFile().path()),
                confirmed);
    }

    /** Also delays the termination of this instance if it waits at a hook. Periodic mode cannot, while a command decides about etcd. */
    @Override
    public Observation observe() throws CommandFailed {
        Observation seen = ClusterAccess.of(session).observe();
        if (seen.waitsAt(Transition.TERMINATING)) {
            try {
                ClusterAccess.of(session)
                        .callAws(actions ->
                                actions.hold(seen.self(), seen.group().name(), Transition.TERMINATING));
            } catch (CommandFailed e) {
                log.warn("cannot delay the termination of this instance: {}", e.getMessage());
            }
        }
        return seen;
    }

    @Override
    public void writeTag(ClusterTag tag, Observation seen) throws CommandFailed {
        ClusterAccess.of(session)
                .callAws(actions -> actions.record(seen.self(), seen.group().name(), tag.toString()));
    }

    /** All at the same time, because most may be gone. */
    @Override
    public Map<Address, PeerState> probe(Set<Address> addresses) {
        Map<Address, CompletionStage<PeerState>> asked = new HashMap<>();
        addresses.forEach(address ->
                asked.put(address, client.probe(ClusterAccess.of(session).endpoint(address), PROBE)));
        return addresses.stream()
                .collect(Collectors.toMap(
                        Function.identity(), it -> EtcdException.await(Objects.requireNonNull(asked.get(it)))));
    }

    @Override
    public OptionalLong revision(Address address) {
        try {
            return EtcdException.await(client.revision(ClusterAccess.of(session).endpoint(address)));
        } catch (EtcdException e) {
            log.debug("{} does not report its revision", address, e);
            return OptionalLong.empty();
        }
    }

    @Override
    public OptionalLong usersVersion(Address member) {
        try {
            return OptionalLong.of(
                    client.changesOf(ClusterAccess.of(session).endpoint(member)).usersVersion(OptionalLong.empty()));
        } catch (EtcdException e) {
            log.debug("{} does not report the version of its users", member, e);
            return OptionalLong.empty();
        }
    }

    @Override
    public Optional<ChangeSource.Confirmed> confirmed(Observation seen) {
        try {
            return seen.clusters()
                    .serving()
                    .flatMap(cluster -> KeySources.voter(seen, cluster))
                    .map(voter -> client.changesOf(ClusterAccess.of(session).endpoint(voter))
                            .confirmed());
        } catch (EtcdException e) {
            log.debug("the cluster does not confirm its revision", e);
            return Optional.empty();
        }
    }

    @Override
    public Optional<Snapshots> snapshots(Observation seen) {
        return BackupAccess.of(session).ofGroup(seen);
    }

    @Override
    public Optional<Snapshots> snapshotsForSaving(Observation seen) {
        return session.settings()
                .snapshots()
                .location()
                .map(location -> BackupAccess.of(session).present(location, seen));
    }

    @Override
    public MemberSnapshot snapshotOf(Address member) {
        return EtcdException.await(client.snapshot(ClusterAccess.of(session).endpoint(member)));
    }

    @Override
    public SnapshotStore store(URI location) {
        return BackupAccess.of(session).store(location);
    }

    @Override
    public InputStream standardInput() {
        return session.terminal().input();
    }

    @Override
    public boolean tryLock() {
        return lock.tryTake();
    }

    @Override
    public void unlock() {
        lock.release();
    }

    @Override
    public void requireMemory(long size) throws IOException, Drill.Skipped {
        ScratchEtcd.requireMemory(size);
    }

    @Override
    public Optional<String> serveInScratch(Path dataDirectory) throws IOException, Drill.Skipped {
        return new ScratchEtcd(client).serve(dataDirectory);
    }

    @Override
    public Replay replay(EtcdTool tool) throws IOException {
        try {
            return Replay.withInstalledEtcd(tool, client);
        } catch (Drill.Skipped e) {
            throw new IOException("cannot replay the recorded changes, because " + e.getMessage(), e);
        }
    }

    @Override
    public void endOldAlarms(Observation seen) {
        try {
            MemberId own = seen.identity().orElseThrow().member();
            EtcdException.await(client.endAlarmsOfOthers(
                    ClusterAccess.of(session).endpoint(seen.self().address()), own));
        } catch (EtcdException e) {
            log.warn(
                    "cannot clear the alarms that came with the snapshot: {}. Run: etcdctl alarm disarm",
                    e.getMessage());
        }
    }

    @Override
    public Progress progress(String label) {
        return session.progress(label);
    }

    @Override
    public void say(String line) {
        session.say(line);
    }

    @Override
    public boolean confirm(String question) throws CommandFailed {
        return confirmed || session.confirm(question);
    }
}
