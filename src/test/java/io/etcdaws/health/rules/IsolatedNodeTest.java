package io.etcdaws.health.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.check.Finding;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that reaches too few others cannot know who is at fault. */
class IsolatedNodeTest {
    private static final List<ShellCommand> HARMFUL =
            List.of(ExternalCommand.RESTART_ETCD.here(), EtcdAwsCommand.RESTORE_LATEST);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a voter no-quorum; b voter hangs; c voter hangs",
                "a voter no-quorum; b voter hangs; c voter silent",
                "a voter no-quorum; b voter no-quorum; c voter hangs; d voter hangs; e voter silent"
            })
    void itsConditionItsDecisionAndItsVerdictSayThatItMayBeTheIsolatedOne(String nodes) {
        Scene scene = member(nodes);

        for (String text : List.of(
                noQuorum(scene).message(),
                scene.decide().reason().why(),
                ClusterVerdict.of(scene.observation()).text())) {
            assertTrue(text.contains("may be the isolated one"), text);
        }
        assertLooksFirst(scene);
    }

    @Test
    void aNodeWhoseOwnEtcdIsStoppedAlsoLooksFirst() {
        Scene scene = Scene.of("a")
                .tag("c1")
                .nodes("a not-serving", "b hangs", "c hangs")
                .data("empty");

        assertTrue(ClusterVerdict.of(scene.observation()).text().contains("may be the isolated one"));
        assertLooksFirst(scene);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a voter no-quorum; b voter not-serving; c voter not-serving",
                "a voter no-quorum; b voter not-serving; c voter hangs",
                "a voter no-quorum; b voter hangs"
            })
    void theQuorumIsKnownToBeMissingIfTheUnreachedVotersAreTooFew(String nodes) {
        Finding found = noQuorum(member(nodes));

        assertTrue(found.message().contains("has no quorum: etcd answers on 1 of"), found::toString);
        assertTrue(found.fix().commands().contains(EtcdAwsCommand.RESTORE_LATEST), found::toString);
    }

    @Test
    void aNodeWhoseOwnEtcdHangsDoesNotSendTheOperatorBack() {
        Finding found = noQuorum(member("a voter hangs; b voter no-quorum; c voter hangs"));

        assertEquals(ExternalCommand.RESTART_ETCD.here(), found.fix().commands().getFirst());
    }

    @Test
    void aRestoreOnAnUnreachedNodeMayHaveFinished() {
        Scene scene = member("a voter no-quorum; b voter silent; c voter silent")
                .tag("replacing c2 on i-0000000b replaces c1");
        String fix = Diagnoses.problems(Diagnoses.input(scene)).getFirst().fix().toString();

        assertTrue(fix.matches("(?s)before any restart or restore.*Otherwise let the restore finish.*"), fix);
    }

    @Test
    void enoughVotersThatAnswerAreElectingALeaderAndNeedNoRestore() {
        Finding found = noQuorum(member("a voter no-quorum; b voter no-quorum; c voter hangs"));

        assertEquals(
                "cluster c1 may be electing a leader: etcd answers on 2 of its 3 voters, but serves on none",
                found.message());
        assertFalse(found.fix().commands().contains(EtcdAwsCommand.RESTORE_LATEST), found::toString);
    }

    private static Scene member(String nodes) {
        return Scene.running("a", nodes.split("; ")).data("member 1 of c1");
    }

    private static Finding noQuorum(Scene scene) {
        return ConditionDetector.of(scene.observation(), scene.policy()).stream()
                .filter(it -> it.kind() == Finding.Kind.NO_QUORUM)
                .findFirst()
                .orElseThrow();
    }

    private static void assertLooksFirst(Scene scene) {
        List<Problem> harmful = Stream.concat(
                        Diagnoses.problems(Diagnoses.input(scene)).stream(),
                        Stream.of(scene.decide().problem()))
                .filter(it -> !Collections.disjoint(it.fix().commands(), HARMFUL))
                .toList();
        assertFalse(harmful.isEmpty(), "the others may really hang");
        for (Problem problem : harmful) {
            assertTrue(problem.fix().toString().contains("before any restart or restore"), problem::toString);
            assertEquals(EtcdAwsCommand.STATUS, problem.fix().commands().getFirst(), problem::toString);
        }
    }
}
