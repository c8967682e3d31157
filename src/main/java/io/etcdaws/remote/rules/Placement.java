package io.etcdaws.remote.rules;

import java.util.Optional;
import java.util.stream.Stream;

/** Says where {@code --group} runs a command. A command that is not listed is refused. */
public enum Placement {
    /** It needs no member, and has its own option {@code --group}. */
    HERE("endpoints", "iam-policy"),
    /** Any node that has been a voter, also without a quorum. */
    ANY(
            "",
            "status",
            "doctor",
            "plan",
            "pause",
            "resume",
            "snapshot list",
            "snapshot inspect",
            "snapshot prune",
            "snapshot delete",
            "snapshot bootstrap"),
    /** A healthy voter, if there is one. */
    HEALTHY("history", "usage", "undo", "defrag", "snapshot save", "snapshot verify", "certificates rotate"),
    /** The node with the newest data. */
    NEWEST_DATA("snapshot restore", "snapshot export"),
    /** All nodes in turn. */
    EACH("restart-etcd", "setup", "certificates renew", "tls enable", "tls disable");

    private final String commands;

    Placement(String... commands) {
        this.commands = "|" + String.join("|", commands) + "|";
    }

    public static Optional<Placement> of(RemoteLine line) {
        boolean isPeriodicMode = line.name().isEmpty() && !line.has("--once");
        return Stream.of(values())
                .filter(it -> !isPeriodicMode && it.commands.contains("|" + line.name() + "|"))
                .findFirst();
    }

    /** Returns whether a line without {@code --group} only works on a node. */
    public static boolean needsNode(RemoteLine line) {
        boolean worksAnywhere = switch (line.name()) {
            case "setup" -> !line.has("--again");
            case "snapshot export" -> !line.arguments().contains("latest") || line.has("--config");
            default -> line.has("--from") || line.has("--group") || line.has("--config");
        };
        return !worksAnywhere && of(line).filter(it -> it != HERE).isPresent();
    }
}
