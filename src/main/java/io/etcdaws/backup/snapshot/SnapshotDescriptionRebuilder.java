package io.etcdaws.backup.snapshot;

import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.datadir.DatabaseFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/** Describes a snapshot from its data file. */
public final class SnapshotDescriptionRebuilder {

    private SnapshotDescriptionRebuilder() {}

    /** The data is unpacked into the scratch file for a moment, and may have that many bytes. */
    public static Snapshot recover(SnapshotRepository snapshots, SnapshotId id, Path scratch, long room)
            throws IOException {
        GroupBackupLocation group = snapshots.group();
        try (InputStream data = group.store().open(group.directory() + id + SnapshotRepository.DATA)) {
            long size =
                    SnapshotFile.unpack("snapshot " + id, data, scratch, room).size();
            try (DatabaseFile database = new DatabaseFile(scratch);
                    InputStream checksum = Files.newInputStream(scratch)) {
                checksum.skipNBytes(size);
                Snapshot described = new Snapshot(
                        id,
                        id.at(),
                        database.revision(),
                        size,
                        HexFormat.of().formatHex(checksum.readNBytes(ChecksumVerifyingStream.HASH_BYTES)),
                        database.clusterVersion(),
                        database.members().stream()
                                .map(it -> new Snapshot.SnapshotMember(
                                        it.name(), it.peerUrls().getFirst().text()))
                                .toList());
                return snapshots.withFailedDrill(
                        new SuspectSnapshotMarkers(group.store(), group.directory()).has(id)
                                ? described.asSuspect()
                                : described);
            }
        } finally {
            Files.deleteIfExists(scratch);
        }
    }
}
