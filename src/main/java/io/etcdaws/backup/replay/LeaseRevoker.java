package io.etcdaws.backup.replay;

import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.ScratchEtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** Ends all leases in a copy of a database. As in a {@link ChangeReplayer}, etcd applies the requests from its log, so they need no login. */
public final class LeaseRevoker {
    private static final Duration TIME_TO_REVOKE = Duration.ofHours(1);

    private LeaseRevoker() {}

    /**
     * Returns a database without leases, and without their keys. Its revision is one higher for each lease that had keys.
     *
     * @param directory the directory for the result, which must not exist
     */
    public static Path copyOf(Path original, EtcdSnapshotTool tool, Path directory)
            throws IOException, RestoreDrill.Skipped {
        Path program = ScratchEtcd.installedEtcd();
        ScratchEtcd.requireMemory(Files.size(original));
        tool.restoreWithoutQuorum(original, directory);
        Path database = directory.resolve(DatabaseFile.IN_DATA_DIRECTORY);
        try (DatabaseFile file = new DatabaseFile(database)) {
            ReplayWalBuilder.writeRevocations(directory, file);
        }
        // etcd deletes a lease and its keys in one transaction.
        try (ScratchEtcdProcess etcd = ScratchEtcdProcess.startToReplay(program, directory)) {
            etcd.awaitDatabase(file -> !hasLeases(file), TIME_TO_REVOKE, "etcd does not end the leases");
        }
        // A lease that is left could give an application two leaders.
        try (DatabaseFile file = new DatabaseFile(database)) {
            if (hasLeases(file)) {
                throw new IOException("etcd has not ended all leases");
            }
        }
        return database;
    }

    public static boolean hasLeases(DatabaseFile file) throws IOException {
        AtomicBoolean found = new AtomicBoolean();
        file.visit("lease", (id, stored) -> {
            found.set(true);
            return false;
        });
        return found.get();
    }
}
