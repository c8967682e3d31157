package io.etcdaws.backup.undo;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.changes.RevisionAtTimeFinder;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreCandidateRanking;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.EtcdWatch;
import io.etcdaws.platform.etcd.client.KeySpace;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;

/**
 * The selected keys as they were at a revision.
 *
 * @param source where they were read, for people
 */
public record KeysAtRevision(LastKeyStateCollector keys, String source) {
    /** Reads etcd's own history, or else the backup. */
    public record Reader(
            KeySpace etcd,
            Optional<CurrentClusterBackup> backup,
            KeySet selection,
            UndoScratchSpace scratch,
            Consumer<String> progress) {
        public KeysAtRevision read(long revision) throws IOException, CommandFailedException {
            try {
                LastKeyStateCollector keys = new LastKeyStateCollector(selection, scratch);
                readRanges(etcd, selection.ranges(), revision, keys::add);
                return new KeysAtRevision(keys, "etcd's own history");
            } catch (KeySpace.Compacted e) {
                if (backup.isEmpty()) {
                    throw new CommandFailedException(
                            ExitCode.REFUSED,
                            e.getMessage() + ", and there is no backup to read it from: "
                                    + CurrentClusterBackup.NO_LOCATION);
                }
                return readBackup(backup.get(), revision);
            }
        }

        private KeysAtRevision readBackup(CurrentClusterBackup from, long revision)
                throws IOException, CommandFailedException {
            BackupInventoryBuilder stored = new BackupInventoryBuilder(from.all());
            RestoreCandidateRanking ranking = stored.rankingAt(revision, from.history());
            Set<String> obstacles = new LinkedHashSet<>();
            Optional<IOException> storeFailure = Optional.empty();
            for (RestoreCandidate candidate : ranking.toReadKeysFrom()) {
                Snapshot snapshot = stored.snapshotOf(candidate);
                progress.accept("etcd has compacted revision " + revision + "; reading snapshot " + snapshot.point());
                try {
                    return readSnapshot(from, snapshot, revision);
                } catch (Unusable | DamagedSnapshotException e) {
                    obstacles.add(String.valueOf(e.getMessage()));
                } catch (RecordedChangeReader.NotDelivered e) {
                    storeFailure = Optional.of(e);
                } finally {
                    scratch.clear();
                }
            }
            if (storeFailure.isPresent()) {
                throw storeFailure.get();
            }
            Problem why = ranking.firstSnapshot().isEmpty()
                    ? from.whyNothingEarlier(PointInTime.atRevision(revision))
                    : Problem.of(String.join("; ", obstacles));
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    why.after("etcd has compacted revision " + revision + ", and the backup does not have it: "));
        }

        private KeysAtRevision readSnapshot(CurrentClusterBackup from, Snapshot snapshot, long revision)
                throws IOException {
            scratch.requireSpace(snapshot.size());
            Path file = from.all().fetch(snapshot, scratch.directory().resolve("snapshot.db"));
            LastKeyStateCollector keys = new LastKeyStateCollector(selection, scratch);
            long reached;
            try (DatabaseFile database = new DatabaseFile(file)) {
                Files.delete(file);
                if (database.compacted() > revision) {
                    throw new Unusable("it was compacted before snapshot " + snapshot.point());
                }
                reached = database.revision();
                database.visit("key", (position, change) -> {
                    // The change of a deletion has no revision of its own.
                    boolean belongs = position.getLong(0) <= revision;
                    if (belongs) {
                        keys.add(KeyChange.read(ProtobufReader.of(change)));
                    }
                    return belongs;
                });
            }
            if (reached >= revision) {
                return new KeysAtRevision(keys, "snapshot " + snapshot.point());
            }
            addChanges(from, reached, revision, keys);
            return new KeysAtRevision(keys, "snapshot " + snapshot.point() + " and the recorded changes");
        }

        private void addChanges(CurrentClusterBackup from, long after, long revision, LastKeyStateCollector keys)
                throws IOException {
            RevisionAtTimeFinder.awaitRecorded(from.changes(), revision, progress);
            List<ChangeFileName> suspect = from.changes().suspectBetween(after, revision);
            if (!suspect.isEmpty()) {
                throw new Unusable(SnapshotProvenance.describeSuspect(suspect.getFirst()));
            }
            RecordedChangeReader.End end = new RecordedChangeReader(from, scratch, OptionalLong.empty())
                    .read(after, revision, (change, _) -> keys.add(change));
            if (end.revision() < revision) {
                throw new Unusable(end.obstacle().orElse("no later change is recorded")
                        + " (the last revision that it has before is " + end.revision() + ")");
            }
        }
    }

    /** The revision cannot be reached from a snapshot. */
    private static final class Unusable extends IOException {
        Unusable(String why) {
            super(why);
        }
    }

    /** Passes on the keys of each range in their order. */
    public static void readRanges(
            KeySpace etcd, List<KeySelection.Range> ranges, long revision, EtcdWatch.Listener listener)
            throws IOException {
        for (KeySelection.Range range : ranges) {
            etcd.read(
                    ByteString.fromArrayUnsafe(range.first().toBytes()),
                    ByteString.fromArrayUnsafe(range.end().toBytes()),
                    revision,
                    listener);
        }
    }
}
