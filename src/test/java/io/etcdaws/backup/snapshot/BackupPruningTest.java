package io.etcdaws.backup.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.PrunedRevisions;
import io.etcdaws.backup.rules.UsersFileName;
import io.etcdaws.backup.store.MemoryStore;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("thorough")
class BackupPruningTest {
    private static final ClusterId OLD = ClusterId.parseHex("a1");
    private static final ClusterId NEW = ClusterId.parseHex("b2");
    private static final Duration DAY = Duration.ofDays(1);

    private final MemoryStore store = new MemoryStore();
    private final SnapshotRepository snapshots = SnapshotRepository.of(store, "etcd");

    private static Instant hour(long hour) {
        return Samples.T0.plus(Duration.ofHours(hour));
    }

    /** Revision N is made in hour N, and has a file of its own. A snapshot is saved every six hours. */
    private void record(ClusterId cluster, int firstHour, int lastHour) {
        for (int n = firstHour; n <= lastHour; n++) {
            store.changes(cluster, new ChangeFileName(n, n, hour(n), 0, false));
            if (n % 6 == 0) {
                store.snapshot(cluster, hour(n), hour(n), n);
            }
        }
    }

    private void prune(Duration retention, Instant now) throws IOException {
        new BackupPruning(snapshots, retention, now).delete(_ -> {}, _ -> {});
    }

    private List<ChangeFileName> files(ClusterId cluster) throws IOException {
        List<ChangeFileName> files = new ArrayList<>();
        snapshots.changesOf(cluster).visitAfter(0, files::add);
        return files;
    }

