package io.etcdaws.backup.restore;

import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.restore.DataDirectoryPreparer.Database;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.ReplayHashCheck;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Compares the data of a node with the last hash in the backup. After a loss, no other member may be left to compare it with. A check that cannot
 * run only adds a line to the plan, because this data may be the only copy.
 */
record NodeDataChecker(DataDirectoryPreparer preparer, BackupReader backup) {
    static final String DIRECTORY = "check";

    /** Returns the database with the result. Its file may have moved. */
    Database check(Database database) throws IOException {
        Optional<RecordedKeyHash> hash;
        try {
            hash = backup.lastHashOf(database.data().version());
        } catch (IOException e) {
            return unchecked(database, database.file(), FileErrors.describe(e));
        }
        if (hash.isEmpty()) {
            return database;
        }
        return hash.get().fits(compactionOf(database.file()))
                ? compare(database, hash.get())
                : unchecked(database, database.file(), "etcd has compacted its history since the last recorded hash");
    }

    private static long compactionOf(Path database) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            return file.compacted();
        }
    }

    private Database compare(Database database, RecordedKeyHash hash) throws IOException {
        ChangeReplayer replayer;
        try {
            replayer = preparer.ports().machine().replay(preparer.tool());
        } catch (IOException e) {
            return unchecked(database, database.file(), FileErrors.describe(e));
        }
        Path directory = preparer.workspace().file(DIRECTORY);
        Path file = directory.resolve(DatabaseFile.IN_DATA_DIRECTORY);
        replayer.moveInto(directory, database.file());
        try {
            ReplayHashCheck proof = preparer.ports()
                    .operator()
                    .progress("Comparing the keys with the backup")
                    .during(() -> replayer.check(directory, hash));
            return switch (proof) {
                case NONE -> unchecked(database, file, "the recorded hash covers another history");
                case OTHER_KEYS -> new Database(database.data(), file, proof, database.findings());
                case SAME_KEYS ->
                    new Database(
                            database.data(),
                            file,
                            proof,
                            database.findings()
                                    .say("The recorded hash proves the keys up to revision " + hash.revision()));
            };
        } catch (IOException e) {
            return unchecked(database, file, FileErrors.describe(e));
        }
    }

    private static Database unchecked(Database database, Path file, String why) {
        return new Database(
                database.data(),
                file,
                ReplayHashCheck.NONE,
                database.findings().unproven("The keys were not compared with the backup: " + why));
    }
}
