package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.alone;
import static io.etcdaws.sandbox.Fixtures.converged;
import static io.etcdaws.sandbox.Fixtures.group;
import static io.etcdaws.sandbox.Fixtures.member;
import static io.etcdaws.sandbox.Fixtures.node;
import static io.etcdaws.sandbox.Fixtures.silent;
import static io.etcdaws.sandbox.Fixtures.waiting;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScreenFormatterTest {
    @Test
    void showsGroupMembersAndDecisions() {
        NodeState launching = silent(4, "Pending:Wait", Optional.of(EtcdState.DOWN));
        NodeState frozen = node(2, EtcdState.HANGS, false, "wait for node 3", "it is dead");
        List<NodeState> nodes = List.of(node(1, true), frozen, launching);
        SandboxState state = new SandboxState(3, true, nodes, List.of(member(3, false)));
        assertEquals("""
                etcd-aws sandbox: group sandbox, 2 of 3 instances in service; etcd: 1 of 3 voters healthy, NO QUORUM; instance refresh

                node  instance    address     zone  state               etcd      member   last decision
                1     i-00000001  127.77.0.1  1a    InService           runs      leader   no change needed
                      every member is a healthy voter (rule no-change-needed)
                2     i-00000002  127.77.0.2  1a    InService           hangs     voter    wait for node 3
                      it is dead (rule remove-dead-member)
                4     i-00000004  127.77.0.4  1a    Pending:Wait        down      -        none yet
                      member a3 (i-00000003), a voter, has no instance
                """.stripTrailing(), String.join("\n", ScreenFormatter.state(state)));
    }

    @Test
    void saysWhenTheQuorumCannotComeBack() {
        assertTrue(ScreenFormatter.state(alone()).getFirst().contains("1 of 3 voters healthy, QUORUM LOST FOR GOOD"));
    }

    @Test
    void fitsTheTerminal() {
        List<String> timeline =
                IntStream.range(0, 100).mapToObj(i -> "line " + i).toList();
        List<String> lines = ScreenFormatter.full(converged(), timeline, 24, 60);
        assertEquals(24, lines.size());
        assertTrue(lines.stream().allMatch(line -> line.length() <= 60));
        assertTrue(lines.contains("line 99"), "the last things that happened");
    }

    @ParameterizedTest
    @CsvSource({"7, 13, 60", "7, 22, 80", "5, 22, 80", "3, 22, 80", "9, 10, 40", "3, 3, 20"})
    void fitsNodesAndRecentEventsOnTheScreen(int nodes, int rows, int columns) {
        SandboxState state = group(IntStream.rangeClosed(1, nodes)
                .mapToObj(number -> node(number, number == 1))
                .toArray(NodeState[]::new));
        List<String> lines = ScreenFormatter.full(state, List.of("an old line", "the last line"), rows, columns);
        assertTrue(lines.size() <= rows, () -> String.join("\n", lines));
        assertTrue(lines.getFirst().startsWith(nodes + " of 3 "), lines.getFirst());
        long shown = lines.stream().filter(line -> line.contains(" InService ")).count();
        assertEquals(Math.min(nodes, Math.max(0, rows - 2)), shown, () -> String.join("\n", lines));
        assertEquals(rows > nodes + 3, lines.contains("the last line"), () -> String.join("\n", lines));
    }

    @Test
    void wrapsBetweenWordsIfItCan() {
        assertEquals(
                List.of("short", "one two", "three", "0123456789", "abc"),
                ScreenFormatter.wrapped(List.of("short", "one two three", "0123456789abc"), 10));
    }

    @Test
    void showsDecisionsInANarrowTerminalAndReasonsIfThereIsRoom() {
        SandboxState state = waiting(EtcdState.RUNS, "wait for node 3");
        List<String> roomy = ScreenFormatter.full(state, List.of(), 17, 80);
        assertTrue(roomy.contains("2     InService    runs      voter    wait for node 3"));
        assertTrue(roomy.contains("      it is dead (rule remove-dead-member)")
                && roomy.contains("      every member is a healthy voter (rule no-change-needed)"));
        List<String> tight = ScreenFormatter.full(state, List.of(), 15, 80);
        assertTrue(
                tight.contains("      it is dead (rule remove-dead-member)"), "the reason of one that is not content");
        assertFalse(tight.contains("      every member is a healthy voter (rule no-change-needed)"));
        assertFalse(
                ScreenFormatter.full(state, List.of(), 14, 80).contains("      it is dead (rule remove-dead-member)"));
    }
}
