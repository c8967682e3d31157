package io.etcdaws.health.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code status} begins with what blocks the group, and its first command repairs only what is known to be the cause. */
class TrueCauseTest {
    private PeriodicModeState periodic = PeriodicModeState.running(Optional.empty());

    /** Each group also has a single zone, a wrong clock and no backup. */
    private List<Problem> problems(Scene scene) {
        HealthChecks.Facts facts = Diagnoses.facts()
                .with("machine.clockOff", Optional.of(Duration.ofMinutes(1)))
                .with("periodic", periodic)
                .build();
        return Diagnoses.problems(new HealthCheckInput(scene.observation(), scene.policy(), facts));
    }

    private void assertBegins(Scene scene, String cause, ShellCommand next) {
        Problem first = problems(scene).getFirst();
        assertTrue(first.text().contains(cause), first::toString);
        assertEquals(Optional.of(next), first.fix().commands().stream().findFirst(), first::toString);
    }

    private static Scene onMember(String... others) {
        return Scene.running("b", "b leader", "c voter").nodes(others).data("member 2 of c1");
    }

    private static Scene onNewNode(String... others) {
        return Scene.of("a")
                .tag("c1")
                .nodes("a not-serving", "b leader", "c voter")
                .nodes(others)
                .data("empty");
    }

    @Test
    void nobodyGuessesWhyEtcdOnAnotherNodeFails() {
        assertBegins(onMember("d not-serving"), "i-0000000d does not run etcd", EtcdAwsCommand.STATUS);
        assertBegins(onMember("d learner unnamed"), "i-0000000d does not run etcd", EtcdAwsCommand.STATUS);
        assertBegins(onMember("d voter not-serving"), "i-0000000d does not run etcd", EtcdAwsCommand.STATUS);
        assertBegins(onMember("d voter silent"), "i-0000000d does not answer", ExternalCommand.STATE_OF_ETCD);
        assertBegins(onMember("d voter no-quorum"), "i-0000000d is not connected", EtcdAwsCommand.STATUS);
        assertBegins(onMember("d forming"), "i-0000000d has no data yet", EtcdAwsCommand.STATUS);
    }

