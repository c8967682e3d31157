package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.failure;
import static io.etcdaws.sandbox.Fixtures.group;
import static io.etcdaws.sandbox.Fixtures.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.sandbox.TypedCommand.Verb;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProgramCallTest {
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
        Optional<TypedCommand> expected = Optional.of(new TypedCommand(Verb.ETCD_AWS, line));

        assertEquals(expected, TypedCommand.parse(line));
        assertEquals(expected, TypedCommand.parse("etcd-aws " + line));
    }

    @ParameterizedTest
    @CsvSource({"resume 2, RESUME", "history shop/, HISTORY", "undo shop/, UNDO", "help, HELP"})
    void theSandboxKeepsItsOwnCommandsOfTheSameName(String line, Verb verb) {
        assertEquals(verb, TypedCommand.parse(line).orElseThrow().verb());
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
        assertTrue(failure(() -> TypedCommand.parse(line)).contains("as its first word: status, doctor"));
    }

    @Test
    void readsQuotesAndExpandsNothing() {
        assertEquals(
                List.of("undo", "$a*", "--at", "1 minute ago"),
                ProgramCall.onNamedNode("2 etcd-aws undo $a* --at '1 minute ago'")
                        .arguments());
        assertTrue(failure(() -> TypedCommand.parse("pause --reason 'a")).startsWith("a quote is not closed"));
    }

    @Test
    void runsOnTheNamedNodeOrTheLeaderOrTheNewestThatRuns() {
        SandboxState led = group(node(1, true), node(2, false));
        SandboxState leaderless =
                group(node(1, false), node(2, false), Fixtures.silent(3, "Pending", Optional.empty()));

        assertEquals("node 2", ProgramCall.onNamedNode("2 status").nodeIn(led).name());
        assertEquals("node 1", ProgramCall.onAnyNode("status").nodeIn(led).name());
        assertEquals(
                "node 2", ProgramCall.onAnyNode("status").nodeIn(leaderless).name());
        assertEquals(
                "there is no running node '3'",
                failure(() -> ProgramCall.onNamedNode("3 status").nodeIn(leaderless)));
        assertTrue(
                failure(() -> ProgramCall.onNamedNode("all status").nodeIn(led)).contains("on one node"));
    }
}
