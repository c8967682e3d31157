package io.etcdaws.membership.rules.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.health.rules.Diagnoses;
import io.etcdaws.health.rules.Diagnosis;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.comparison.MemberDataComparison.Reading;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.platform.config.Defaults;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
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

    @Test
    void aLearnerThatHasAgreedIsAWitnessOnceItVotesAndNoNodeDropsItBefore() {
        Scene scene = Scene.running("a", "a leader", "b voter", "c learner").agreement("c1 0.1 1 2");
        Witnesses witnesses = Witnesses.in(scene.observation(), scene.view());
        for (Member member : scene.view().members()) {
            witnesses = witnesses.told(member, member.learner() ? "db" : "");
        }
        List<Reading> all = scene.view().members().stream()
                .map(it -> Reading.ofHash(it, new EtcdVersion(3, 7), 9, 0, 1))
                .toList();

        LastAgreement agreed = new MemberDataComparison(scene.view().voters(), all, Map.of(), witnesses).agreement();

        assertEquals("c1 0.2 1 2 3+db", agreed.toString());
        Witnesses ofVoter = new Witnesses(agreed, witnesses.received(), witnesses.learners());
        assertEquals(
                agreed,
                new MemberDataComparison(scene.view().voters(), all.subList(0, 2), Map.of(), ofVoter).agreement());
        assertEquals(
                "a",
                Comparisons.letters(
                        Comparisons.of("a=2 b=1 c=1+", Optional.of(agreed)).differing()));
    }

    @Test
    void aLearnerThatWaitsInADisputeIsNoCauseOfItsOwn() {
        Scene scene = Scene.running("a", "a leader", "b voter", "c learner").agreement("c1 1.1 disputed=2 1 2");

        String text = Diagnosis.of(Diagnoses.input(scene)).toString();

        assertTrue(text.contains("follow the fix for the check 'same data'"), text);
    }

    @ParameterizedTest
    @CsvSource({"'', false", "c0 0.1 1, false", "c1 0.1 1, true"})
    void aCopyThatCannotBeReadStaysWhileTheTagHasNoRecord(String record, boolean isReplaced) {
        Observation seen = scene(record).observation();
        assertEquals(
                isReplaced, LastAgreementRules.replacesNote(KNOWN, new ReadResult.Unreadable<>("I/O error"), seen));
        assertTrue(LastAgreementRules.replacesNote(KNOWN, new ReadResult.Absent<>(), seen));
        assertFalse(LastAgreementRules.replacesNote(KNOWN, new ReadResult.Known<>(KNOWN), seen));
    }
}
