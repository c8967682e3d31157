package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.LeasesAndUsers;
import io.etcdaws.backup.restore.rules.NewestStateRules;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.UserDifference;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.undo.UndoScratchSpace;
import io.etcdaws.platform.datadir.AuthBuckets;
import io.etcdaws.platform.datadir.DatabaseEditor;
import io.etcdaws.platform.datadir.DatabaseFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Gives the database of a restore the leases and the users that its request asks for. It leaves a file alone that has them already. */
record NewestStateTransfer(RestoreRequest request, RestoreWorkspace workspace) {
    /**
     * Holds a database, and says which state it has.
     *
     * @param isReplayed whether recorded changes have led to it. They do not show the end of a lease, but only the deletion of its keys
     */
    record State(RestoreCandidate data, Path file, boolean isReplayed) {}

    /**
     * Changes the file of the data. If {@code newest} is the data itself, no newer state is known. With {@code isRepeated}, a later state will follow.
     *
     * @throws RestoreWorkspace.NoRoomToEdit before it changes the file
     */
    LeasesAndUsers apply(State data, State newest, boolean isRepeated) throws IOException {
        boolean isOwn = newest.equals(data);
        try (DatabaseFile target = new DatabaseFile(data.file());
                DatabaseFile other = new DatabaseFile(newest.file());
                UndoScratchSpace scratch = new UndoScratchSpace(workspace.file(""), workspace::requireRoomToSort)) {
            DatabaseFile from = isOwn ? target : other;
            LeaseTransfer transfer =
                    new LeaseTransfer(target, Optional.of(from).filter(_ -> !request.revokesLeases()), isRepeated);
            LeasesAndUsers.Leases leases = transfer.compare(scratch);
            boolean hasLaterUsers = new NewestStateRules(data.data())
                    .hasLaterUsers(target.usersVersion(), newest.data(), from.usersVersion());
            boolean takesUsers = !isOwn && !hasLaterUsers && !request.oldUsers();
            LeasesAndUsers.Users users = compareUsers(
                    target,
                    hasLaterUsers ? target : from,
                    takesUsers ? LeasesAndUsers.Origin.NEWEST : LeasesAndUsers.Origin.DATA);
            edit(target, scratch.bufferedBytes() + (isOwn ? 0 : other.size()), editor -> {
                transfer.passTo(editor, newest.isReplayed());
                if (takesUsers) {
                    copyUsers(other, target, editor);
                }
            });
            return new LeasesAndUsers(
                    Optional.of(newest.data()).filter(_ -> !isOwn), Optional.empty(), false, leases, users);
        }
    }

    /** Gives the data only the users of the cluster that it replaces. Returns empty, and changes nothing, if that cluster has none. */
    Optional<LeasesAndUsers.Users> applyUsers(Path data, Path replaced) throws IOException {
        if (!hasUsers(replaced)) {
            return Optional.empty();
        }
        try (DatabaseFile target = new DatabaseFile(data);
                DatabaseFile other = new DatabaseFile(replaced)) {
            LeasesAndUsers.Users users = compareUsers(target, other, LeasesAndUsers.Origin.REPLACED);
            edit(target, other.size(), editor -> copyUsers(other, target, editor));
            return Optional.of(users);
        }
    }

    /** Gives data that has the users of a cluster those of a later state of that cluster. */
    void updateUsers(Path data, Path later) throws IOException {
        try (DatabaseFile target = new DatabaseFile(data);
                DatabaseFile other = new DatabaseFile(later)) {
            if (other.usersVersion() >= target.usersVersion()) {
                edit(target, 0, editor -> copyUsers(other, target, editor));
            }
        }
    }

    /** Gives data the users of a file in the backup. */
    void applySaved(Path data, AuthBuckets saved) throws IOException {
        try (DatabaseFile target = new DatabaseFile(data)) {
            edit(target, 0, editor -> {
                for (String bucket : AuthBuckets.NAMES) {
                    editor.replaceIfDifferent(target, bucket, saved.content(bucket));
                }
            });
        }
    }

    static boolean hasUsers(Path database) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            return !entriesOf(file, AuthBuckets.USERS).isEmpty();
        }
    }

    /** Counts the pages before it writes them. {@code temporary} are the bytes that are deleted after this transfer. */
    private void edit(DatabaseFile data, long temporary, DatabaseEditor.Changes changes) throws IOException {
        long added = DatabaseEditor.bytesAddedBy(changes, data);
        if (added > 0) {
            workspace.requireRoomToGrow(data.size(), added, temporary);
            try (DatabaseEditor editor = DatabaseEditor.of(data)) {
                changes.passTo(editor);
                editor.commit();
            }
        }
    }

    private static void copyUsers(DatabaseFile from, DatabaseFile data, DatabaseEditor editor) throws IOException {
        for (String bucket : AuthBuckets.NAMES) {
            editor.replaceIfDifferent(data, bucket, visitor -> from.visit(bucket, visitor));
        }
    }

    private static LeasesAndUsers.Users compareUsers(DatabaseFile data, DatabaseFile newest, LeasesAndUsers.Origin from)
            throws IOException {
        Map<EtcdKey, ByteBuffer> users = entriesOf(data, AuthBuckets.USERS);
        Map<EtcdKey, ByteBuffer> newestUsers = entriesOf(newest, AuthBuckets.USERS);
        return new LeasesAndUsers.Users(
                from,
                !users.isEmpty() || !newestUsers.isEmpty(),
                (from == LeasesAndUsers.Origin.DATA ? data : newest).requiresLogin(),
                data.requiresLogin(),
                UserDifference.between(users, newestUsers),
                UserDifference.between(entriesOf(data, AuthBuckets.ROLES), entriesOf(newest, AuthBuckets.ROLES)));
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
