package io.etcdaws.backup.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UndoWriterTest {
    private final FakeKeys etcd = new FakeKeys();
    private final UndoWriter undo = new UndoWriter(etcd, _ -> {});
    private final UndoScratchSpace scratch;

    UndoWriterTest(@TempDir Path directory) throws IOException {
        scratch = new UndoScratchSpace(directory);
    }

    @AfterEach
    void close() throws IOException {
        scratch.close();
        assertFalse(Files.exists(scratch.directory()));
    }

    private KeyDifference since(long revision, boolean deletesNew) throws IOException, CommandFailedException {
        return KeyDifference.find(
                new KeyDifference.Request(FakeKeys.prefix("/a/"), revision, deletesNew, false),
                etcd,
                Optional.empty(),
                scratch,
                _ -> {});
    }

    private void changeAtRandom(Random random, String prefix) {
        for (int step = 0; step < 600; step++) {
            String key = prefix + random.nextInt(400);
            if (random.nextInt(3) == 0) {
                etcd.delete(key);
            } else {
                etcd.put(key, "v".repeat(random.nextInt(3)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {128, 7})
    void putsTheKeysBackWithinTheLimitsOfEtcdAndThatCanBeUndone(int mostOperations) throws Exception {
        etcd.mostOperations = mostOperations;
        Random random = new Random(mostOperations);
        changeAtRandom(random, "/a/");
        Map<String, String> expected = new HashMap<>(etcd.values());
        long good = etcd.revision();
        changeAtRandom(random, "/a/");
        etcd.put("/b/other", "stays");
        expected.put("/b/other", "stays");
        Map<String, String> bad = etcd.values();

        undo.apply(since(good, true));
        assertEquals(expected, etcd.values());

        new UndoWriter(etcd, _ -> {}).apply(since(undo.revisionBefore().orElseThrow(), true));
        assertEquals(bad, etcd.values());
    }

    @Test
    void continuesAfterAnInterruption() throws Exception {
        IntStream.range(0, 300).forEach(key -> etcd.put("/a/" + key, "v" + key));
        Map<String, String> expected = etcd.values();
        expected.keySet().forEach(etcd::delete);
        etcd.transactionsUntilFailure = 1;

        assertThrows(EtcdException.class, () -> undo.apply(since(301, false)));
        KeyDifference rest = since(301, false);
        new UndoWriter(etcd, _ -> {}).apply(rest);

        assertEquals(List.of(120L, 120L, 180L), List.of(undo.written(), rest.sameCount(), rest.writeCount()));
        assertEquals(expected, etcd.values());
    }

    @Test
    void namesAKeyThatEtcdRefusesForItsSize() throws Exception {
        etcd.put("/a/large", "v");
        etcd.delete("/a/large");
        etcd.mostOperations = 0;

        undo.apply(since(2, false));

        assertEquals(List.of(EtcdKey.parse("/a/large")), undo.tooLarge().first());
    }

    @Test
    void saysThatACompactedRevisionRequiresABackup() {
        etcd.compacted = 5;

        assertEquals(
                "etcd has compacted revision 4, and there is no backup to read it from: "
                        + CurrentClusterBackup.NO_LOCATION,
                assertThrows(CommandFailedException.class, () -> since(4, false))
                        .getMessage());
    }

    @Test
    void sortsMoreKeysThanItKeepsInMemoryAndTheLastChangeOfEachCounts() throws IOException {
        Random random = new Random(3);
        LastKeyStateCollector past = new LastKeyStateCollector(FakeKeys.prefix("/a/"), scratch);
        TreeMap<String, String> expected = new TreeMap<>();
        for (int revision = 2; revision < 20_000; revision++) {
            String key = "/a/" + random.nextInt(10_000) + "x".repeat(1000);
            boolean deletes = random.nextInt(4) == 0;
            expected.put(key, deletes ? "deleted" : "v" + revision);
            past.add(new KeyChange(
                    revision,
                    ByteString.fromString(key),
                    ByteString.fromString(deletes ? "" : "v" + revision),
                    deletes ? 0 : 1,
                    0));
        }

        for (Map.Entry<String, String> entry : expected.entrySet()) {
            KeyAtRevision next = past.takeUpTo(Optional.empty()).orElseThrow();
            assertEquals(
                    entry,
                    Map.entry(
                            next.key().bytes(),
                            next.exists() ? past.valueOf(next).utf8String() : "deleted"));
        }
        assertEquals(Optional.empty(), past.takeUpTo(Optional.empty()));
    }
}
