package io.etcdaws.backup.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.changes.ChangeFileWriter;
import io.etcdaws.backup.namespace.NamespaceDifference;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeyHistoryEntry;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Revision N is made N minutes after the start. The files are those of an earlier version. */
@Tag("thorough")
class RecordedTimesTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final ClusterId CLUSTER = new ClusterId(0xc2);

    private final FakeKeys etcd = new FakeKeys();
    private final Path store;
    private CurrentClusterBackup backup;
    private final UndoScratchSpace scratch;
    private Duration perRevision = Duration.ofMinutes(1);

    RecordedTimesTest(@TempDir Path directory) throws IOException {
        store = directory.resolve("store");
        backup = new CurrentClusterBackup(
                new BackupReader(SnapshotRepository.of(new DirectoryStore(store), "etcd")), CLUSTER);
        scratch = new UndoScratchSpace(directory);
        IntStream.rangeClosed(2, 12).forEach(revision -> etcd.put("/a/" + revision, "secret"));
        describeSnapshot(CLUSTER, 2);
    }

    @AfterEach
    void close() throws IOException {
        scratch.close();
    }

    private Instant timeOf(long revision) {
        return START.plus(perRevision.multipliedBy(revision));
    }

    private void describeSnapshot(ClusterId cluster, long revision) throws IOException {
        SnapshotId id = new SnapshotId(cluster, timeOf(revision));
        Files.createDirectories(store.resolve("etcd/" + cluster));
        Files.writeString(
                store.resolve("etcd/" + id + ".json"),
                new Snapshot(id, id.at(), revision, 0, "", "3.6.17", List.of()).toJson());
    }

    private void save(long first, long last) throws IOException {
        backup.changes().write(new ChangeFileName(first, last, timeOf(last), 0, false), to -> {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            try (ChangeFileWriter writer = new ChangeFileWriter(content, CLUSTER)) {
                etcd.readChanges(first, last, change -> {
                    writer.beginRevision(change.revision(), timeOf(change.revision()));
                    writer.change(change);
                });
                writer.end();
            }
            content.writeTo(to);
        });
    }

    private void saveGap(long first, long last) throws IOException {
        backup.changes().writeGap(new ChangeFileName(first, last, timeOf(last), 0, true), "the bucket was down");
    }

    private void saveDamaged(long first, long last) throws IOException {
        backup.changes().write(new ChangeFileName(first, last, timeOf(last), 0, false), to -> to.write(1));
    }

    private long revisionAt(Instant time) throws Exception {
        return backup.revisionAt(time, Instant.now(), etcd.revision(), Duration.ZERO, _ -> {})
                .revision();
    }

    private void assertUnknown(long revision, String... said) {
        String message = String.valueOf(assertThrows(CommandFailedException.class, () -> revisionAt(timeOf(revision)))
                .getMessage());
        Stream.of(said).forEach(words -> assertTrue(message.contains(words), message));
    }

    private String history(long since) throws IOException {
        return history(FakeKeys.prefix("/a/"), since);
    }

    private String history(KeySelection selection, long since) throws IOException {
        StringJoiner told = new StringJoiner(" ");
        KeyHistory.Listener listener = new KeyHistory.Listener() {
            @Override
            public void changed(KeyHistoryEntry entry) {
                assertFalse(entry.toString().contains("secret"));
                told.add(entry.revision() + (entry.at().equals(Optional.of(timeOf(entry.revision()))) ? "" : "?"));
            }

            @Override
            public void note(String text) {
                told.add("(" + text.replace("file://" + store, "").replaceAll("/\\S+", "FILE") + ")");
            }
        };
        new KeyHistory(selection, false, listener)
                .list(Optional.of(backup), Optional.of(etcd), Optional.of(timeOf(since)), scratch);
        return told.toString();
    }

    @Test
    void findsTheRevisionOfEachTimeAlsoInFilesThatOverlap() throws Exception {
        save(3, 5);
        save(4, 8);
        save(9, 12);

        assertEquals(2, revisionAt(timeOf(3).minusMillis(1)));
        for (long revision = 3; revision <= 12; revision++) {
            assertEquals(revision, revisionAt(timeOf(revision)));
            assertEquals(revision, revisionAt(timeOf(revision + 1).minusMillis(1)));
        }
    }

    @Test
    void doesNotGuessInAGapInADamagedFileOrAfterTheLastOne() throws Exception {
        save(3, 3);
        saveGap(4, 5);
        save(8, 8);
        saveDamaged(9, 10);

        assertUnknown(4, "revisions 4 to 5 were not recorded, because the bucket was down", "--revision 3");
        assertUnknown(7, "--revision 3", "--revision 8");
        assertUnknown(9, "is damaged", "--revision 8");
        assertUnknown(11, "is damaged", "--revision 8");
        save(10, 10);
        assertUnknown(11, "no later change is recorded", "--revision 10");
    }

    @Test
    void doesNotGuessInAFileThatIsMissing() throws Exception {
        save(3, 3);
        save(8, 12);
        assertUnknown(5, "the changes of that time are not in", "--revision 3", "--revision 8");
    }

    @Test
    void refusesEveryTimeIfEtcdIsBehindTheBackup() throws Exception {
        save(3, 12);
        saveGap(13, 20);
        assertUnknown(5, "has lost writes");
    }

    @Test
    void saysThatATimeIsBeforeARestore() throws Exception {
        describeSnapshot(new ClusterId(0xc1), 1);
        assertUnknown(1, "undo cannot go back behind a restore. Cluster c2 has replaced cluster c1", """
                etcd-aws snapshot export latest /var/tmp/etcd.db --at 2026-01-01T00:01:00Z
                Or take the whole cluster back. That loses all later writes, to all keys:
                  etcd-aws snapshot restore latest --at 2026-01-01T00:01:00Z --replace\
                """);

        save(3, 12);
        String message = String.valueOf(assertThrows(CommandFailedException.class, () -> revisionAt(timeOf(1)))
                .getMessage());
        assertTrue(message.startsWith("undo cannot go back behind a restore"), message);
    }

    @Test
    void readsNoKeysFromASuspectSnapshot() throws IOException {
        describeSnapshot(CLUSTER, 5);
        Files.writeString(store.resolve("etcd/" + CLUSTER + "/suspect-2026-01-01T000500Z.txt"), "");
        etcd.compacted = 12;
        List<String> progress = new ArrayList<>();
        KeysAtRevision.Reader reader =
                new KeysAtRevision.Reader(etcd, Optional.of(backup), FakeKeys.prefix("/a/"), scratch, progress::add);

        assertThrows(CommandFailedException.class, () -> reader.read(5));

        assertEquals(
                List.of(
                        "etcd has compacted revision 5; reading snapshot c2/2026-01-01T000200Z (taken at 2026-01-01T00:02:00Z)"),
                progress);
    }

    @Test
    void theHistoryListsWhatAnotherRecorderHasSavedOfAGap() throws IOException {
        save(3, 4);
        saveGap(5, 9);
        save(10, 10);
        save(7, 12);

        assertTrue(history(3).endsWith("the bucket was down) 7 8 9 10 11 12"), history(3));
    }

    @Test
    void theHistoryTakesFromTheStoreWhatWasSavedAndCompactedWhileItRan() throws IOException {
        save(3, 8);
        etcd.beforeWatch = () -> {
            etcd.beforeWatch = () -> {};
            save(9, 11);
            etcd.compacted = 10;
        };

        String history = history(8);
        assertTrue(history.endsWith(") 8 9 10 11 12?") && !history.contains("missing"), history);
    }

    @Test
    void theHistoryNamesSuspectRevisions() throws IOException {
        save(3, 12);
        backup.changes().markSuspect(new ChangeFileName(11, 12, timeOf(12), 0, false));

        assertTrue(history(10).matches(".*revisions 11 to 12 are suspect.* 10 11 12"), history(10));
    }

    @Test
    void theHistoryDoesNotHideADeletionAtWhichEtcdHasCompacted() throws IOException {
        save(3, 12);
        etcd.delete("/a/2");
        etcd.compacted = etcd.revision();
        etcd.put("/a/later", "secret");

        assertEquals(
                "(changes since 2026-01-01T00:12:00Z; --since goes further back) 12"
                        + " (changes are missing here: etcd has compacted its history up to revision 13) 14?",
                history(12));
    }

    @Test
    void theHistoryNamesWhatIsMissingAndEndsWithWhatOnlyEtcdHas() throws IOException {
        save(3, 4);
        saveGap(5, 6);
        save(7, 7);
        saveDamaged(8, 8);
        save(10, 10);

        assertEquals(
                "(the recorded changes begin after revision 2) 3 4"
                        + " (changes are missing here: revisions 5 to 6 were not recorded, because the bucket was down) 7"
                        + " (changes are missing here: FILE is damaged: it is empty or cut off)"
                        + " (changes are missing here: the file with revisions 9 to 9 is missing in FILE) 10 11? 12?",
                history(3));
        assertEquals(
                "(changes after revision 10, the last that is proven to be before 2026-01-01T00:11:00Z; --since goes further back) 11? 12?",
                history(11));
    }

    @ParameterizedTest
    @CsvSource({"/a/, true", "/gone/, true", "/a/2, false", "/b/, false", "/both, false"})
    void suggestsAPrefixIfOnlyLongerKeysExistOrHaveChanged(String key, boolean suggested) throws IOException {
        etcd.put("/other", "");
        etcd.compacted = etcd.revision();
        Stream.of("/gone/a", "/both", "/both/a").forEach(it -> etcd.put(it, ""));
        etcd.delete("/gone/a");

        String told = history(new KeySelection(Optional.of(EtcdKey.parse(key)), List.of(), List.of()), 0);

        assertEquals(suggested, told.contains("use --prefix"), told);
    }

    @Test
    void findsTheMarkOfASlowFinalizerInABusyCluster() throws Exception {
        perRevision = Duration.ofMillis(10);
        NamespaceKeys shop = new NamespaceKeys("shop");
        etcd.put("/registry/namespaces/shop", "{\"metadata\":{\"uid\":\"1\"}}");
        etcd.put("/registry/configmaps/shop/db", "{\"metadata\":{\"uid\":\"2\"}}");
        long before = etcd.revision();
        etcd.put("/registry/configmaps/shop/db", "{\"metadata\":{\"uid\":\"2\",\"deletionTimestamp\":\"now\"}}");
        IntStream.range(0, 10_500).forEach(_ -> etcd.put("/other", ""));
        etcd.delete("/registry/configmaps/shop/db");
        etcd.delete("/registry/namespaces/shop");
        save(3, etcd.revision());
        KeysAtRevision.Reader sources = new KeysAtRevision.Reader(etcd, Optional.of(backup), shop, scratch, _ -> {});

        assertEquals(
                before,
                NamespaceDifference.find(shop, Optional.empty(), sources).past().revision());
    }

    @Test
    void findsAnOldDeletionOfANamespaceButNotAcrossAGap() throws Exception {
        NamespaceKeys shop = new NamespaceKeys("shop");
        etcd.put("/registry/namespaces/shop", "{\"metadata\":{\"uid\":\"1\"}}");
        etcd.delete("/registry/namespaces/shop");
        IntStream.rangeClosed(15, 25_000).forEach(_ -> etcd.put("/other", ""));
        save(3, 24_990);
        KeysAtRevision.Reader sources = new KeysAtRevision.Reader(etcd, Optional.of(backup), shop, scratch, _ -> {});
        assertEquals(
                13,
                NamespaceDifference.find(shop, Optional.empty(), sources).past().revision());

        saveGap(24_991, 24_995);
        save(24_996, 25_000);
        String refusal = String.valueOf(assertThrows(
                        CommandFailedException.class, () -> NamespaceDifference.find(shop, Optional.empty(), sources))
                .getMessage());
        assertTrue(
                refusal.contains("there can be a later one") && refusal.endsWith("--namespace shop --revision 13"),
                refusal);
    }

    @Test
    void listsTheChangesAndSaysSoIfTheSearchForARestoreFails() throws IOException {
        save(3, 12);
        FaultyStore faulty = new FaultyStore(store);
        faulty.list = _ -> {
            faulty.list = _ -> {};
            throw new IOException("denied");
        };
        backup = new CurrentClusterBackup(new BackupReader(SnapshotRepository.of(faulty, "etcd")), CLUSTER);

        String told = history(11);

        assertTrue(told.startsWith("(cannot tell whether a restore has ended an earlier history: denied)"), told);
        assertTrue(told.endsWith(" 11 12"), told);
    }
}