    private List<Long> revisions(ClusterId cluster) throws IOException {
        return files(cluster).stream().map(ChangeFileName::last).toList();
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private PrunedRevisions pruneAfter(PrunedRevisions earlier, int hour) throws IOException {
        BackupPruning pruning = new BackupPruning(snapshots, DAY, hour(hour), earlier);
        pruning.delete(_ -> {}, _ -> {});
        return pruning.pruned();
    }

    @Test
    void goesOnWhereItHasEndedAndFindsAFileThatWasPutBackWithinADay() throws IOException {
        record(NEW, 1, 120);
        PrunedRevisions pruned = pruneAfter(PrunedRevisions.UNKNOWN, 120);
        record(NEW, 121, 126);

        pruned = pruneAfter(pruned, 126);
        assertEquals(0, store.passedMarkers);
        assertEquals(range(103, 126), revisions(NEW));

        record(NEW, 1, 1);
        pruneAfter(pruned, 144);
        assertEquals(range(103, 126), revisions(NEW));
    }

    @Test
    void triesAgainWhatTheStoreHasRefusedToDelete() throws IOException {
        record(NEW, 1, 120);
        BackupPruning refused = new BackupPruning(snapshots, DAY, hour(120));
        store.refusesToDelete = true;
        assertThrows(IOException.class, () -> refused.delete(_ -> {}, _ -> {}));
        store.refusesToDelete = false;

        pruneAfter(refused.pruned(), 120);

        assertEquals(range(97, 120), revisions(NEW));
    }

    @Test
    void keepsTheChangesSinceTheLastSnapshotBeforeTheWindowAlsoIfNoNewOneIsSaved() throws IOException {
        record(NEW, 1, 122);

        BackupPruning pruning = new BackupPruning(snapshots, Duration.ofHours(70), hour(9000));

        assertEquals(List.of(new BackupPruning.Changes("b2", 48, 48)), pruning.unneededChanges());
        assertEquals(range(1, 122), revisions(NEW));
        pruning.delete(_ -> {}, _ -> {});
        assertEquals(range(49, 122), revisions(NEW));
        assertTrue(snapshots
                .list()
                .containsAll(LongStream.rangeClosed(8, 20)
                        .mapToObj(n -> new SnapshotId(NEW, hour(6 * n)))
                        .toList()));
    }

    @ParameterizedTest
    @CsvSource({"0, 48", "48, 1", "90, 1"})
    void keepsTheUsersSinceTheFirstSnapshotOfTheWindowAndAllIfOneDoesNotKnowItsUsers(int unknownAt, long firstKept)
            throws IOException {
        record(NEW, 1, 122);
        UsersDirectory users = snapshots.changesOf(NEW).users();
        for (int n = 1; n <= 122; n++) {
            store.files.put(users.directory() + new UsersFileName(n, n, hour(n)), new byte[0]);
            String known = n == unknownAt ? "{" : "{\"usersVersion\":" + n + ",";
            store.files.computeIfPresent(
                    "etcd/" + new SnapshotId(NEW, hour(n)) + ".json",
                    (_, json) -> (known + new String(json, StandardCharsets.UTF_8).substring(1))
                            .getBytes(StandardCharsets.UTF_8));
        }

        prune(Duration.ofHours(70), hour(122));

        assertEquals(range(49, 122), revisions(NEW));
        assertEquals(
                range(firstKept, 122),
                users.from(0).stream().map(UsersFileName::version).toList());
    }

    @Test
    void aSnapshotWhoseDataIsLostReplacesNoChanges() throws IOException {
        record(NEW, 1, 122);
        store.files.remove("etcd/" + new SnapshotId(NEW, hour(48)) + ".db.gz");

        prune(Duration.ofHours(70), hour(122));

        assertEquals(range(43, 122), revisions(NEW));
    }

    @Test
    void anIdleClusterKeepsTheSnapshotsOfItsWindowToo() throws IOException {
        record(NEW, 1, 6);
        for (int n = 12; n <= 240; n += 6) {
            store.snapshot(NEW, hour(n), hour(n), 6);
            prune(Duration.ofDays(3), hour(n));
        }

        assertEquals(range(6, 6), revisions(NEW));
        assertTrue(snapshots
                .list()
                .containsAll(LongStream.rangeClosed(28, 40)
                        .mapToObj(n -> new SnapshotId(NEW, hour(6 * n)))
                        .toList()));
    }

    @Test
    void keepsNoMoreSnapshotsWithoutRecordedChanges() throws IOException {
        record(NEW, 1, 122);
        store.files.keySet().removeIf(name -> name.startsWith("@changes"));

        List<SnapshotId> unneeded = new BackupPruning(snapshots, Duration.ofDays(30), hour(122)).unneededSnapshots();

        assertFalse(unneeded.isEmpty());
        assertEquals(new SnapshotDeleter(snapshots).unneeded(snapshots.catalog(), hour(122)), unneeded);
    }

    @Test
    void keepsOfAReplacedClusterOnlyWhatFollowsItsLastSnapshot() throws IOException {
        record(OLD, 1, 62);
        record(NEW, 63, 300);
        prune(DAY, hour(300));
        assertEquals(range(37, 62), revisions(OLD), "the new cluster may be an accident");

        record(NEW, 301, 600);
        prune(DAY, hour(600));
        assertEquals(range(61, 62), revisions(OLD));

        store.snapshot(OLD, hour(62), hour(62), 62);
        prune(DAY, hour(600));
        assertEquals(List.of(), revisions(OLD));
    }

    @Test
    void aSnapshotThatCannotBeReadOrIsFromTheFutureLetsNothingExpire() throws IOException {
        record(NEW, 1, 60);
        store.files.put("etcd/" + new SnapshotId(NEW, hour(36)) + ".json", new byte[0]);
        store.snapshot(NEW, hour(9000), hour(9000), 60);

        assertThrows(IOException.class, () -> prune(DAY, hour(60)));

        assertEquals(range(31, 60), revisions(NEW));
    }

    @Test
    void reportsAStoreThatRefusesToDeleteChanges() {
        record(NEW, 1, 30);
        store.refusesToDelete = true;

        IOException failure = assertThrows(IOException.class, () -> prune(DAY, hour(30)));

        assertEquals("cannot delete the changes that are no longer needed: denied", failure.getMessage());
    }

    static LongStream seeds() {
        return LongStream.range(0, 40);
    }

    /** Holds the cluster's revision at a time. */
    private record State(Instant at, long revision) {}

    /** The histories have idle days, gaps, two recorders, late snapshots, snapshots of old data, and days without snapshots. */
    @ParameterizedTest
    @MethodSource("seeds")
    void deletesNothingThatARestorableMomentNeeds(long seed) throws IOException {
        Random random = new Random(seed);
        Duration retention = Duration.ofHours(1 + random.nextInt(100));
        MemoryStore unpruned = new MemoryStore();
        List<State> states = new ArrayList<>();
        long revision = 1;
        Instant newest = Samples.T0;
        boolean idle = false;
        boolean saves = true;
        for (int n = 0; n < 80; n++) {
            Instant now = hour(3L * n);
            idle ^= random.nextInt(idle ? 20 : 8) == 0;
            saves ^= random.nextInt(saves ? 30 : 6) == 0;
            if (!idle) {
                long first = Math.max(2, revision + 1 - (random.nextInt(5) == 0 ? random.nextInt(9) : 0));
                revision += 1 + random.nextInt(5);
                ChangeFileName file = new ChangeFileName(first, revision, now, 0, random.nextInt(15) == 0);
                unpruned.changes(NEW, store.changes(NEW, file));
            }
            states.add(new State(now, revision));
            if (saves && random.nextInt(3) > 0) {
                newest = now.minusSeconds(random.nextInt(7200));
                long saved = random.nextInt(8) == 0 ? 1 + random.nextLong(revision) : revision;
                store.snapshot(NEW, newest, now, saved);
                unpruned.snapshot(NEW, newest, now, saved);
                // Before the first change, the cluster is one that records nothing.
                if (revision > 1 && random.nextInt(4) == 0) {
                    prune(retention, now);
                }
            }
        }
        prune(retention, hour(240));

        Instant begin = newest.minus(retention);
        List<State> window =
                states.stream().filter(it -> !it.at().isBefore(begin)).toList();
        assertEquals(restorable(SnapshotRepository.of(unpruned, "etcd"), window), restorable(snapshots, window));
        assertTrue(store.files.size() < unpruned.files.size(), "something has expired");
    }

    /** Returns the states that a restore reaches: it begins with the latest data that was saved by then, and goes on file by file. */
    private static List<State> restorable(SnapshotRepository in, List<State> states) throws IOException {
        List<Snapshot> saved = in.catalog().readable();
        List<State> found = new ArrayList<>();
        for (State state : states) {
            AtomicLong reached = new AtomicLong(saved.stream()
                    .filter(it -> !it.takenAt().isAfter(state.at()))
                    .mapToLong(Snapshot::revision)
                    .max()
                    .orElse(-1));
            in.changesOf(NEW).visitAfter(0, file -> {
                if (file.continues(reached.get())) {
                    reached.set(file.last());
                }
                return true;
            });
            if (reached.get() >= state.revision()) {
                found.add(state);
            }
        }
        return found;
    }
}
