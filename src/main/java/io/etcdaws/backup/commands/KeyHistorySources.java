package io.etcdaws.backup.commands;

import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.undo.CurrentClusterBackup;
import io.etcdaws.backup.undo.UndoScratchSpace;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.etcd.client.GrpcKeySpace;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.client.KeySpace;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Where {@code history} and {@code undo} find keys.
 *
 * @param etcd empty if no cluster has quorum
 * @param backup of the cluster that serves, or else of the one with the newest snapshot
 * @param peers what they have answered, for people
 */
record KeyHistorySources(
        Optional<KeySpace> etcd, Optional<CurrentClusterBackup> backup, UndoScratchSpace scratch, List<String> peers) {
    static KeyHistorySources open(CommandSession session)
            throws CommandFailedException, CredentialsException, IOException {
        BackupAccess stored = BackupAccess.of(session);
        if (session.invocation().has(BackupAccess.FROM)) {
            return new KeyHistorySources(
                    Optional.empty(), Optional.of(newestIn(stored.open().backup())), scratch(session), List.of());
        }
        ClusterAccess access = ClusterAccess.of(session);
        Observation seen = stored.observe();
        Optional<ClusterId> serving = seen.clusters().serving();
        HttpEtcdClient client = access.client();
        Optional<KeySpace> etcd = serving.flatMap(cluster ->
                seen.healthyVoter(cluster).map(it -> new GrpcKeySpace(client, access.endpoint(it), cluster)));
        Optional<SnapshotRepository> snapshots = stored.snapshots(seen);
        Optional<ClusterId> cluster = serving.isEmpty() && snapshots.isPresent()
                ? snapshots.get().newest(Threads.wallClock()).map(SnapshotId::cluster)
                : serving;
        Optional<CurrentClusterBackup> backup = snapshots.flatMap(all ->
                cluster.map(it -> new CurrentClusterBackup(new BackupReader(all, session::progress), it)));
        if (etcd.isEmpty() && backup.isEmpty()) {
            throw noCluster(ObservationText.peers(seen));
        }
        return new KeyHistorySources(etcd, backup, scratch(session), ObservationText.peers(seen));
    }

    private static CurrentClusterBackup newestIn(BackupReader backup) throws IOException, CommandFailedException {
        return backup.files()
                .newest(Threads.wallClock())
                .map(id -> new CurrentClusterBackup(backup, id.cluster()))
                .orElseThrow(() -> new CommandFailedException(
                        ExitCode.REFUSED,
                        backup + " has no good snapshot",
                        Fix.of("list the snapshots", EtcdAwsCommand.listSnapshotsFrom(backup.toString()))));
    }

    static UndoScratchSpace scratch(CommandSession session) throws IOException {
        UndoScratchSpace scratch = new UndoScratchSpace(ScratchDirectory.ON_DISK);
        session.atEnd(scratch);
        return scratch;
    }

    KeySpace requireEtcd() throws CommandFailedException {
        return etcd.orElseThrow(() -> noCluster(peers));
    }

    private static CommandFailedException noCluster(List<String> peers) {
        return new CommandFailedException(
                ExitCode.REFUSED,
                "found no cluster with a quorum to read the keys from: " + String.join("; ", peers),
                Fix.of("see what to do", EtcdAwsCommand.DOCTOR));
    }
}
