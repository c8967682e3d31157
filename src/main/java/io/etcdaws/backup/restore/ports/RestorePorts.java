package io.etcdaws.backup.restore.ports;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.ports.GroupStores;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.MachineBoot;
import io.etcdaws.backup.restore.rules.NodeLogin;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.SnapshotConfirmer;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.membership.peersfile.ActivityLock;
import io.etcdaws.membership.peersfile.EtcdStartLock;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.DatabaseQuota;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Bundles the external systems that a restore talks to. The simulator replaces each of them. All methods block. */
public record RestorePorts(Aws aws, Peers peers, GroupStores stores, Machine machine, Operator operator) {
    public interface Aws {
        Observation observe() throws CommandFailedException;

        /** Returns what EC2 says about instances outside the group. */
        Map<InstanceId, Instance> lookUp(Set<InstanceId> ids, Observation observation) throws CommandFailedException;

        void writeTag(ClusterTag tag, Observation observation) throws CommandFailedException;
    }

    public interface Peers {
        Map<HostAddress, PeerState> probe(Set<HostAddress> addresses);

        /** Returns the revision of the member at an address, or empty if the member reports none. */
        OptionalLong revision(HostAddress address);

        /** Returns the member's {@linkplain ChangeSource#usersVersion version of the users}, or empty if the member does not answer. */
        OptionalLong usersVersion(HostAddress member);

        /** Returns the revision of the serving cluster, read through a quorum, or empty if no cluster serves. */
        Optional<ChangeSource.Confirmed> confirmed(Observation observation);

        /** Returns whether this node logs in with a password, which needs a quorum. */
        default boolean logsIn() {
            return false;
        }

        /** Returns the login of this node, or empty if it has none, and so demands no authentication. */
        default Optional<NodeLogin> login() {
            return Optional.empty();
        }

        /** Begins to read a snapshot from a member. Fails with an {@code EtcdException}. */
        MemberSnapshot snapshotOf(HostAddress member);

        SnapshotConfirmer confirmer(Observation observation);

        /** Returns the quota that etcd is configured with on this node, or else that of a serving member, or empty if neither is known. */
        Optional<DatabaseQuota> quota();

        /** Clears the alarms of all members except this node's. A failure is only logged. */
        void endOldAlarms(Observation observation);
    }

    public interface Machine {
        /** Takes the lock that keeps other runs of this program from deciding how etcd starts, if it is free. */
        boolean tryLock() throws IOException;

        void unlock();

        /**
         * Reserves this node for one restore until the result is closed, or the process ends. Fails at once if another restore has reserved it.
         * {@code restore} names this one in the refusals of others.
         */
        Closeable reserveFor(String restore) throws RestoreRunningException;

        /** Throws {@link RestoreDrill.Skipped} if too little memory is available to start a scratch etcd with a database of this size. */
        void requireMemory(long size) throws IOException, RestoreDrill.Skipped;

        /** Starts a scratch etcd with the data, and fails unless it serves. Returns why that etcd denies this node the rights of root, if it does. */
        Optional<String> serveInScratch(Path dataDirectory) throws IOException, RestoreDrill.Skipped;

        /** Returns a {@link ChangeReplayer} that uses the installed etcd, or fails if etcd is not installed. */
        ChangeReplayer replay(EtcdSnapshotTool tool) throws IOException;

        /** Returns the current boot of this machine, or empty if the system does not report it. */
        Optional<MachineBoot> boot();
    }

    public interface Operator {
        InputStream standardInput();

        void say(String line);

        Progress progress(String label);

        boolean confirm(String question) throws CommandFailedException;

        /** Reports a problem that is not part of the command's result. */
        default void warn(String line) {
            say(line);
        }
    }

    public static RestorePorts of(CommandSession session) throws CredentialsException {
        return of(ClusterAccess.of(session), BackupAccess.of(session), new OperatorTerminal(session));
    }

    /** Returns the real ports, which the commands and the automatic recovery both use. */
    public static RestorePorts of(ClusterAccess cluster, GroupStores stores, Operator operator)
            throws CredentialsException {
        Path peersFile = cluster.settings().local().peersFile().path();
        return new RestorePorts(
                new AwsRestoreGroup(cluster),
                new EtcdRestorePeers(cluster, cluster.client()),
                stores,
                new LocalRestoreMachine(
                        new EtcdStartLock(peersFile), ActivityLock.ofRestore(peersFile), cluster.client()),
                operator);
    }
}
