package io.etcdaws.maintenance.rules;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.MemberId;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This node is B, whose database is the next one. It has 90 MB of data. */
class DefragmentationDiskSpaceTest {
    private static final String LARGE = "database 300/90 version 3.6.7";

    private static String step(String data, long megabytesFree, long reportedBy) {
        Observation seen = Scene.running("b", "a leader " + LARGE, "b voter " + LARGE, "c voter " + LARGE)
                .data(data)
                .observation();
        return DefragmentationDiskSpace.of(
                        seen, OptionalLong.of(megabytesFree * 1_000_000), Set.of(new MemberId(reportedBy)))
                .allow(DefragmentationRules.next(seen, OptionalLong.empty()), seen)
                .toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            member 2 of c1 | 108 | 3 | defragment the database of i-0000000b
            member 2 of c1 | 107 | 3 | wait, because the disk of i-0000000b has 107 MB of free space, and a defragmentation needs 108 MB
            member 2 of c1 | 108 | 2 | defragment the database of i-0000000b
            unknown        | 0   | 3 | defragment the database of i-0000000b
            unknown        | 500 | 2 | wait, because the node of i-0000000b reports
            """)
    void needsRoomForACopyAndTrustsItsOwnDiskMoreThanAReport(String data, long free, long reportedBy, String expected) {
        assertTrue(step(data, free, reportedBy).startsWith(expected), step(data, free, reportedBy));
    }

    @Test
    void theLeadershipStaysIfTheLeaderCannotBeDefragmented() {
        String small = "database 90/90 version 3.6.7";
        Observation seen = DefragmentationRulesTest.scene(LARGE, small, small).observation();
        MaintenanceStep step = new DefragmentationDiskSpace(Map.of(), Set.of(new MemberId(1)))
                .allow(DefragmentationRules.next(seen, OptionalLong.empty()), seen);
        assertInstanceOf(MaintenanceStep.Wait.class, step);
    }
}
