package io.etcdaws.membership.rules.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.StartNote;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForcedStartRulesTest {
    private static final String FORCE = "ETCD_FORCE_NEW_CLUSTER=true";
    private static final String FILE = "/etc/sysconfig/etcd-peers.forced";
    private static final String STALLED = "a voter hangs; b voter hangs";

    /** The note is the id of a cluster, "unreadable" or "none". */
    private static NextEtcdStart start(String options, String note) {
        Optional<ClusterId> cluster =
                Optional.of(note).filter(it -> it.startsWith("c")).map(ClusterId::parseHex);
        return HarmfulStartRulesTest.start(options, 0)
                .withNote(Optional.of(new StartNote(cluster, "", FILE)).filter(_ -> !note.equals("none")));
    }

    private static Scene stopped(String others, String options, String note) {
        return Scene.of("c")
                .tag("c1")
                .nodes(others.split("; "))
                .nodes("c voter not-serving")
                .data("member 3 of c1")
                .with(start(options, note));
    }

    private static boolean isRefused(Scene scene) {
        return scene.decide().reason().rule() == Rule.REFUSE_HARMFUL_SETTING;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader; b voter                           | true
            a voter unreadable; b voter unreadable      | true
            a voter no-quorum; b voter not-serving      | false
            a voter holds-data; b voter holds-data      | false
            a voter unreadable; b voter silent          | false
            a voter silent; b voter hangs               | false
            a leader cluster c2; b voter cluster c2     | false
            """)
    void aStoppedMemberNotesTheOptionOnlyBesideAClusterThatMayWork(String others, boolean noted) {
        assertEquals(noted, toNote(stopped(others, FORCE, "none").observation()).isPresent());
    }

    @ParameterizedTest
    @CsvSource({"c leader; a voter, true", "c leader, false", "c leader; a learner, false"})
    void aRunningMemberNotesTheOptionOnlyBesideAnotherVoter(String nodes, boolean noted) {
        Scene scene = Scene.running("c", nodes.split("; ")).data("member 3 of c1");

        assertEquals(
                noted, toNote(scene.with(start(FORCE, "none")).observation()).isPresent());
        assertEquals(
                !noted, ForcedStartRules.endsNote(scene.with(start(FORCE, "c1")).observation()));
    }

    @Test
    void aNoteIsWrittenOnceAndNeverWithoutTheOption() {
        String others = "a leader; b voter";

        assertEquals(Optional.empty(), toNote(stopped(others, FORCE, "c1").observation()));
        assertEquals(
                Optional.empty(), toNote(stopped(others, "complete", "none").observation()));
        assertEquals(
                Optional.of(new ClusterId(0xc1)),
                toNote(stopped(others, FORCE, "c2").observation()));
    }

    @ParameterizedTest
    @CsvSource({
        "c1, member 3 of c1, true",
        "unreadable, member 3 of c1, true",
        "c2, member 3 of c1, false",
        "none, member 3 of c1, false"
    })
    void silenceAllowsTheStartOnlyWithoutANoteAboutThisCluster(String note, String data, boolean refused) {
        assertEquals(refused, isRefused(stopped(STALLED, FORCE, note).data(data)));
        assertEquals(
                refused,
                isRefused(stopped("a voter not-serving; b voter not-serving", FORCE, note)
                        .data(data)));
    }

    @Test
    void aNoteAlsoCoversDataThatIsNotVisibleButNoFirstStart() {
        assertTrue(ForcedStartRules.guard(StartFacts.of(
                        stopped(STALLED, FORCE, "c1").data("unknown").observation()))
                .objection()
                .isPresent());
        assertEquals(
                StartVerdict.allows(),
                ForcedStartRules.guard(StartFacts.of(
                        stopped(STALLED, FORCE, "c1").data("empty").observation())));
    }

    @Test
    void theRefusalEndsWithTheCommandThatConfirmsTheLoss() {
        Problem problem = stopped(STALLED, FORCE, "c1").decide().problem();

        assertTrue(problem.toString().endsWith("\n  rm " + FILE), problem::toString);
    }

    @ParameterizedTest
    @CsvSource({"false, true", "0, true", "yes, false", "on, false"})
    void onlyAValueThatTurnsTheOptionOffEndsTheNote(String value, boolean ends) {
        assertEquals(ends, ForcedStartRules.endsNote(start("ETCD_FORCE_NEW_CLUSTER=" + value, "c1")));
    }

    @Test
    void anUnreadableConfigurationFileKeepsTheNote() {
        NextEtcdStart noted = start("complete", "c1");
        Function<Optional<Map<String, String>>, NextEtcdStart> withFile =
                values -> NextEtcdStart.of(noted.options().inFile("/etc/etcd.yaml", values), 0)
                        .with(values.isEmpty() ? NextEtcdStart.Reading.UNREAD_FILE : NextEtcdStart.Reading.WHOLE_UNIT)
                        .withNote(noted.forcedStartNote());

        assertFalse(ForcedStartRules.endsNote(withFile.apply(Optional.empty())));
        assertTrue(ForcedStartRules.endsNote(withFile.apply(Optional.of(Map.of()))));
    }

    @Test
    void withoutTheOptionEtcdStartsAndOnlyThatEndsTheNote() {
        Scene scene = stopped(STALLED, "complete", "c1");

        assertFalse(isRefused(scene));
        assertTrue(ForcedStartRules.endsNote(start("complete", "c1")));
        assertFalse(ForcedStartRules.endsNote(start(FORCE, "c1")));
        assertFalse(ForcedStartRules.endsNote(scene.observation()));
        assertTrue(ForcedStartRules.endsNote(scene.peer("c", "serving").observation()));
    }

    private static Optional<ClusterId> toNote(Observation seen) {
        return ForcedStartRules.toNote(StartFacts.of(seen));
    }

    @ParameterizedTest
    @CsvSource({
        "unit, WHOLE_UNIT, true",
        "unit, NO_UNIT, true",
        "unit, NO_ANSWER, false",
        "unit, NO_SYSTEMD, false",
        "unit, UNREAD_FILE, false",
        "no-unit, NO_ANSWER, true",
        "no-unit, NO_SYSTEMD, true",
        "'', NO_ANSWER, false",
        "'', NO_SYSTEMD, true"
    })
    void onlyAReadingOfThePlaceWhereTheOptionStoodAllowsTheStartAndEndsTheNote(
            String place, NextEtcdStart.Reading reading, boolean ends) {
        NextEtcdStart start = NextEtcdStart.UNKNOWN
                .with(reading)
                .withNote(Optional.of(new StartNote(Optional.of(new ClusterId(0xc1)), place, FILE)));
        Scene scene = stopped(STALLED, "complete", "none").with(start);

        assertEquals(ends, !isRefused(scene));
        assertEquals(ends, ForcedStartRules.endsNote(start));
        assertEquals(ends, ForcedStartRules.endsNote(scene.peer("c", "serving").observation()));
    }
}
