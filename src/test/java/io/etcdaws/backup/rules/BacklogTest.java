package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BacklogTest {
    private static final long MEGABYTE = 1024 * 1024;

    @Test
    void largeValuesMakeAReplaySlowAlsoInFewRevisions() {
        assertFalse(Backlog.isTooLongToReplay(300, 256 * MEGABYTE));
        assertTrue(Backlog.isTooLongToReplay(300, 257 * MEGABYTE));
    }

    @Test
    void theBytesAfterASnapshotThatIsNoticedLateStillCount() {
        assertEquals(900, Backlog.bytesAfter(1000, 100, 110, 200));
        assertEquals(0, Backlog.bytesAfter(1000, 100, 210, 200));
    }

    @Test
    void aGapEndsAtALaterSnapshotOrElseWhereTheMemberIs() {
        assertEquals(50, Backlog.endOfGap(10, 50, 90));
        assertEquals(90, Backlog.endOfGap(50, 50, 90));
    }
}
