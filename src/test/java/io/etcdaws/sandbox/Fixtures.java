package io.etcdaws.sandbox;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.health.page.RecentEvents;
import io.etcdaws.sandbox.NodeStatus.ReportedRound;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import io.etcdaws.sandbox.machine.SandboxException;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.function.Executable;

/** Sample states and helpers for tests of the sandbox. */
public final class Fixtures {
    /** Gives each sample round a higher number. */
    private static final AtomicLong ROUNDS = new AtomicLong();

    private Fixtures() {}

    static SandboxReporter reporter() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        return new SandboxReporter(
                new TerminalDisplay(nowhere, true, true, Optional::empty), new RecentEvents(), false);
    }

    /** The message with which an action fails. */
    public static String failure(Executable action) {
        return String.valueOf(assertThrows(SandboxException.class, action).getMessage());
    }

    private static EmulatedInstance instance(int number, String lifecycle) {
        return new EmulatedInstance(number, "127.77.0." + number, "us-east-1a", lifecycle, "running", Instant.EPOCH);
    }

    /** A node in service whose program has nothing to do. */
    static NodeState node(int number, boolean leads) {
        return node(number, EtcdState.RUNS, leads, "no change needed", "every member is a healthy voter");
    }

    static NodeState node(int number, EtcdState etcd, boolean leads, String decision, String why) {
        EmulatedInstance instance = instance(number, "InService");
        boolean converged = decision.startsWith("no change");
        String rule = converged ? "no-change-needed" : "remove-dead-member";
        ReportedRound round = new ReportedRound(ROUNDS.incrementAndGet(), rule, decision, why, "", false, converged);
        NodeStatus.ReportedDecision last = new NodeStatus.ReportedDecision(why, List.of("a fact"), null);
        NodeStatus status = new NodeStatus(List.of(round), last, List.of(), null);
        Optional<MemberState> member = Optional.of(member(number, leads));
        return new NodeState(instance, Optional.of(etcd), false, member, 1, status, Optional.empty());
    }

    static MemberState member(int number, boolean leads) {
        return new MemberState("a" + number, "i-0000000" + number, "127.77.0." + number, false, leads);
    }

    /** Only the first of three members still has its instance. */
    static SandboxState alone() {
        return new SandboxState(3, false, List.of(node(1, true)), List.of(member(2, false), member(3, false)));
    }

    /** The second of three nodes waits. */
    static SandboxState waiting(EtcdState etcd, String decision) {
        return group(node(1, true), node(2, etcd, false, decision, "it is dead"), node(3, false));
    }

    /** A node that has no member yet, or whose programs do not answer. */
    static NodeState silent(int number, String lifecycle, Optional<EtcdState> etcd) {
        return new NodeState(
                instance(number, lifecycle), etcd, false, Optional.empty(), 0, NodeStatus.NONE, Optional.empty());
    }

    static SandboxState group(NodeState... nodes) {
        return new SandboxState(3, false, List.of(nodes), List.of());
    }

    static SandboxState converged() {
        return group(node(1, true), node(2, false), node(3, false));
    }
}
