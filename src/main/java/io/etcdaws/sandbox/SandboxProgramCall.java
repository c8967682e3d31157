package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import io.etcdaws.platform.os.ShellWordSplitter;
import io.etcdaws.sandbox.machine.SandboxException;
import java.util.List;
import java.util.Optional;

/** A real command of etcd-aws, which runs on a node of the sandbox. */
record SandboxProgramCall(Optional<String> node, String line) {
    /** The nodes share this machine. The other commands would change it, or compete with a node's services. */
    private static final List<String> POSSIBLE = List.of(
            "status",
            "doctor",
            "plan",
            "history",
            "undo",
            "usage",
            "pause",
            "resume",
            "snapshot",
            "defrag",
            "help",
            "--help",
            "--version");

    SandboxProgramCall {
        require(
                split(line).stream().limit(1).anyMatch(POSSIBLE::contains),
                "in the sandbox, etcd-aws requires one of these as its first word: " + String.join(", ", POSSIBLE));
    }

    static SandboxProgramCall onAnyNode(String line) {
        return new SandboxProgramCall(Optional.empty(), line);
    }

    /** Reads {@code NODE [etcd-aws] ARGUMENTS}. */
    static SandboxProgramCall onNamedNode(String text) {
        String[] parts = text.split("\\s+(etcd-aws\\s+)?", 2);
        require(parts.length == 2, "on requires a node and a command, such as: on 2 etcd-aws doctor");
        return new SandboxProgramCall(Optional.of(parts[0]), parts[1]);
    }

    /** Whether a line without {@code etcd-aws} can only mean a real command. The sandbox's own commands of these names take one word. */
    static boolean isMeant(String name, String argument) {
        return switch (name) {
            case "help" -> !argument.isEmpty();
            case "history", "undo", "resume" -> !argument.matches("\\S+") || argument.matches("--help|--prefix=.*");
            default -> POSSIBLE.contains(name);
        };
    }

    List<String> arguments() {
        return split(line);
    }

    /** Without a name: the leader, or else the newest node that runs, because these commands also work without a cluster. */
    NodeState nodeIn(SandboxState state) {
        List<NodeState> running = state.find(node.orElse("all")).stream()
                .filter(it -> it.etcd().isPresent() && !it.isLost())
                .toList();
        require(
                !running.isEmpty(),
                node.map(it -> "there is no running node '" + it + "'").orElse("no instance is running"));
        require(node.isEmpty() || running.size() == 1, "a command runs on one node; name it by its number");
        return running.stream().filter(NodeState::leads).findFirst().orElse(running.getLast());
    }

    private static List<String> split(String line) {
        try {
            return ShellWordSplitter.split(line);
        } catch (IllegalArgumentException e) {
            throw new SandboxException(String.valueOf(e.getMessage()));
        }
    }
}
