package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.AdviceTranslator.plain;
import static io.etcdaws.sandbox.AdviceTranslator.withCommand;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.sandbox.NodeStatus.ReportedCondition;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Makes one list of what the sandbox knows, and of what its nodes report. The sandbox sees all nodes, so it is right where they disagree.
 *
 * @param voters the instance ids of the last known voters
 */
record SandboxProblems(SandboxState state, Set<String> voters, boolean hasSnapshot) {

    /** Returns what needs attention. If the cluster is stuck, that includes what the nodes wait for. */
    List<Problem.Shown> all(boolean stuck) {
        if (isLost()) {
            List<Problem.Shown> recovery = ofNodes(
                    state.nodes().stream(),
                    status ->
                            status.conditions().stream().filter(it -> it.kind().startsWith("recovery")));
            return Stream.concat(faults(), recovery.isEmpty() ? Stream.of(loss()) : recovery.stream())
                    .toList();
        }
        return Stream.of(faults(), ofNodes(witnesses(), status -> status.problems(stuck)).stream(), missingSnapshot())
                .flatMap(it -> it)
                .toList();
    }

    /** Returns the nodes whose view counts. A node that sees no quorum does not count while a quorum serves, or if the sandbox knows the cause. */
    Stream<NodeState> witnesses() {
        boolean knowsBetter = state.hasQuorum() || faults().findAny().isPresent();
        return state.nodes().stream()
                .filter(node ->
                        !node.isolated() && !(knowsBetter && node.status().seesNoQuorum()));
    }

    private boolean isLost() {
        return !voters.isEmpty() && votersLeft() <= voters.size() / 2;
    }

    private long votersLeft() {
        return state.nodes().stream()
                .filter(node -> node.runs() && voters.contains(node.instance().id()))
                .count();
    }

    private Problem.Shown loss() {
        String text = votersLeft() == 0
                ? "all instances with etcd's data are gone"
                : "the quorum is lost for good: the instances of " + (voters.size() - votersLeft()) + " of the "
                        + voters.size() + " voters are gone";
        // A restore refuses while the group still lists a lost instance, which may have newer data.
        boolean isListed = state.nodes().stream()
                .anyMatch(
                        node -> !node.runs() && voters.contains(node.instance().id()));
        String wait = state.desired() == 0 ? "choose Add an instance" : "wait until the group has replaced them";
        Fix.Shown fix = state.nodeForCommands()
                .filter(_ -> !isListed)
                .map(node -> withCommand(
                        "choose Restore on " + node.name() + ", or type",
                        "restore " + node.instance().number()))
                .orElse(plain(wait + ". A button for the restore then appears here"));
        return problem(text, List.of(fix));
    }

    private Stream<Problem.Shown> missingSnapshot() {
        Fix.Shown fix = withCommand("wait until periodic mode has saved one, or type", "backup leader");
        return Stream.of(problem("there is no snapshot yet", List.of(fix)))
                .filter(_ -> !hasSnapshot && state.hasQuorum());
    }

    private Stream<Problem.Shown> faults() {
        return state.nodes().stream().filter(NodeState::runs).flatMap(SandboxProblems::fault);
    }

    private static Stream<Problem.Shown> fault(NodeState node) {
        int number = node.instance().number();
        if (node.isolated()) {
            Fix.Shown fix = withCommand("choose Reconnect on its card, or type", "heal " + number);
            return Stream.of(problem(node.name() + " is isolated", List.of(fix)));
        }
        Fix.Shown fix = withCommand("choose More, Resume etcd on its card, or type", "resume " + number);
        return Stream.of(problem("etcd on " + node.name() + " is frozen", List.of(fix)))
                .filter(_ -> node.etcdIs(EtcdState.HANGS));
    }

    /** Returns each problem once, although several nodes may report it. */
    private static List<Problem.Shown> ofNodes(
            Stream<NodeState> nodes, Function<NodeStatus, Stream<ReportedCondition>> reported) {
        Set<String> texts = new HashSet<>();
        return nodes.flatMap(node -> reported.apply(node.status()).map(it -> translated(it, node)))
                .filter(it -> texts.add(it.text()))
                .toList();
    }

    private static Problem.Shown translated(ReportedCondition reported, NodeState author) {
        return problem(
                AdviceTranslator.withName(reported.message(), author),
                reported.advice().stream()
                        .map(step -> AdviceTranslator.step(step, author))
                        .toList());
    }

    private static Problem.Shown problem(String text, List<Fix.Shown> advice) {
        return new Problem.Shown(null, null, text, "", advice);
    }
}
