package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.snapshot.SnapshotWriter;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

record SafetySnapshots(RestorePorts ports, Observation seen) {
    /** Saves a snapshot of a cluster that is about to be replaced. The snapshot goes to the file if the store does not take it. */
    void saveReplaced(HostAddress member, Path file) throws CommandFailedException, IOException {
        try {
            Optional<String> stored = storeReplaced(member);
            if (stored.isEmpty()) {
                try (MemberSnapshot snapshot = ports.peers().snapshotOf(member)) {
                    SnapshotWriter.saveFile(snapshot, file);
                }
            }
            ports.operator().say("Saved a snapshot of the old cluster: " + stored.orElse(file.toString()));
        } catch (EtcdException e) {
            throw new CommandFailedException(
                    ExitCode.ETCD_REFUSED, "cannot save a snapshot of the cluster: " + e.getMessage());
        }
    }

    private Optional<String> storeReplaced(HostAddress member) {
        Optional<SnapshotRepository> snapshots = ports.stores().snapshotsForSaving(seen);
        try {
            return snapshots.isEmpty()
                    ? Optional.empty()
                    : save(snapshots.get().writer().beforeRestore(), member);

        } catch (IOException e) {
            ports.operator().say("The store does not take a snapshot of the cluster: " + FileErrors.describe(e));
            return Optional.empty();
        }
    }

    /** Saves the first snapshot of the restored cluster. The restore has succeeded even if this fails. */
    void saveFirst() {
        Optional<SnapshotRepository> snapshots = ports.stores().snapshotsForSaving(seen);
        try {
            if (snapshots.isPresent()) {
                save(snapshots.get().writer(), seen.self().address())
                        .ifPresent(id -> ports.operator().say("Saved a snapshot of the new cluster: " + id));
            }
        } catch (EtcdException | IOException e) {
            ports.operator().say("No first snapshot was saved: " + FileErrors.describe(e));
        }
    }

    private Optional<String> save(SnapshotWriter writer, HostAddress member) throws IOException {
        Instant now = writer.now();
        SnapshotWriter confirming =
                writer.from(SnapshotProvenance.UNKNOWN, ports.peers().confirmer(seen));
        return ports.operator()
                .progress("Saving a snapshot of the cluster")
                .during(() -> confirming.saveFrom(() -> ports.peers().snapshotOf(member), now, now))
                .map(saved -> saved.id().toString());
    }
}
