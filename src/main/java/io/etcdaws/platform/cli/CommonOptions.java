package io.etcdaws.platform.cli;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.config.Durations;
import io.etcdaws.platform.config.UserPathCheck;
import java.nio.file.Path;
import java.time.Duration;

/** The options that several commands have. They may also stand before the name of the command. */
public final class CommonOptions {
    /** Stands for a value that was left out. No argument of a process can contain this character. */
    public static final String NO_VALUE = "\0";

    public static final Option<Boolean> HELP = Option.flag("--help", "Show this help.");
    public static final Option<Boolean> VERSION = Option.flag("--version", "Show the version.");
    public static final Option<Boolean> DRY_RUN = Option.flag("--dry-run", "Show the plan, and change nothing.");

    public static final Option<Boolean> ONCE =
            Option.flag("--once", "Decide how etcd starts on this node, write the peers file, and exit.");

    public static final Option<Path> CONFIG = Option.of(
            "--config", "FILE", UserPathCheck::parse, "A configuration file (HOCON) that overrides the defaults.");

    public static final Option<OutputFormat> OUTPUT =
            Option.of("--output", "FORMAT", OutputFormat::parse, "The output format: text (default) or json.");

    public static final Option<Duration> TIMEOUT = Option.of(
            "--timeout",
            "DURATION",
            CommonOptions::duration,
            "How long to wait for AWS and the other nodes, such as 90s or 5m.");

    public static final Option<String> GROUP = Option.of(
            "--group",
            "NAME",
            CommonOptions::name,
            "Before a command: run it on the right member of this auto scaling group, through Systems Manager.");
    public static final Option<InstanceId> INSTANCE = Option.of(
            "--instance", "ID", CommonOptions::instance, "With --group: run the command only on this instance.");
    public static final Option<String> FORCE_EMPTY_CLUSTER = Option.text(
                    "--force-empty-cluster",
                    "CLUSTER",
                    "Give up the data of a lost cluster and let the group form an empty one. Run it on one node. The log"
                            + " of a waiting node shows the id. Without the id, run it on every node.")
            .withOptionalValue(NO_VALUE)
            .asConsent();

    private CommonOptions() {}

    public static Duration duration(String text) {
        return Durations.parse(text)
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not " + Durations.ALLOWED));
    }

    public static String name(String text) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("the name is empty");
        }
        return text;
    }

    private static InstanceId instance(String text) {
        return InstanceId.fromName(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is not the id of an instance, such as i-0123456789abcdef0"));
    }
}
