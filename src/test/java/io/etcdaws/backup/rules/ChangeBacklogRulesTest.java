package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ChangeBacklogRulesTest {
    private static final long MEGABYTE = 1024 * 1024;

    @Test
    void largeValuesMakeAReplaySlowAlsoInFewRevisions() {
        assertFalse(ChangeBacklogRules.isTooLongToReplay(300, 256 * MEGABYTE));
        assertTrue(ChangeBacklogRules.isTooLongToReplay(300, 257 * MEGABYTE));
    }

    @Test
    void theBytesAfterASnapshotThatIsNoticedLateStillCount() {
        assertEquals(900, ChangeBacklogRules.bytesAfter(1000, 100, 110, 200));
        assertEquals(0, ChangeBacklogRules.bytesAfter(1000, 100, 210, 200));
    }

    @Test
    void aGapEndsAtALaterSnapshotOrElseWhereTheMemberIs() {
        assertEquals(50, ChangeBacklogRules.endOfGap(10, 50, 90));
        assertEquals(90, ChangeBacklogRules.endOfGap(50, 50, 90));
    }
}
