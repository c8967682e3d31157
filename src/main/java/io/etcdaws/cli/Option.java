package io.etcdaws.cli;

import io.etcdaws.model.EtcdVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Model.OptionSpec;

/** The options of the command line. */
enum Option {
    HELP("Show this help."),
    VERSION("Show the version."),
    ONCE("Decide how etcd starts on this node, write the peers file, and exit."),
    DRY_RUN("Show what would be done, and change nothing. Without a command, it is the same as plan."),
    CONFIG("FILE", Path.class, "A configuration file (HOCON) that overrides the defaults."),
    OUTPUT("FORMAT", OutputFormat.class, "The output format: text (default) or json."),
    TIMEOUT("DURATION", Duration.class, "How long --once, plan and restart-etcd wait, such as 90s or 5m."),
    FORCE_NEW_CLUSTER(
            "CLUSTER",
            String.class,
            "Give up the data of a lost cluster and let the group form a new one. Run it on one node. The log"
                    + " of a waiting node shows the id. Without the id, run it on every node."),
    NODES("N", Integer.class, "The number of nodes: 1, 3 (default), 5 or 7."),
    ETCD("PATH", Path.class, "The etcd program or its directory. Default: etcd on the PATH."),
    SCRIPT("FILE", Path.class, "A file with commands, one per line. Default: you type them; help lists them."),
    AT(
            "TIME",
            Instant.class,
            "With latest: go back to the last snapshot before this time, such as 2026-12-17T12:00:00Z."),
    REPLACE("Replace a cluster that serves. Everything written after the snapshot is lost."),
    YES("Do not ask for confirmation."),
    IF_UPGRADING("Save only during an upgrade, when this node runs a newer etcd than another member."),
    UPGRADE_TO("VERSION", EtcdVersion.class, "Also check if etcd can be upgraded to this version, such as 3.6.");

    /** Stands for a value that was left out. No argument of a process can contain this character. */
    static final String NO_VALUE = "\0";

    private final String label;
    private final Class<?> type;
    private final String description;

    Option(String description) {
        this("", boolean.class, description);
    }

    Option(String label, Class<?> type, String description) {
        this.label = label;
        this.type = type;
        this.description = description;
    }

    String longName() {
        return "--" + SettingsReader.spelling(this);
    }

    OptionSpec.Builder spec(String... shortNames) {
        OptionSpec.Builder spec = OptionSpec.builder(longName(), shortNames)
                .userObject(this)
                .type(type)
                .arity(type == boolean.class ? "0" : "1")
                .paramLabel(label)
                .description(description);
        return this == FORCE_NEW_CLUSTER ? spec.arity("0..1").fallbackValue(NO_VALUE) : spec;
    }
}
