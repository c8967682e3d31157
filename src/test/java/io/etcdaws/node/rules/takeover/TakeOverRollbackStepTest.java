package io.etcdaws.node.rules.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeOverRollbackStepTest {
    @ParameterizedTest
    @CsvSource({
        "OLD_WAY, true, false, START_OLD_UNIT",
        "NEW_WAY, true, false, KEEP_SERVING",
        "NOT, false, false, KEEP_NEW_SETTINGS",
        "NOT, false, true, KEEP_NEW_SETTINGS",
        "NOT, true, false, STOP_NEW_UNIT",
        "NOT, true, true, START_OLD_UNIT"
    })
    void theOldUnitStartsOnlyWithItsDataAndAfterTheNewOneHasStopped(
            TakeOverRollbackStep.Serves serves, boolean hasItsData, boolean stopped, TakeOverRollbackStep next) {
        assertEquals(next, TakeOverRollbackStep.next(serves, hasItsData, stopped));
    }
}
