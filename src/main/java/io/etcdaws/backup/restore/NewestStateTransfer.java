package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.LeasesAndUsers;
import io.etcdaws.backup.restore.rules.NewestStateRules;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.UserDifference;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.platform.datadir.DatabaseEditor;
import io.etcdaws.platform.datadir.DatabaseFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Gives the database of a restore the leases and the users that its request asks for. It leaves a file alone that has them already. */
record NewestStateTransfer(RestoreRequest request, RestoreWorkspace workspace) {
    private static final String USERS = "authUsers";
    private static final String ROLES = "authRoles";
    private static final String AUTHENTICATION = "auth";

    /**
     * Holds a database, and says which state it has.
     *
     * @param isReplayed whether recorded changes have led to it. They do not show the end of a lease, but only the deletion of its keys
     */
    record State(RestoreCandidate data, Path file, boolean isReplayed) {}

    /** Changes the file of the data. If {@code newest} is the data itself, no newer state is known. With {@code isRepeated}, a later state will follow. */
    LeasesAndUsers apply(State data, State newest, boolean isRepeated) throws IOException {
        boolean isOwn = newest.equals(data);
        try (DatabaseFile target = new DatabaseFile(data.file());
                DatabaseFile other = new DatabaseFile(newest.file());
                DatabaseEditor editor = DatabaseEditor.of(target)) {
            DatabaseFile from = isOwn ? target : other;
            LeasesAndUsers.Leases leases = new LeaseTransfer(
                            target, Optional.of(from).filter(_ -> !request.revokesLeases()), isRepeated)
                    .apply(editor, newest.isReplayed(), workspace);
            boolean hasLaterUsers = new NewestStateRules(data.data())
                    .hasLaterUsers(target.usersVersion(), newest.data(), from.usersVersion());
            LeasesAndUsers.Users users = transferUsers(
                    target, hasLaterUsers ? target : from, !isOwn && !hasLaterUsers && !request.oldUsers(), editor);
            editor.commit();
            return new LeasesAndUsers(Optional.of(newest.data()).filter(_ -> !isOwn), false, leases, users);
        }
    }

    private static LeasesAndUsers.Users transferUsers(
            DatabaseFile data, DatabaseFile newest, boolean takes, DatabaseEditor editor) throws IOException {
        if (takes) {
            for (String bucket : List.of(USERS, ROLES, AUTHENTICATION)) {
                editor.replaceIfDifferent(data, bucket, visitor -> newest.visit(bucket, visitor));
            }
        }
        Map<EtcdKey, ByteBuffer> users = entriesOf(data, USERS);
        Map<EtcdKey, ByteBuffer> newestUsers = entriesOf(newest, USERS);
        return new LeasesAndUsers.Users(
                takes ? LeasesAndUsers.Origin.NEWEST : LeasesAndUsers.Origin.DATA,
                !users.isEmpty() || !newestUsers.isEmpty(),
                (takes ? newest : data).requiresLogin(),
                data.requiresLogin(),
                UserDifference.between(users, newestUsers),
                UserDifference.between(entriesOf(data, ROLES), entriesOf(newest, ROLES)));
    }

    private static Map<EtcdKey, ByteBuffer> entriesOf(DatabaseFile file, String bucket) throws IOException {
        Map<EtcdKey, ByteBuffer> entries = new HashMap<>();
        file.visit(bucket, (name, stored) -> {
            entries.put(LeaseTransfer.keyOf(name), stored);
            return true;
        });
        return entries;
    }
}
