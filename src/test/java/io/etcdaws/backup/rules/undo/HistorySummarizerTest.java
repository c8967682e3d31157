package io.etcdaws.backup.rules.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistorySummarizerTest {
    private final List<String> lines = new ArrayList<>();
    private final HistorySummarizer summarizer =
            new HistorySummarizer(entry -> lines.add(entry.revision() + " " + entry.describe()));

    private void delete(long revision, int second, String key) {
        summarizer.add(
                KeyHistoryEntry.ofDeletion(revision, Optional.of(Instant.ofEpochSecond(second)), EtcdKey.parse(key)));
    }

    private void write(long revision, String key) {
        summarizer.add(KeyHistoryEntry.ofWrite(
                revision,
                Optional.of(Instant.EPOCH),
                EtcdKey.parse(key),
                new KeyHistoryEntry.Value(true, 3, false, Optional.empty())));
    }

    private void assertLines(String... expected) {
        summarizer.flush();
        assertEquals(List.of(expected), lines);
    }

    @Test
    void aMassDeletionIsOneLine() {
        write(2, "/a/1");
        IntStream.range(0, 1000).forEach(key -> delete(3, 0, "/a/" + key));
        write(4, "/a/1");

        assertLines("2 created /a/1 (3 bytes)", "3 deleted 1000 keys with the prefix /a/", "4 created /a/1 (3 bytes)");
    }

    @Test
    void deletionsInARowAreOneLineButNotWithOneBeforeAPause() {
        delete(2, 0, "/a/old");
        IntStream.range(0, 10).forEach(key -> delete(10 + 2L * key, 60 + key, "/a/" + key));

        assertLines("2 deleted /a/old", "10 deleted 10 keys with the prefix /a/, until revision 28");
    }

    @Test
    void withoutTimesOnlyConsecutiveRevisionsAreOneLine() {
        IntStream.of(2, 4, 5, 6, 7, 8, 9)
                .forEach(it ->
                        summarizer.add(KeyHistoryEntry.ofDeletion(it, Optional.empty(), EtcdKey.parse("k" + it))));

        assertLines("2 deleted k2", "4 deleted 6 keys with the prefix k, until revision 9");
    }

    @Test
    void aFewChangesAreListedAndALargeTransactionIsCounted() {
        delete(2, 0, "a");
        delete(3, 0, "b");
        delete(4, 0, "c");
        IntStream.range(0, 5).forEach(key -> write(4, "d" + key));

        assertLines("2 deleted a", "3 deleted b", "4 wrote 5 and deleted 1 keys");
    }
}
