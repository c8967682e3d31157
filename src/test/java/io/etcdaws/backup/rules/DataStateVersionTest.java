package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DataStateVersionTest {
    private static final ClusterId OLD = new ClusterId(0xc1);
    private static final ClusterId PRESENT = new ClusterId(0xc2);
    private static final Optional<ClusterTag> TAG = Optional.of(ClusterTag.parse("c2 replaces c1"));
    private static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");

    private static DataStateVersion version(ClusterId cluster, long revision, int minute) {
        return new DataStateVersion(Optional.of(cluster), revision, NOON.plus(Duration.ofMinutes(minute)));
    }

    @Test
    void ofOneClusterTheHigherRevisionIsNewer() {
        assertTrue(version(OLD, 9, 0).isNewerThan(version(OLD, 8, 5), Optional.empty()));
        assertFalse(version(OLD, 8, 5).isNewerThan(version(OLD, 8, 0), Optional.empty()));
    }

    @Test
    void aRestoredClusterIsNewerThanTheOneItReplaced() {
        assertTrue(version(PRESENT, 3, 0).isNewerThan(version(OLD, 99, 10), TAG));
        assertFalse(version(OLD, 99, 10).isNewerThan(version(PRESENT, 3, 0), TAG));
    }

    @Test
    void anUnreadableSnapshotMayBeNewerByItsClusterOrElseByItsTime() {
        assertTrue(version(OLD, 9, 0).mayBeOlderThan(new SnapshotId(OLD, NOON), TAG));
        assertFalse(version(OLD, 9, 1).mayBeOlderThan(new SnapshotId(OLD, NOON), TAG));
        assertTrue(version(OLD, 9, 1).mayBeOlderThan(new SnapshotId(PRESENT, NOON), TAG));
        assertFalse(version(PRESENT, 9, -1).mayBeOlderThan(new SnapshotId(OLD, NOON), TAG));
    }

    @Test
    void withoutATagTheLaterOneIsNewer() {
        assertTrue(version(OLD, 1, 10).isNewerThan(version(PRESENT, 99, 0), Optional.empty()));
    }

    @Test
    void snapshotsOfThePresentClusterComeFirst() {
        List<DataStateVersion> versions = List.of(version(PRESENT, 1, 0), version(OLD, 9, 5));
        assertEquals(Optional.of(PRESENT), DataStateVersion.newestCluster(versions, TAG));
        assertEquals(Optional.of(OLD), DataStateVersion.newestCluster(versions, Optional.empty()));
    }
}
