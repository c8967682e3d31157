package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotAtTimeRulesTest {
    private static final ClusterId OLD = new ClusterId(0xc1);
    private static final ClusterId NEW = new ClusterId(0xc2);
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void aSnapshotThatOnlyEndsAfterTheTimeDoesNotShowThatItsClusterStillServed() {
        SnapshotAtTimeRules.Saved withClockStep = saved(10, 1200);

        assertEquals(Optional.empty(), clusterAt(100, withClockStep, 50));
    }

    @Test
    void aSnapshotThatBeganAfterTheTimeShowsIt() {
        assertEquals(Optional.of(OLD), clusterAt(100, saved(110, 111), 200));
    }

    @Test
    void aSnapshotFromTheFutureDoesNotHideAClusterThatHasRecordedBeforeIt() {
        assertEquals(Optional.empty(), clusterAt(100, saved(1200, 1201), 50));
    }

    @ParameterizedTest
    @CsvSource({"100, 1", "99, 100", "101, 100"})
    void aSnapshotThatWasReadAfterTheTimeCountsOnlyIfItBeganAtThatVeryTime(long time, long revision) {
        Optional<PointInTime> point =
                SnapshotAtTimeRules.momentOf(START.plusSeconds(time), List.of(saved(0, 1), saved(99, 101)), Map.of());

        assertEquals(OptionalLong.of(revision), point.orElseThrow().revision());
    }

    private static Optional<ClusterId> clusterAt(long time, SnapshotAtTimeRules.Saved second, long newClusterRecords) {
        return SnapshotAtTimeRules.momentOf(
                        START.plusSeconds(time),
                        List.of(saved(0, 1), second),
                        Map.of(NEW, START.plusSeconds(newClusterRecords)))
                .flatMap(PointInTime::cluster);
    }

    private static SnapshotAtTimeRules.Saved saved(long begins, long ends) {
        DataStateVersion version = new DataStateVersion(Optional.of(OLD), begins + 1, START.plusSeconds(begins));
        return new SnapshotAtTimeRules.Saved(version, START.plusSeconds(ends), true);
    }
}
