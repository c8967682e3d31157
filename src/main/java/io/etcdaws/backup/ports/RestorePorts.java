package io.etcdaws.backup.ports;

import io.etcdaws.backup.replay.Replay;
import io.etcdaws.backup.rules.restore.BackupLoss;
import io.etcdaws.backup.rules.restore.Boot;
import io.etcdaws.backup.snapshot.BackupUrl;
import io.etcdaws.backup.snapshot.Confirmer;
import io.etcdaws.backup.snapshot.Drill;
import io.etcdaws.backup.snapshot.LossSearch;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.backup.snapshot.StoredGroup;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.membership.peersfile.StartLock;
import io.etcdaws.model.CheckResult;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.Quota;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.datadir.EtcdTool;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What a restore talks to. The simulator replaces each part. All methods block. */
public record RestorePorts(Aws aws, Peers peers, Stores stores, Machine machine, Operator operator) {
    /** Talks to the auto scaling group. */
    public interface Aws {
        /** Observes the group, its peers and this node as they are now. */
        Observation observe() throws CommandFailed;

        /** What EC2 says about instances outside the group. */
        Map<InstanceId, Instance> lookUp(Set<InstanceId> ids, Observation observation) throws CommandFailed;

        void writeTag(ClusterTag tag, Observation observation) throws CommandFailed;
    }

    /** Talks to the members of etcd. */
    public interface Peers {
        Map<Address, PeerState> probe(Set<Address> addresses);

        /** The revision of the data that the member at an address holds; empty if it does not report one. */
        OptionalLong revision(Address address);

        /** See {@link ChangeSource#usersVersion}; empty if the member does not answer. */
        OptionalLong usersVersion(Address member);

        /** The revision of the cluster that serves, read through a quorum; empty if none does. */
        Optional<ChangeSource.Confirmed> confirmed(Observation observation);

        /** Whether this node logs in with a password, which needs a quorum. */
        default boolean logsIn() {
            return false;
        }

        /** Begins to read a snapshot from a member. Fails with an {@code EtcdException}. */
        MemberSnapshot snapshotOf(Address member);

        Confirmer confirmer(Observation observation);

        /** The quota that etcd is set up with on this node, or else that of a member that serves; empty if neither is known. */
        Optional<Quota> quota();

        /** Clears the alarms that other members than this node's have raised. A failure is only logged. */
        void endOldAlarms(Observation observation);
    }

    /** Talks to the stores of backups. */
    public interface Stores {
        /** The group's snapshots; empty if no location is configured. */
        Optional<Snapshots> snapshots(Observation observation);

        /** The snapshots as they are now, whatever {@code --as-of} says. */
        default Optional<Snapshots> snapshotsForSaving(Observation observation) {
            return snapshots(observation);
        }

        SnapshotStore store(URI location);

        /** See {@link LossSearch#runPatiently}. */
        default Optional<CheckResult<BackupLoss>> searchLostFiles(
                Optional<URI> url, Optional<Snapshots> own, Consumer<String> operator) {
            return new LossSearch(this::store, url, own).runPatiently(operator);
        }

        /** The backup that a URL names. See {@link StoredGroup#narrowedTo}. */
        default StoredGroup groupAt(BackupUrl url) throws IOException, CommandFailed {
            return url.group();
        }
    }

    /** Talks to this machine: its lock, its etcd and its clocks. */
    public interface Machine {
        /** Takes the lock that keeps other runs of this program from deciding how etcd starts, if it is free. */
        boolean tryLock() throws IOException;

        void unlock();

        /** See {@code ScratchEtcd#requireMemory}. */
        void requireMemory(long size) throws IOException, Drill.Skipped;

        /** See {@code ScratchEtcd#serve}. */
        Optional<String> serveInScratch(Path dataDirectory) throws IOException, Drill.Skipped;

        /** Fails if etcd is not installed. */
        Replay replay(EtcdTool tool) throws IOException;

        default Instant now() {
            return Instant.now();
        }

        /** The present boot; empty if the system does not report it. */
        Optional<Boot> boot();

        /** Measures waits, because the wall clock may step. */
        default Supplier<Duration> stopwatch() {
            return Threads.stopwatch();
        }

        default void sleep(Duration time) {
            Threads.sleep(time);
        }
    }

    /** Talks to the operator's terminal. */
    public interface Operator {
        InputStream standardInput();

        void say(String line);

        Progress progress(String label);

        boolean confirm(String question) throws CommandFailed;

        /** Reports a problem that is no part of the result. */
        default void warn(String line) {
            say(line);
        }
    }

    public static RestorePorts of(Session session) throws CredentialsException {
        return of(session, new OperatorTerminal(session));
    }

    public static RestorePorts of(Session session, Operator operator) throws CredentialsException {
        ClusterAccess cluster = ClusterAccess.of(session);
        return new RestorePorts(
                new LiveGroup(cluster),
                new LivePeers(cluster, cluster.client()),
                BackupAccess.of(session),
                new LocalMachine(new StartLock(session.settings().peersFile().path()), cluster.client()),
                operator);
    }
}
