package io.etcdaws.membership.rules.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.health.rules.Diagnoses;
import io.etcdaws.health.rules.Diagnosis;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.platform.config.Defaults;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastAgreementRulesTest {
    private static final LastAgreement KNOWN =
            LastAgreement.parse("c1 1.2 disputed=2 1 2 3").orElseThrow();

    private static Scene scene(String record) {
        return Scene.running("a", "a leader", "b voter", "c voter").agreement(record);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c1 | c1 1.2 disputed=2 1 2 3      | nothing
            c1 | c1 1.3 1 2 3                 | nothing
            c1 | c1 1.2 disputed=2 1 2 3=copy | nothing
            c1 | ''                           | c1 1.2 disputed=2 1 2 3
            c1 | junk                         | c1 1.2 disputed=2 1 2 3
            c1 | c1 0.9 1 2 3                 | c1 1.2 disputed=2 1 2 3
            c1 | c0 5.9 1 2 3                 | c1 1.2 disputed=2 1 2 3
            c2 | c2 0.1 1 2 3                 | nothing
            """)
    void aNodeWritesWhatTheTagOfItsClusterLacks(String cluster, String record, String written) {
        Observation seen = scene(record).tag(cluster).observation();

        assertEquals(
                written,
                LastAgreementRules.toWrite(KNOWN, seen).map(String::valueOf).orElse("nothing"));
    }

    @ParameterizedTest
    @CsvSource({"'', 0, false", "'', 1, true", "c1 0.1 1, 0, true"})
    void aNewRecordLeavesTheRoomOfAPause(String record, int room, boolean hasRoom) {
        Observation seen = Defaults.of(scene(record).observation())
                .with("group.record.room", room)
                .build();

        assertEquals(hasRoom, LastAgreementRules.hasRoom(seen));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c1 1.2 disputed=2 1 2 3 | no majority has decided
            c1 1.3 1 2 3=outvoted   | the data of i-0000000c differs
            c1 1.3 1 2 3            | ''
            c0 1.2 disputed=2 1 2 3 | ''
            """)
    void statusShowsTheRecordWithoutAnyComparison(String record, String shown) {
        String text = Diagnoses.textOf(HealthCheckName.SAME_DATA, Diagnosis.of(Diagnoses.input(scene(record))));

        assertTrue(shown.isEmpty() ? text.isEmpty() : text.contains(shown), text);
    }
}
