package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.DataDirectoryPreparer.Database;
import io.etcdaws.backup.restore.rules.DataLoss;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreIntent;
import io.etcdaws.backup.restore.rules.RestoreInventory;
import io.etcdaws.backup.restore.rules.SavedUsersRules;
import io.etcdaws.backup.rules.UsersFileName;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.snapshot.UsersDirectory;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.datadir.AuthBuckets;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Completes fetched data with the users and roles that the backup has saved since. {@link SavedUsersRules} decides. */
record SavedUsersLoader(SnapshotRepository backup, RestoreIntent intent, RestoreInventory inventory) {
    /** Returns the files with a later version than the data has, the newest first. */
    List<UsersFileName> laterThan(long version, RestoreCandidate data) throws IOException {
        return data.version().cluster().isPresent() && SavedUsersRules.completes(data, intent, inventory)
                ? SavedUsersRules.upTo(intent.until(), directoryOf(data).from(version + 1))
                : List.of();
    }

    private UsersDirectory directoryOf(RestoreCandidate data) {
        return backup.changesOf(data.version().cluster().orElseThrow()).users();
    }

    /** Changes the database's file. Returns a loss unless the newest version could be read. An older one is then used, if it can. */
    Optional<DataLoss> applyTo(Database database, RestoreWorkspace workspace) throws IOException {
        if (database.data().version().cluster().isEmpty()) {
            return Optional.empty();
        }
        long own = versionIn(database.file());
        List<UsersFileName> later;
        try {
            later = laterThan(own, database.data());
        } catch (IOException e) {
            return Optional.of(SavedUsersRules.unread("cannot list the saved users (" + FileErrors.describe(e) + ")"));
        }
        Optional<DataLoss> loss = Optional.empty();
        for (UsersFileName file : later) {
            AuthBuckets users;
            try {
                users = directoryOf(database.data()).read(file);
            } catch (IOException e) {
                loss = loss.or(() -> Optional.of(SavedUsersRules.unread(FileErrors.describe(e))));
                if (AwsCallException.mayPass(e)) {
                    break;
                }
                continue;
            }
            new NewestStateTransfer(intent.consent().request(), workspace).applySaved(database.file(), users);
            database.findings()
                    .say("Applied the users and roles that were saved at "
                            + file.at().truncatedTo(ChronoUnit.SECONDS));
            return loss.filter(_ -> file.version() < later.getFirst().version());
        }
        return loss;
    }

    static long versionIn(Path database) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            return file.usersVersion();
        }
    }
}
