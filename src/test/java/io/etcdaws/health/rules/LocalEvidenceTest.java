package io.etcdaws.health.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.LocalEtcdEvidence;
import io.etcdaws.model.etcd.LocalEtcdEvidence.End;
import io.etcdaws.model.etcd.LocalEtcdEvidence.Listeners;
import io.etcdaws.model.etcd.LocalEtcdEvidence.Unit;
import io.etcdaws.platform.config.Defaults;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code status} shows what the machine knows about its etcd, and advises only what follows from that. */
class LocalEvidenceTest {
    private Defaults<LocalEtcdEvidence> evidence = Defaults.of(LocalEtcdEvidence.NONE)
            .with("databaseBytes", OptionalLong.of(900_000_000))
            .with("memoryBytes", OptionalLong.of(1_000_000_000));
    private Optional<TrialStartResult> trial = Optional.empty();

    private List<Problem> problems(Scene scene) {
        Observation seen = scene.observation()
                .with(evidence.build())
                .with(Defaults.of(StoppedEtcdExamination.NONE)
                        .with("trial", trial)
                        .build());
        return Diagnoses.problems(
                new HealthCheckInput(seen, scene.policy(), Diagnoses.facts().build()));
    }

    private static Scene member(String own) {
        return Scene.of("a").tag("c1").nodes(own, "b leader", "c voter").data("member 1 of c1");
    }

    private static Scene stopped() {
        return member("a voter not-serving");
    }

    private void unit(String state, String subState, OptionalLong limit) {
        evidence = evidence.with("unit", Optional.of(new Unit(state, subState, limit)));
    }

    private void ended(End.Kind kind, String status, int times) {
        unit("activating", "auto-restart", OptionalLong.empty());
        evidence = evidence.with("lastEnd", Optional.of(new End(kind, status, times)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KILLED        | 2 | etcd on this node was killed, probably for lack of memory
            OUT_OF_MEMORY | 1 | the kernel has killed etcd on this node for lack of memory
            """)
    void aKilledEtcdIsTheCauseWithBothFigures(End.Kind kind, int times, String finding) {
        ended(kind, "9/KILL", times);

        for (Scene scene : List.of(
                stopped(), Scene.of("a").tag("c1").nodes("a not-serving").data("member 1 of c1"))) {
            List<Problem> problems = problems(scene);

            assertTrue(
                    problems.getFirst()
                            .text()
                            .startsWith(finding + ". Its database has 900 MB. This machine has 1000 MB of memory"),
                    problems::toString);
            assertFalse(problems.toString().contains("start etcd"), problems::toString);
        }
    }

    @Test
    void aLimitOfTheUnitIsRaisedAndAUnitThatHasGivenUpIsStarted() {
        ended(End.Kind.OUT_OF_MEMORY, "9/KILL", 5);
        unit("failed", "failed", OptionalLong.of(200_000_000));
        Problem first = problems(stopped()).getFirst();

        assertTrue(first.toString().matches("(?s).*unit may use 200 MB.*raise the memory limit.*"), first::toString);
        assertEquals(List.of(ExternalCommand.START_ETCD.here()), first.fix().commands());
    }

    @Test
    void aKilledScratchEtcdIsNoSignOfBadData() {
        trial = Optional.of(TrialStartResult.KILLED);
        List<Problem> problems = problems(stopped());

        assertTrue(problems.getFirst().text().contains("lack of memory. Its database has 900 MB"), problems::toString);
        assertFalse(problems.toString().contains("bad data"), problems::toString);
    }

    @Test
    void oneKillAndAnEtcdThatAnswersAgainProveNoLackOfMemory() {
        ended(End.Kind.KILLED, "9/KILL", 1);
        assertFalse(problems(stopped()).toString().contains("memory"));

        ended(End.Kind.KILLED, "9/KILL", 3);
        String running = problems(member("a voter no-quorum")).toString();
        assertTrue(running.contains("by signal 9/KILL, 3 times in a row") && !running.contains("memory"), running);
    }

    @Test
    void onlyAnEtcdThatSystemdDoesNotRestartIsToBeStarted() {
        evidence = evidence.with("exitError", Optional.of("of an earlier start"));
        ended(End.Kind.EXIT_CODE, "1/FAILURE", 1);
        assertTrue(problems(stopped()).getFirst().text().endsWith("fatal error was \"of an earlier start\""));
        ended(End.Kind.EXIT_CODE, "203/EXEC", 4);
        Problem failing = problems(stopped()).getFirst();
        ended(End.Kind.CLEAN, "", 1);
        unit("inactive", "dead", OptionalLong.empty());
        Problem stopped = problems(stopped()).getFirst();

        assertEquals(
                "i-0000000a does not run etcd. The unit etcd is activating (auto-restart). etcd last ended with exit code 203/EXEC, 4 times in a row",
                failing.text());
        assertFalse(failing.fix().commands().contains(ExternalCommand.START_ETCD.here()));
        assertEquals(
                "i-0000000a does not run etcd. The unit etcd is inactive (dead). etcd last ended without a failure",
                stopped.text());
        assertTrue(stopped.fix().commands().contains(ExternalCommand.START_ETCD.here()));
    }

    @Test
    void aRuleThatHoldsEtcdBackIsStillNamed() {
        ended(End.Kind.KILLED, "9/KILL", 2);
        Scene scene = stopped().data("without-log");

        assertTrue(problems(scene).toString().contains(scene.decide().reason().why()));
    }

    @Test
    void aNodeThatJoinsQuotesItsLogAndFormsNoCluster() {
        evidence = evidence.with("repeatedError", Optional.of("no space left"));

        assertEquals(
                "i-0000000a is joining the cluster, and has not received its data yet. etcd's log repeats \"no space left\"",
                problems(member("a learner forming cluster c1")).getFirst().text());
        assertFalse(problems(member("a forming cluster c2")).toString().contains("is joining"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a voter not-serving | 10.9.0.1 | true
            a voter not-serving | 10.0.0.1 | false
            a voter not-serving | 0.0.0.0  | false
            a voter not-serving | ::       | false
            a voter no-quorum   | 10.9.0.1 | false
            """)
    void anEtcdThatListensElsewhereIsNotToBeStarted(String own, String address, boolean isWrong) {
        List<Listeners.Socket> open = Stream.of(2379, 2380)
                .map(port -> new Listeners.Socket(HostAddress.parse(address), port))
                .toList();
        EtcdEndpoint required =
                new EtcdEndpoint(HostAddress.parse("10.0.0.1"), "http://10.0.0.1:2379", "http://10.0.0.1:2380");
        evidence = evidence.with("listeners", Optional.of(new Listeners(open, required)));
        List<Problem> problems = problems(member(own));

        assertEquals(
                isWrong,
                problems.getFirst()
                        .text()
                        .equals("etcd runs on this node, but listens only at 10.9.0.1:2379, 10.9.0.1:2380."
                                + " It must listen at http://10.0.0.1:2379 and http://10.0.0.1:2380"),
                problems::toString);
        assertFalse(isWrong && problems.toString().contains("does not run etcd"), problems::toString);
    }
}
