package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;

import io.etcdaws.model.aws.TerminationNotice.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An instance on standby is a member while its etcd runs, and fills no capacity. */
class StandbyTest {
    @ParameterizedTest
    @ValueSource(strings = {"Standby", "EnteringStandby"})
    void aRetiringVoterWaitsForItsSuccessor(String state) {
        Scene scene = Scene.running("c", "a leader", "b voter, " + state, "c voter, Terminating:Wait")
                .notice(Kind.TERMINATING)
                .desired(2);

        assertDecides("leave-cluster", "hold terminating", "its replacement to become a voter", scene);
        assertDecides("leave-cluster", "remove c", "enough voters", scene.nodes("d voter"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            not-serving, Standby              | 61s 3 | remove c
            not-serving, EnteringStandby      | 61s 3 | remove c
            not-serving, Terminating:Retained | 61s 3 | remove c
            not-serving, Standby              | 59s 3 | wait for time
            not-serving, Standby              | 61s 1 | wait for time
            silent, Standby                   | 61s 3 | wait for others
            not-serving, InService            | 61s 3 | wait for others
            serving, Standby                  | 61s 3 | converged
            """)
    void itsMemberIsRemovedOnlyIfEtcdStaysStopped(String third, String lasting, String decided) {
        Scene scene = Scene.running("a", "a leader", "b voter", "c voter " + third);

        assertDecides(decided, scene.sighting("c", "c running in-group " + lasting));
    }

    @Test
    void aPauseKeepsItsStoppedMember() {
        assertDecides(
                "wait until safe",
                Scene.running("a", "a leader", "b voter", "c voter not-serving, Standby")
                        .paused());
    }

    @Test
    void nobodyWaitsForItToJoin() {
        assertDecides(
                "converged",
                Scene.running("a", "a leader", "b voter", "c not-serving, Standby")
                        .desired(2));
    }

    @Test
    void itJoinsOnlyWhenEtcdIsStarted() {
        Scene scene = Scene.running("c", "a leader", "b voter", "c not-serving, Standby");

        assertDecides("join-cluster", "wait for others", "a start of etcd", scene);
        assertDecides(
                "add http://10.0.0.3:2380 as a voter",
                Scene.of("c").nodes("a leader", "b voter", "c not-serving, Standby"));
    }

    @Test
    void itDoesNotCompleteANewGroup() {
        Scene scene = Scene.of("a").nodes("a not-serving", "b not-serving", "c not-serving, Standby");

        assertDecides("form-new-cluster", "wait for others", "2 of 3 instances", scene.desired(3));
    }
}
