package io.etcdaws.backup.drill;

import io.etcdaws.backup.restore.replay.ScratchEtcd;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.RestoreDrill.Skipped;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.membership.rules.data.DataDamageRules;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdProgramException;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.LocalResourceException;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds out whether the snapshot or this machine is at fault if etcd or its tool fails in a drill. The snapshot is damaged if its pages are invalid.
 * It is also damaged if the same programs refuse it both before and after a <i>control</i>, in which they accept an empty database of the same size.
 *
 * @param file has the snapshot
 * @param directory for the attempts and the control, which use it in turn
 */
record DrillFailureExaminer(EtcdSnapshotTool tool, ScratchEtcd etcd, Snapshot snapshot, Path file, Path directory) {
    static final EtcdSnapshotTool.NewMember MEMBER =
            new EtcdSnapshotTool.NewMember("drill", "http://127.0.0.1:2380", "drill");

    /** etcd's tool would take a remainder for a checksum. */
    private static final long BLOCK_BYTES = 4096;

    /** Restores the snapshot into a data directory that does not exist, and starts etcd with it. */
    interface Attempt {
        String run(Path data) throws IOException, Skipped;
    }

    /** Returns the report of an attempt that has passed. Throws {@link DamagedSnapshotException} only if the snapshot is at fault. */
    String run(Attempt attempt) throws IOException, Skipped {
        try {
            return inEmptyDirectory(attempt);
        } catch (IOException e) {
            if (RestoreDrill.blamesBackup(e) || e instanceof LocalResourceException) {
                throw e;
            }
            requireValidPages(e);
            if (!isOwnError(e)) {
                throw e;
            }
            requireSameVersion(runControl(e), e);
        }
        // The first failure may have had a cause that has passed.
        try {
            return inEmptyDirectory(attempt);
        } catch (EtcdProgramException e) {
            throw e.isOwnError()
                    ? new DamagedSnapshotException(
                            name(),
                            e.getMessage()
                                    + ". The same etcd starts here with an empty database of the same size. If the member that saved it has the same damage, that member cannot start again")
                    : e;
        }
    }

    private static boolean isOwnError(IOException failure) {
        return failure instanceof EtcdProgramException ended && ended.isOwnError();
    }

    private String inEmptyDirectory(Attempt attempt) throws IOException, Skipped {
        ScratchDirectory.deleteTree(directory);
        String report = attempt.run(Files.createDirectory(directory).resolve("data"));
        ScratchDirectory.deleteTree(directory);
        return report;
    }

    private void requireValidPages(IOException failure) throws DamagedSnapshotException {
        try {
            tool.revision(name(), file);
        } catch (DamagedSnapshotException damage) {
            throw damage;
        } catch (IOException unchecked) {
            failure.addSuppressed(unchecked);
        }
    }

    /** Returns the version of the installed etcd. */
    private String runControl(IOException failure) throws IOException, Skipped {
        try {
            return inEmptyDirectory(this::restoreEmptyDatabase);
        } catch (IOException e) {
            String reason = e instanceof EtcdProgramException ended ? ended.reason() : FileErrors.describe(e);
            throw new ProblemIOException(
                    FileErrors.describe(failure)
                            + ". That says nothing about the snapshot, because an empty database of the same size fails here, too: "
                            + reason,
                    Fix.of(
                            "check the installation of etcd and its tools, and the limits for their files and their memory"));
        }
    }

    /** The padding makes the programs copy and map as many bytes as for the snapshot. */
    private String restoreEmptyDatabase(Path data) throws IOException, Skipped {
        Path empty = data.resolveSibling("empty");
        String version = etcd.createDatabase(empty);
        ScratchDirectory.deleteTree(empty.resolve("member/wal"));
        Path database = empty.resolve(DatabaseFile.IN_DATA_DIRECTORY);
        try (RandomAccessFile padded = new RandomAccessFile(database.toFile(), "rw")) {
            padded.setLength(
                    Math.max(padded.length(), (Files.size(file) + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES));
        }
        tool.restoreToCompare(database, data, MEMBER);
        etcd.serve(data);
        return version;
    }

    /** Another version of etcd may refuse a good snapshot. */
    private void requireSameVersion(String installed, IOException failure) throws IOException {
        try (DatabaseFile database = new DatabaseFile(file)) {
            for (String version : List.of(snapshot.etcdVersion(), database.clusterVersion())) {
                if (DataDamageRules.isOtherVersion(installed, version)) {
                    throw new ProblemIOException(
                            FileErrors.describe(failure) + ". The snapshot may be good, because it is of version "
                                    + EtcdVersion.parse(version) + ", and etcd " + EtcdVersion.parse(installed)
                                    + " is installed here",
                            Fix.of("test it with etcd " + EtcdVersion.parse(version)
                                    + ", or finish the upgrade of the cluster"));
                }
            }
        }
    }

    private String name() {
        return "snapshot " + snapshot.id();
    }
}
