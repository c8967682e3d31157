package io.etcdaws.maintenance.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three voters, of which the first leads. All numbers are megabytes. */
class DefragmentationRulesTest {
    private static final String SMALL = "database 110/100 version 3.6.7";
    private static final String LARGE = "database 300/100 version 3.6.7";

    static Scene scene(String leader, String second, String third) {
        return Scene.running("a", "a leader " + leader, "b voter " + second, "c voter " + third);
    }

    private static String next(Scene scene, long quota) {
        MaintenanceStep step = DefragmentationRules.next(scene.observation(), OptionalLong.of(quota * 1_000_000));
        return step.getClass().getSimpleName()
                + (step instanceof MaintenanceStep.Defragment one
                        ? " " + one.member().id()
                        : "");
    }

    @Test
    void takesOneFollowerAfterTheOtherAndThenTransfersTheLeadership() {
        assertEquals("Defragment 2", next(scene(LARGE, LARGE, LARGE), 2_000));
        assertEquals("Defragment 3", next(scene(LARGE, SMALL, LARGE), 2_000));
        assertEquals("TransferLeadership", next(scene(LARGE, SMALL, SMALL), 2_000));
        assertEquals("Nothing", next(scene(SMALL, SMALL, SMALL), 2_000));
    }

    @ParameterizedTest
    @CsvSource({
        "200/100, 2000, Defragment 2",
        "200/111, 2000, Nothing",
        "180/90, 2000, Nothing",
        "180/140, 200, Defragment 2",
        "180/150, 200, Nothing",
        "160/100, 200, Nothing"
    })
    void isWorthwhileIfMuchIsFreeOrSpaceIsShort(String database, long quota, String step) {
        String full = "database 160/160 version 3.6.7";

        assertEquals(step, next(scene(full, "database " + database + " version 3.6.7", full), quota));
    }

    @Test
    void noneNeedsMoreSpaceThanTheSmallestOfThem() {
        assertEquals("Defragment 3", next(scene(SMALL, SMALL, "database 300/300 version 3.6.7"), 2_000));
    }

    @Test
    void waitsUntilAllVotersAreHealthyAndUpToDate() {
        assertEquals("Wait", next(scene(LARGE, LARGE, SMALL).peer("c", "silent"), 2_000));
        assertEquals("Wait", next(scene(LARGE + " index 2000", LARGE, SMALL), 2_000));
    }

    @Test
    void waitsWhileThereIsALearner() {
        Scene scene = scene(LARGE, LARGE, SMALL).members("a", "b", "c learner");

        assertEquals("Wait", next(scene, 2_000));
    }

    @ParameterizedTest
    @CsvSource({
        "3.4.37, false",
        "3.4.38, true",
        "3.5.22, false",
        "3.5.23, true",
        "3.6.4, false",
        "3.6.5, true",
        "3.7.0, true",
        "3.3.27, false"
    })
    void neverRunsOnReleasesThatCanCorruptData(String version, boolean safe) {
        String database = "database 300/100 version " + version;

        assertEquals(safe ? "Defragment 2" : "Wait", next(scene(database, database, database), 2_000));
    }

    @Test
    void endsTheAlarmWhenAllMembersHaveSpace() {
        assertEquals("EndAlarm", next(scene(SMALL + " no-space", SMALL, SMALL), 140));
        assertEquals("Nothing", next(scene(SMALL + " no-space", SMALL, SMALL), 120));
        assertEquals("Defragment 3", next(scene(SMALL + " no-space", SMALL, LARGE), 140));
        assertEquals("EndAlarm", next(scene("database 300/100 version 3.6.4 no-space", LARGE, LARGE), 400));
    }

    @Test
    void aSmallGainIsEnoughIfItEndsTheAlarm() {
        String compacted = "database 170/150 version 3.6.7";
        assertEquals("Nothing", next(scene(compacted, compacted, compacted), 200));
        assertEquals("Defragment 2", next(scene(compacted + " no-space", compacted, compacted), 200));
    }

    @Test
    void onlyTheLeadersNodeActs() {
        assertTrue(DefragmentationRules.isTurnOf(scene(LARGE, LARGE, LARGE).observation()));
        assertFalse(DefragmentationRules.isTurnOf(scene(LARGE, LARGE, LARGE)
                .peer("a", "serving " + LARGE)
                .peer("b", "serving leader " + LARGE)
                .observation()));
    }
}
