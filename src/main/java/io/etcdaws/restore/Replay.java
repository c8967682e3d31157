package io.etcdaws.restore;

import io.etcdaws.changes.FetchedChanges;
import io.etcdaws.changes.RecordedHash;
import io.etcdaws.changes.ReplayLog;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.HttpEtcdClient;
import io.etcdaws.etcd.KeysHash;
import io.etcdaws.model.Endpoint;
import io.etcdaws.os.ScratchDirectory;
import io.etcdaws.os.Threads;
import io.etcdaws.protobuf.ProtobufReader;
import io.etcdaws.rules.backup.ReplayProof;
import io.etcdaws.snapshot.DamagedSnapshot;
import io.etcdaws.snapshot.DatabaseFile;
import io.etcdaws.snapshot.Drill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Adds recorded changes to a snapshot: it restores the snapshot in a scratch directory, appends them to the log there, and lets etcd apply
 * them.
 *
 * <p>That etcd is one of two members, and the other does not exist. So it never leads, and no lease expires, which would use up revisions.
 *
 * @param program etcd
 */
public record Replay(EtcdTool tool, Path program, HttpEtcdClient client) {
    private static final Duration TIME_TO_APPLY = Duration.ofHours(1);

    /** etcd writes its database ten times a second. */
    private static final Duration TIME_TO_WRITE = Duration.ofMinutes(1);

    /**
     * A database with the changes.
     *
     * @param from the revision of the snapshot, which may be above the one in its description
     * @param revision is above that of the changes if the snapshot had all of them, and more
     */
    public record Result(Path database, long from, long revision, ReplayProof proof) {}

    public static Replay withInstalledEtcd(EtcdTool tool, HttpEtcdClient client) throws Drill.Skipped {
        return new Replay(tool, ScratchProcess.installedEtcd(), client);
    }

    /**
     * Replays the changes that the snapshot lacks. If there are any, the snapshot's file is deleted.
     *
     * @param directory for the result; it must not exist
     */
    public Result onto(Path snapshot, FetchedChanges changes, Path directory) throws IOException {
        long from = revisionOf(snapshot);
        if (from >= changes.revision()) {
            return new Result(snapshot, from, from, ReplayProof.NONE);
        }
        if (from < changes.after()) {
            throw new DamagedSnapshot(
                    snapshot.toString(), "it has revision " + from + ", but its description says " + changes.after());
        }
        tool.restoreWithoutQuorum(snapshot, directory);
        Files.delete(snapshot);
        Path database = directory.resolve("member/snap/db");
        Optional<RecordedHash> hash = changes.hash().filter(it -> it.revision() >= from);
        long lastEntry;
        try (ReplayLog log = new ReplayLog(directory);
                DatabaseFile file = new DatabaseFile(database)) {
            file.visit("alarm", (alarm, nothing) -> {
                log.endAlarm(ProtobufReader.of(alarm));
                return true;
            });
            changes.read(from, log);
            lastEntry = log.finish(hash);
        }
        ReplayProof proof = apply(directory, lastEntry, database, changes.revision(), hash);
        ScratchDirectory.deleteTree(directory.resolve("member/wal"));
        return new Result(database, from, changes.revision(), proof);
    }

    private ReplayProof apply(Path directory, long lastEntry, Path database, long revision, Optional<RecordedHash> hash)
            throws IOException {
        try (ScratchProcess etcd = ScratchProcess.startToReplay(program, directory)) {
            etcd.await(() -> hasApplied(etcd.endpoint(), lastEntry), TIME_TO_APPLY, "etcd does not replay the changes");
            // etcd skips an entry that it cannot apply, without an error.
            long reached = EtcdException.await(client.metrics(etcd.endpoint())).revision();
            if (reached != revision) {
                throw new IOException("the changes do not fit this snapshot: they lead to revision " + reached
                        + ", and not to " + revision);
            }
            ReplayProof proof = hash.isEmpty() ? ReplayProof.NONE : compare(etcd.endpoint(), hash.get());
            etcd.await(
                    () -> hasRevision(database, revision), TIME_TO_WRITE, "etcd does not write the replayed changes");
            return proof;
        } catch (EtcdException e) {
            throw new IOException("the etcd that replays the changes does not answer: " + e.getMessage(), e);
        }
    }

    private boolean hasApplied(Endpoint etcd, long entry) {
        return Threads.await(
                client.metrics(etcd).handle((metrics, failure) -> failure == null && metrics.applied() >= entry));
    }

    private ReplayProof compare(Endpoint etcd, RecordedHash recorded) {
        KeysHash replayed = EtcdException.await(client.hash(etcd, recorded.revision()));
        if (replayed.compacted() != recorded.compacted()) {
            return ReplayProof.NONE;
        }
        return replayed.hash() == recorded.hash() ? ReplayProof.SAME_KEYS : ReplayProof.OTHER_KEYS;
    }

    private static boolean hasRevision(Path database, long revision) {
        try {
            return revisionOf(database) == revision;
        } catch (IOException e) {
            return false; // etcd is writing it.
        }
    }

    private static long revisionOf(Path database) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            return file.revision();
        }
    }
}
