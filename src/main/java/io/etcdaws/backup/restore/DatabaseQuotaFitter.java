package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.replay.DatabaseShrinker;
import io.etcdaws.backup.restore.rules.RestoreQuotaCheck;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Keeps a restored database below etcd's quota. A replay brings back history that the cluster had compacted, so its result can be far larger. */
record DatabaseQuotaFitter(
        RestorePorts.Operator operator, EtcdSnapshotTool tool, RestoreWorkspace workspace, RestoreQuotaCheck quota) {

    /** Replaces the file with a smaller one if necessary, and adds what the operator should know to the findings. */
    void apply(Path database, List<String> findings) throws IOException {
        if (quota.isTightFor(sizeOf(database))) {
            findings.add(shrink(database));
            quota.warning(sizeOf(database)).ifPresent(findings::add);
        }
    }

    /**
     * Shrinks the database, and returns the result as a line for the plan. A failure does not end the restore, because a cluster that only serves
     * reads is better than none.
     */
    private String shrink(Path database) throws IOException {
        long before = sizeOf(database);
        Path directory = workspace.file("shrinking");
        try {
            workspace.requireRoom("that", before);
            Path smaller = operator.progress("Compacting the database")
                    .during(() -> DatabaseShrinker.copyOf(database, tool, directory));
            Files.move(smaller, database, StandardCopyOption.ATOMIC_MOVE);
            return "Compacted and defragmented the database for etcd's quota, from " + ObservationText.size(before)
                    + " to " + ObservationText.size(sizeOf(database));
        } catch (IOException | RestoreDrill.Skipped e) {
            return "The database was not compacted, because " + FileErrors.describe(e);
        } finally {
            ScratchDirectory.deleteTree(directory);
        }
    }

    private static long sizeOf(Path database) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            return file.size();
        }
    }
}
