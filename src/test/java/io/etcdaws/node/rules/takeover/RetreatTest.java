package io.etcdaws.node.rules.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetreatTest {
    @ParameterizedTest
    @CsvSource({
        "true, true, false, KEEP_SERVING",
        "false, false, false, KEEP_NEW_SETTINGS",
        "false, false, true, KEEP_NEW_SETTINGS",
        "false, true, false, STOP_NEW_UNIT",
        "false, true, true, START_OLD_UNIT"
    })
    void theOldUnitStartsOnlyWithItsDataAndAfterTheNewOneHasStopped(
            boolean serves, boolean hasItsData, boolean stopped, Retreat next) {
        assertEquals(next, Retreat.next(serves, hasItsData, stopped));
    }
}
