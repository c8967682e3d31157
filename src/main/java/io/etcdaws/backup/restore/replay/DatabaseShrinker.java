package io.etcdaws.backup.restore.replay;

import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.ScratchEtcdProcess;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compacts and defragments a copy of a database. As in a {@link ChangeReplayer}, its etcd never leads, so no lease expires. */
public final class DatabaseShrinker {
    private DatabaseShrinker() {}

    /**
     * Returns a database with the same keys and revision, but without history or free space.
     *
     * @param directory the directory for the result, which must not exist
     */
    public static Path copyOf(Path original, EtcdSnapshotTool tool, Path directory)
            throws IOException, RestoreDrill.Skipped {
        Path program = ScratchEtcd.installedEtcd();
        ScratchEtcd.requireMemory(Files.size(original));
        long revision = ChangeReplayer.revisionOf(original);
        tool.restoreWithoutQuorum(original, directory);
        Path database = directory.resolve(DatabaseFile.IN_DATA_DIRECTORY);
        try (DatabaseFile file = new DatabaseFile(database)) {
            ReplayWalBuilder.writeCompaction(directory, file);
        }
        try (ScratchEtcdProcess etcd = ScratchEtcdProcess.startToReplay(program, directory)) {
            etcd.awaitCompaction(revision);
        }
        tool.defragment(directory);
        ScratchDirectory.deleteTree(directory.resolve("member/wal"));
        if (ChangeReplayer.revisionOf(database) != revision) {
            throw new IOException("the compaction has changed its revision");
        }
        return database;
    }
}
