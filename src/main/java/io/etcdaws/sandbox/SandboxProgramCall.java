package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import io.etcdaws.platform.os.ShellWordSplitter;
import io.etcdaws.sandbox.machine.SandboxException;
import java.util.Collections;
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
            "restart-etcd",
            "help",
            "--help",
            "--version");

    SandboxProgramCall {
        require(
                afterTarget(split(line)).stream().limit(1).anyMatch(POSSIBLE::contains),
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

    /** Returns whether it runs on the operator's own machine, and reaches the nodes through AWS. */
    boolean isOfOperator() {
        return node.isEmpty() && line.startsWith("--group");
    }

    private static List<String> afterTarget(List<String> words) {
        String first = words.isEmpty() ? "" : words.getFirst();
        return first.matches("--(group|instance)(=.*)?")
                ? afterTarget(words.stream().skip(first.contains("=") ? 1 : 2).toList())
                : words;
    }

    boolean isRestore() {
        return isMeantToChange("snapshot", "restore");
    }

    /** Adds {@code --yes} to the commands that ask, because they have no terminal in the sandbox. */
    SandboxProgramCall confirmed() {
        boolean asks = (isRestore() || isMeantToChange("undo")) && !arguments().contains("--yes");
        return asks ? new SandboxProgramCall(node, line + " --yes") : this;
    }

    private boolean isMeantToChange(String... name) {
        List<String> words = afterTarget(arguments());
        return Collections.indexOfSubList(words, List.of(name)) == 0
                && Collections.disjoint(words, List.of("--dry-run", "--help", "--"));
    }

    NodeState nodeIn(SandboxState state) {
        if (node.isEmpty()) {
            return state.nodeForCommands().orElseThrow(() -> new SandboxException("no instance is running"));
        }
        List<NodeState> running =
                state.find(node.get()).stream().filter(NodeState::runs).toList();
        require(!running.isEmpty(), "there is no running node '" + node.get() + "'");
        require(running.size() == 1, "a command runs on one node; name it by its number");
        return running.getFirst();
    }

    private static List<String> split(String line) {
        try {
            return ShellWordSplitter.split(line);
        } catch (IllegalArgumentException e) {
            throw new SandboxException(String.valueOf(e.getMessage()));
        }
    }
}