    @Test
    void aStoppedEtcdThatTheRulesLetStartIsStarted() {
        assertBegins(
                Scene.of("a")
                        .tag("c1")
                        .nodes("a voter not-serving", "b leader", "c voter")
                        .data("member 1 of c1"),
                "i-0000000a does not run etcd",
                ExternalCommand.START_ETCD.here());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            d voter not-serving                       | i-0000000d does not run etcd
            d voter hangs                             | i-0000000d does not answer
            d learner unnamed                         | i-0000000d does not run etcd
            d learner                                 | i-0000000d is a learner, and has no vote yet
            d voter silent, terminated outside 0s 1   | i-0000000d does not answer
            """)
    void aNewNodeIsNotBlamedForTheMemberThatItWaitsFor(String member, String cause) {
        for (Scene scene : List.of(onMember("a not-serving", member), onNewNode(member))) {
            List<Problem> problems = problems(scene);

            assertTrue(problems.getFirst().text().startsWith(cause), problems::toString);
            assertEquals(
                    List.of("follow the fix for i-0000000d"),
                    problems.stream()
                            .filter(it -> it.text().startsWith("i-0000000a"))
                            .map(it -> it.fix().toString())
                            .toList());
        }
    }

    @Test
    void aPauseThatKeepsADeadMemberIsTheCause() {
        String dead = "d voter silent, terminated outside 0s 1";

        for (Scene scene : List.of(onMember("a not-serving", dead), onNewNode(dead))) {
            assertBegins(scene.paused(), "stays a member because the group is paused", EtcdAwsCommand.RESUME);
        }
        assertBegins(onMember("d voter not-serving").paused(), "i-0000000d does not run", EtcdAwsCommand.STATUS);
    }

    @Test
    void aMemberWhoseInstanceRunsAnotherMemberIsTheCause() {
        String[] members = {
            "1 i-0000000a 10.0.0.1",
            "2 i-0000000b 10.0.0.2",
            "3 i-0000000c 10.0.0.3",
            "4 i-0000000d 10.0.0.4",
            "9 unnamed http://10.0.0.1:2390"
        };

        assertBegins(
                onMember("a serving as 1", "d voter").members(members),
                "does not answer, and i-0000000a runs another member",
                ExternalCommand.removeMember(new MemberId(9)));
        assertBegins(
                onMember("a not-serving", "d voter").members(members),
                "i-0000000a does not run etcd",
                EtcdAwsCommand.STATUS);
    }

    @Test
    void theDecisionOfThisNodeReplacesTheAdviceToStartEtcd() {
        Scene scene = onNewNode().data("without-log");
        Problem first = problems(scene).getFirst();

        assertEquals(scene.decide().problem().after("i-0000000a does not run etcd, because "), first);
        assertFalse(first.fix().commands().contains(ExternalCommand.START_ETCD.here()), first::toString);
    }

    @Test
    void aFailedRoundExplainsWhyANewNodeDoesNotJoin() {
        periodic = PeriodicModeState.failing(Optional.empty(), "cannot write the peers file");

        assertEquals(
                "on this node, the last round of periodic mode has failed: cannot write the peers file",
                problems(onNewNode()).getFirst().text());
    }

    @Test
    void anIsolatedNodeDoesNotClaimThatTheClusterIsDown() {
        assertBegins(
                Scene.running("a", "a voter no-quorum", "b voter silent", "c voter silent")
                        .data("member 1 of c1"),
                "no quorum that this node can see",
                EtcdAwsCommand.STATUS);
        assertBegins(
                Scene.of("a")
                        .tag("c1")
                        .nodes("a not-serving", "b silent", "c silent")
                        .data("empty"),
                "this node reaches no other node",
                EtcdAwsCommand.STATUS);
    }

    @Test
    void aLearnerIsNoProblemWhileTheVoterThatItReplacesServes() {
        List<Problem> problems =
                problems(onMember("a voter, Terminating:Wait", "d learner").desired(3));

        assertFalse(problems.toString().contains("learner"), problems::toString);
    }

    @Test
    void aMemberAtAnOldAddressComesBeforeTheLearnerThatWaitsForIt() {
        Scene scene = onMember("a serving as 1", "d learner")
                .members(
                        "1 i-0000000a 10.0.0.9",
                        "2 i-0000000b 10.0.0.2",
                        "3 i-0000000c 10.0.0.3",
                        "4 i-0000000d 10.0.0.4 learner")
                .peer("10.0.0.9", "silent");
        List<Problem> problems = problems(scene);

        assertTrue(problems.getFirst().text().startsWith("no other instance can reach i-0000000a"), problems::toString);
        assertTrue(problems.toString().contains("i-0000000d is a learner"), problems::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            b voter             | member 9 of c1 | 9 | true
            b voter not-serving | member 9 of c1 | 9 | true
            b voter             | unknown        | 9 | true
            b voter             | holds-data     | 9 | true
            b voter             | member 2 of c1 |   | true
            b voter             | member 2 of c1 | 9 | false
            b not-serving       | empty          | 9 | false
            """)
    void theFindingsOfPeriodicModeCountUnlessTheirDataWasSetAside(String own, String data, Long judged, boolean count) {
        for (Finding.Kind kind : List.of(Finding.Kind.BAD_DATA, Finding.Kind.DATA_DIFFERS)) {
            Finding bad = new Finding(kind, "the data on this node is bad", "wait");
            periodic = PeriodicModeState.running(Optional.of(List.of(bad)))
                    .withDataOf(Optional.ofNullable(judged).map(MemberId::new));
            Scene scene = Scene.running("b", own, "a leader", "c voter").data(data);

            assertEquals(count, problems(scene).contains(bad.problem()), kind::toString);
        }
    }

    @Test
    void anInstanceThatCannotRebootIsTheCause() {
        String waiting = "voter, ReplacingRootVolume:Wait";
        Scene two = Scene.running("b", "b leader", "a " + waiting).data("member 2 of c1");

        assertTrue(problems(two).getFirst().text().startsWith("i-0000000a waits for a new root volume"));
        assertFalse(problems(onMember("a " + waiting)).toString().contains("root volume"));
    }
}
