package io.etcdaws.backup.restore.replay;

import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.restore.rules.ReplayHashCheck;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.DatabaseMover;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.WalTail;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Adds recorded changes to a snapshot: it restores the snapshot in a scratch directory, appends the changes to the log there, and lets etcd apply
 * them.
 *
 * <p>That etcd is one of two members, and the other does not exist. So it never leads, and no lease expires, which would use up revisions.
 */
public record ChangeReplayer(EtcdSnapshotTool tool, Applier etcd) {

    /** Applies the log of a data directory. If the log leads to the expected revision, the database file has that revision afterwards. */
    public interface Applier {
        /** Stands for the expected revision if it is not known. */
        long ANY_REVISION = 0;

        Applied apply(Path directory, long lastEntry, long expected, Optional<RecordedKeyHash> hash) throws IOException;
    }

    public record Applied(long revision, Optional<KeysHash> hash) {}

    /**
     * Describes the database after a replay.
     *
     * @param from the revision of the snapshot, which may be above the one in its description
     * @param revision the revision of the database, which is above that of the changes if the snapshot had all of them, and more
     */
    public record Result(Path database, long from, long revision, ReplayHashCheck proof) {
        /** Returns whether a recorded hash proves all revisions that the replay has added. */
        public boolean isProven(FetchedChanges changes) {
            return from == revision
                    || (proof == ReplayHashCheck.SAME_KEYS
                            && changes.hash()
                                    .filter(it -> it.revision() == revision)
                                    .isPresent());
        }

        /** Returns a line for the operator that says what the replay of these changes has done and proven. */
        public String describe(FetchedChanges changes) {
            if (from == revision) {
                return "The snapshot needs no replay: it has revision " + revision;
            }
            String replayed = "Replayed " + (revision - from) + " recorded revisions, up to revision " + revision
                    + changes.at().map(at -> " of " + at).orElse("") + ". ";
            long hashed = changes.hash().map(RecordedKeyHash::revision).orElse(0L);
            return replayed
                    + switch (proof) {
                        case SAME_KEYS -> "The recorded hash proves the keys up to revision " + hashed;
                        case OTHER_KEYS -> "The keys at revision " + hashed + " differ from those that the cluster had";
                        case NONE ->
                            hashed == 0
                                    ? "No hash was recorded for them"
                                    : "The recorded hash cannot be compared with them";
                    };
        }
    }

    public static ChangeReplayer withInstalledEtcd(EtcdSnapshotTool tool, HttpEtcdClient client)
            throws RestoreDrill.Skipped {
        return new ChangeReplayer(tool, new ReplayingEtcd(ScratchEtcd.installedEtcd(), client));
    }

    /**
     * Replays the changes that the snapshot lacks. If there are any, the snapshot's file is deleted.
     *
     * @param directory the directory for the result, which must not exist
     */
    public Result onto(Path snapshot, FetchedChanges changes, Path directory) throws IOException {
        long from = revisionOf(snapshot);
        if (from >= changes.revision()) {
            return new Result(snapshot, from, from, ReplayHashCheck.NONE);
        }
        if (from < changes.after()) {
            throw new DamagedSnapshotException(
                    snapshot.toString(), "it has revision " + from + ", but its description says " + changes.after());
        }
        moveInto(directory, snapshot);
        Path database = directory.resolve(DatabaseFile.IN_DATA_DIRECTORY);
        Optional<RecordedKeyHash> hash = changes.hash().filter(it -> it.revision() >= from);
        long lastEntry;
        try (DatabaseFile file = new DatabaseFile(database)) {
            lastEntry = ReplayWalBuilder.write(directory, file, changes, hash);
        }
        Applied applied = etcd.apply(directory, lastEntry, changes.revision(), hash);
        // etcd skips an entry that it cannot apply, without an error.
        if (applied.revision() != changes.revision()) {
            throw new RestoreDrill.WrongData("the changes do not fit this snapshot: they lead to revision "
                    + applied.revision() + ", and not to " + changes.revision());
        }
        ReplayHashCheck proof = applied.hash().isEmpty()
                ? ReplayHashCheck.NONE
                : compare(applied.hash().get(), hash.orElseThrow(), database);
        ScratchDirectory.deleteTree(directory.resolve("member/wal"));
        return new Result(database, from, changes.revision(), proof);
    }

    /**
     * Applies the requests of a member's own log to a copy of its database, and deletes that copy. The alarms stay, because etcd has refused the same
     * requests under them.
     *
     * @param directory the directory for the result, which must not exist
     */
    public Path onto(Path copy, WalTail tail, Path directory) throws IOException {
        moveInto(directory, copy);
        apply(directory, tail.requests(), Optional.empty());
        return directory.resolve(DatabaseFile.IN_DATA_DIRECTORY);
    }

    /** Compares the keys of a member with a recorded hash. Its database must have been {@linkplain #moveInto moved into} the directory. */
    public ReplayHashCheck check(Path directory, RecordedKeyHash recorded) throws IOException {
        Optional<KeysHash> own =
                apply(directory, List.of(), Optional.of(recorded)).hash();
        return own.isEmpty()
                ? ReplayHashCheck.NONE
                : compare(own.get(), recorded, directory.resolve(DatabaseFile.IN_DATA_DIRECTORY));
    }

    private Applied apply(Path directory, List<WalTail.Request> requests, Optional<RecordedKeyHash> hash)
            throws IOException {
        long lastEntry;
        try (WalAppender log = new WalAppender(directory)) {
            for (WalTail.Request request : requests) {
                log.append(new ProtobufWriter(), request.length(), request::copyTo);
            }
            log.commit();
            lastEntry = log.index();
        }
        Applied applied = etcd.apply(directory, lastEntry, Applier.ANY_REVISION, hash);
        ScratchDirectory.deleteTree(directory.resolve("member/wal"));
        return applied;
    }

    /** Makes the data directory of an etcd that never leads. Afterwards, the snapshot's file is gone. */
    public void moveInto(Path directory, Path snapshot) throws IOException {
        DatabaseMover.move(snapshot, directory, file -> tool.restoreWithoutQuorum(file, directory));
    }

    private static ReplayHashCheck compare(KeysHash replayed, RecordedKeyHash recorded, Path database)
            throws IOException {
        if (replayed.compacted() != recorded.compacted()) {
            return ReplayHashCheck.NONE;
        }
        if (replayed.hash() == recorded.hash()) {
            return ReplayHashCheck.SAME_KEYS;
        }
        try (DatabaseFile file = new DatabaseFile(database)) {
            return ReplayHashCheck.ofOtherHash(recorded.compacted(), file.hasKeysAt(recorded.revision()));
        }
    }

    public static long revisionOf(Path database) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            return file.revision();
        }
    }
}
