package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.failure;
import static io.etcdaws.sandbox.Fixtures.group;
import static io.etcdaws.sandbox.Fixtures.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.sandbox.SandboxAction.Verb;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SandboxProgramCallTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "doctor",
                "pause --for 1h",
                "resume",
                "history --prefix a/",
                "undo a --revision 7",
                "help undo"
            })
    void aRealCommandNeedsNoProgramName(String line) {
        Optional<SandboxAction> expected = Optional.of(new SandboxAction(Verb.ETCD_AWS, line));

        assertEquals(expected, SandboxAction.parse(line));
        assertEquals(expected, SandboxAction.parse("etcd-aws " + line));
    }

    @ParameterizedTest
    @CsvSource({"resume 2, RESUME", "history shop/, HISTORY", "undo shop/, UNDO", "help, HELP"})
    void theSandboxKeepsItsOwnCommandsOfTheSameName(String line, Verb verb) {
        assertEquals(verb, SandboxAction.parse(line).orElseThrow().verb());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etcd-aws",
                "etcd-aws setup",
                "etcd-aws --once",
                "etcd-aws --output json setup",
                "on 1 etcd-aws certificates renew"
            })
    void refusesWhatWouldChangeThisMachineOrRunAServiceTwice(String line) {
        assertTrue(failure(() -> SandboxAction.parse(line)).contains("as its first word: status, doctor"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            snapshot restore latest           | snapshot restore latest --yes
            snapshot restore latest --yes     | snapshot restore latest --yes
            snapshot restore latest --dry-run | snapshot restore latest --dry-run
            undo a --revision 7               | undo a --revision 7 --yes
            help undo                         | help undo
            snapshot save                     | snapshot save
            """)
    void confirmsOnlyTheCommandsThatWouldAsk(String typed, String run) {
        assertEquals(run, SandboxProgramCall.onAnyNode(typed).confirmed().line());
    }

    @Test
    void readsQuotesAndExpandsNothing() {
        assertEquals(
                List.of("undo", "$a*", "--at", "1 minute ago"),
                SandboxProgramCall.onNamedNode("2 etcd-aws undo $a* --at '1 minute ago'")
                        .arguments());
        assertTrue(failure(() -> SandboxAction.parse("pause --reason 'a")).startsWith("a quote is not closed"));
    }

    @Test
    void runsOnTheNamedNodeOrTheLeaderOrTheNewestThatRuns() {
        SandboxState led = group(node(1, true), node(2, false));
        SandboxState leaderless =
                group(node(1, false), node(2, false), Fixtures.silent(3, "Pending", Optional.empty()));

        assertEquals(
                "node 2", SandboxProgramCall.onNamedNode("2 status").nodeIn(led).name());
        assertEquals(
                "node 1", SandboxProgramCall.onAnyNode("status").nodeIn(led).name());
        assertEquals(
                "node 2",
                SandboxProgramCall.onAnyNode("status").nodeIn(leaderless).name());
        assertEquals(
                "there is no running node '3'",
                failure(() -> SandboxProgramCall.onNamedNode("3 status").nodeIn(leaderless)));
        assertTrue(failure(() -> SandboxProgramCall.onNamedNode("all status").nodeIn(led))
                .contains("on one node"));
    }
}
