package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackupHistoriesTest {
    private static final ClusterId FIRST = new ClusterId(0xc1);
    private static final ClusterId SECOND = BackupHistories.successorOf(FIRST);
    private static final ClusterId THIRD = BackupHistories.successorOf(SECOND);
    private static final ClusterId OTHER = new ClusterId(0xc2);

    private final BackupHistories histories = BackupHistories.of(Stream.of(
            new SnapshotId(FIRST, Samples.T0.plusSeconds(1)),
            new SnapshotId(FIRST, Samples.T0),
            new SnapshotId(SECOND, Samples.T0.plusSeconds(60))));

    @Test
    void theIdOfTheNextHistoryIsPartOfTheStoredFormat() {
        assertEquals("95c91626bcb4e0ee", SECOND.toString());
    }

    @Test
    void followsSeveralRollbacksOfOneClusterAndLeavesOthersAlone() {
        assertEquals(THIRD, histories.presentOf(FIRST));
        assertEquals(FIRST, histories.clusterOf(THIRD));
        assertEquals(OTHER, histories.presentOf(OTHER));
    }

    @Test
    void aTimeBelongsToTheHistoryThatTheFirstMarkHasBegun() {
        assertEquals(FIRST, histories.at(THIRD, Samples.T0.minusMillis(1)));
        assertEquals(SECOND, histories.at(FIRST, Samples.T0));
        assertEquals(THIRD, histories.at(FIRST, Samples.T0.plusSeconds(60)));
    }

    @Test
    void theTagOrdersTheHistoriesOfAReplacedClusterToo() {
        assertEquals(
                "c2 replaces " + THIRD + " " + SECOND + " c1 c0",
                histories.inTag(ClusterTag.parse("c2 replaces c1 c0")).toString());
        assertTrue(histories.inTag(ClusterTag.of(FIRST)).names(THIRD));
    }

    @Test
    void onlyAMajorityShowsThatAClusterIsBehind() {
        assertTrue(BackupHistories.isBehind(100, List.of(99L), 1));
        assertTrue(BackupHistories.isBehind(100, List.of(4L, 4L), 3));
        assertFalse(BackupHistories.isBehind(100, List.of(100L), 1));
        assertFalse(BackupHistories.isBehind(100, List.of(4L, 100L, 100L), 3));
        assertFalse(BackupHistories.isBehind(100, List.of(4L), 3));
    }
}
