package io.etcdaws.maintenance.rules;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.Observation;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DefragmentationScheduleTest {
    private static final String FULL = "database 200/200 version 3.6.7";
    private static final OptionalLong QUOTA = OptionalLong.of(200_000_000);

    private final Observation healthy =
            DefragmentationRulesTest.scene(FULL, FULL, FULL).observation();
    private final Observation noSpace =
            DefragmentationRulesTest.scene(FULL + " no-space", FULL, FULL).observation();
    private final DefragmentationSchedule due = DefragmentationSchedule.every(Duration.ofMinutes(5));
    private final DefragmentationSchedule checked = due.started(healthy).taken(new MaintenanceStep.Nothing(), healthy);

    @Test
    void looksOncePerIntervalAndAtOnceAfterAStepOrUnderTheAlarm() {
        assertTrue(due.wantsStep(healthy));
        assertFalse(checked.wantsStep(healthy));
        assertTrue(checked.taken(new MaintenanceStep.EndAlarm(), healthy).wantsStep(healthy));
        assertTrue(checked.wantsStep(noSpace));
    }

    @Test
    void underTheAlarmOneMemberTriesOncePerIntervalAlthoughNothingSeemsFree() {
        assertInstanceOf(
                MaintenanceStep.Defragment.class, due.plan(noSpace, QUOTA).apply(noSpace));
        assertInstanceOf(
                MaintenanceStep.Nothing.class, checked.plan(noSpace, QUOTA).apply(noSpace));
        assertInstanceOf(MaintenanceStep.Nothing.class, due.plan(healthy, QUOTA).apply(healthy));
    }

    @Test
    void aNodeThatBecomesTheLeadersLooksAtOnce() {
        Observation follower = DefragmentationRulesTest.scene(FULL, FULL, FULL)
                .peers("a serving, b leader")
                .observation();

        assertFalse(due.wantsStep(follower));
        assertTrue(checked.observed(follower).wantsStep(healthy));
    }
}
