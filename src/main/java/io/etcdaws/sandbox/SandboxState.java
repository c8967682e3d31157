package io.etcdaws.sandbox;

import io.etcdaws.sandbox.NodeStatus.ReportedRound;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of the whole sandbox.
 *
 * @param nodes the instances in the group, the oldest first
 * @param strays members without an instance
 */
record SandboxState(int desired, boolean refreshing, List<NodeState> nodes, List<MemberState> strays) {
    static final SandboxState EMPTY = new SandboxState(0, false, List.of(), List.of());

    List<MemberState> members() {
        return Stream.concat(nodes.stream().flatMap(node -> node.member().stream()), strays.stream())
                .toList();
    }

    long inService() {
        return nodes.stream().filter(node -> node.instance().inService()).count();
    }

    long voters() {
        return members().stream().filter(MemberState::isVoter).count();
    }

    long quorum() {
        return voters() / 2 + 1;
    }

    /** The voters that serve. */
    long serving() {
        return nodes.stream().filter(NodeState::serves).count();
    }

    long votersWithInstance() {
        return nodes.stream().filter(NodeState::isVoter).count();
    }

    boolean hasQuorum() {
        return serving() >= quorum();
    }

    /** Whether the quorum cannot return. */
    boolean isLost() {
        return !hasQuorum() && votersWithInstance() < quorum();
    }

    boolean hasLeader() {
        return members().stream().anyMatch(MemberState::leader);
    }

    /** Whether the group is complete, each instance has a voter, and no node needs a change. */
    boolean converged() {
        return !refreshing
                && nodes.size() == desired
                && strays.isEmpty()
                && hasLeader()
                && nodes.stream().allMatch(SandboxState::isInOrder);
    }

    private static boolean isInOrder(NodeState node) {
        return node.instance().inService()
                && node.serves()
                && node.latest().filter(ReportedRound::converged).isPresent();
    }

    /** Where a command runs that names no node: on the leader, or else on a voter, which has data, or else on the newest node. */
    Optional<NodeState> nodeForCommands() {
        return nodes.stream()
                .filter(NodeState::runs)
                .max(Comparator.comparing(NodeState::leads)
                        .thenComparing(NodeState::isVoter)
                        .thenComparing(node -> node.instance().number()));
    }

    /** The nodes that a command names. */
    List<NodeState> find(String name) {
        Stream<NodeState> all = nodes.stream();
        Stream<NodeState> found = switch (name) {
            case "all" -> all;
            case "leader" -> all.filter(NodeState::leads);
            case "follower" ->
                all.filter(node -> node.isVoter() && !node.leads()).limit(1);
            case "cut" -> all.filter(NodeState::isolated).limit(1);
            case "newest" -> all.skip(Math.max(0, nodes.size() - 1));
            default -> all.filter(node -> names(node.instance()).contains(name));
        };
        return found.toList();
    }

    private static List<String> names(EmulatedInstance instance) {
        return List.of(Integer.toString(instance.number()), instance.id(), instance.address(), instance.zone());
    }
}
