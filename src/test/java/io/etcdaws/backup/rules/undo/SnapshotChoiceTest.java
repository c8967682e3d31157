package io.etcdaws.backup.rules.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotChoiceTest {
    @Test
    void triesTheLastSnapshotBeforeTheRevisionThenTheNextThenAnOlderOne() {
        List<Long> snapshots = List.of(50L, 40L, 30L, 20L, 10L);

        assertEquals(List.of(30L, 40L, 20L), SnapshotChoice.forRevision(30, snapshots, Long::longValue));
        assertEquals(List.of(10L), SnapshotChoice.forRevision(9, snapshots, Long::longValue));
        assertEquals(List.of(50L, 40L), SnapshotChoice.forRevision(51, snapshots, Long::longValue));
    }
}
