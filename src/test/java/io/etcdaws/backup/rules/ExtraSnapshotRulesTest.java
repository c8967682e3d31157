package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ExtraSnapshotRulesTest {
    private static final long MEGABYTE = 1024 * 1024;

    @Test
    void largeValuesMakeAReplaySlowAlsoInFewRevisions() {
        assertFalse(ExtraSnapshotRules.isTooLongToReplay(300, 256 * MEGABYTE));
        assertTrue(ExtraSnapshotRules.isTooLongToReplay(300, 257 * MEGABYTE));
    }

    @Test
    void theBytesAfterASnapshotThatIsNoticedLateStillCount() {
        assertEquals(900, ExtraSnapshotRules.bytesAfter(1000, 100, 110, 200));
        assertEquals(0, ExtraSnapshotRules.bytesAfter(1000, 100, 210, 200));
    }

    @Test
    void aGapEndsAtALaterSnapshotOrElseWhereTheMemberIs() {
        assertEquals(50, ExtraSnapshotRules.endOfGap(10, 50, 90));
        assertEquals(90, ExtraSnapshotRules.endOfGap(50, 50, 90));
    }
}
