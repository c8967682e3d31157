package io.etcdaws.cli;

import io.etcdaws.cli.Invocation.OutputFormat;
import io.etcdaws.membership.EtcdVersion;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.sandbox.SandboxOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reads the command line. Without annotations, because reflection would slow the start down. */
final class CommandLineParser {
    private static final String PROGRAM = "etcd-aws";
    private static final String ABOUT_SANDBOX =
            "Try etcd-aws on this machine, with real etcd processes and an emulated AWS. Leaves no files or processes.";
    private static final Set<Integer> SIZES = Set.of(1, 3, 5, 7);

    sealed interface Parsed {}

    record Run(Invocation invocation) implements Parsed {}

    record Play(SandboxOptions options) implements Parsed {}

    /**
     * Restore a snapshot.
     *
     * @param source which one
     * @param until the latest snapshot must not be newer than this
     * @param replace whether a cluster that serves may be replaced
     * @param confirmed whether the operator has confirmed it on the command line
     */
    record RestoreSnapshot(
            Invocation invocation, String source, Optional<Instant> until, boolean replace, boolean confirmed)
            implements Parsed {}

    /**
     * Save, list, verify or delete snapshots.
     *
     * @param ifUpgrading whether nothing is done unless this node upgrades the cluster
     */
    record ManageSnapshots(
            Invocation invocation, SnapshotRunner.Task task, Optional<String> target, boolean ifUpgrading)
            implements Parsed {}

    /** Take members out of service briefly. */
    record Maintain(Invocation invocation, MaintenanceRunner.Task task) implements Parsed {}

    /**
     * Check this node and its cluster.
     *
     * @param upgradeTo the version of etcd that is planned, if any
     */
    record Examine(Invocation invocation, Optional<EtcdVersion> upgradeTo) implements Parsed {}

    /** Show a text and exit. */
    record Show(String text) implements Parsed {}

    /**
     * The command line is wrong.
     *
     * @param hint one line for standard error
     */
    record Misuse(String hint) implements Parsed {}

    private final OptionSpec help = flag("Show this help.", "-h", "--help");
    private final OptionSpec version = flag("Show the version.", "-V", "--version");
    private final OptionSpec once =
            flag("Decide how etcd starts on this node, write the peers file, and exit.", "--once");
    private final OptionSpec dryRun =
            flag("Like the command plan: show the next decision and change nothing.", "--dry-run");
    private final OptionSpec forceNewCluster = option(
            "--force-new-cluster",
            "CLUSTER",
            String.class,
            "Give up the data of a lost cluster and let the group form a new one. Run it on one node. The log"
                    + " of a waiting node shows the id.");
    private final OptionSpec config =
            option("--config", "FILE", Path.class, "A configuration file (HOCON) that overrides the defaults.");
    private final OptionSpec output =
            option("--output", "FORMAT", OutputFormat.class, "The output format: text (default) or json.");
    private final OptionSpec timeout = option(
            "--timeout", "DURATION", Duration.class, "How long --once, plan and restart-etcd wait, such as 90s or 5m.");
    private final OptionSpec nodes =
            option("--nodes", "N", Integer.class, "The number of nodes: 1, 3 (default), 5 or 7.");
    private final OptionSpec etcd =
            option("--etcd", "PATH", Path.class, "The etcd program or its directory. Default: etcd on the PATH.");
    private final OptionSpec script = option(
            "--script",
            "FILE",
            Path.class,
            "A file with commands, one per line. Default: you type them; help lists them.");
    private final OptionSpec at = option(
            "--at",
            "TIME",
            Instant.class,
            "With latest: go back to the last snapshot before this time, such as 2026-12-17T12:00:00Z.");
    private final OptionSpec replace =
            flag("Replace a cluster that serves. Everything written after the snapshot is lost.", "--replace");
    private final OptionSpec yes = flag("Do not ask for confirmation.", "--yes");
    private final OptionSpec ifUpgrading =
            flag("Only if etcd on this node is newer than on another one.", "--if-upgrading");
    private final OptionSpec upgradeTo = option(
            "--upgrade-to",
            "VERSION",
            EtcdVersion.class,
            "Also check if etcd can be upgraded to this version, such as 3.6.");
    private final CommandLine commandLine = new CommandLine(root())
            .setExpandAtFiles(false)
            .registerConverter(OutputFormat.class, CommandLineParser::outputFormat)
            .registerConverter(Duration.class, CommandLineParser::duration)
            .registerConverter(EtcdVersion.class, CommandLineParser::etcdVersion);

    private CommandLineParser() {}

    /** Never throws. */
    static Parsed parse(String... arguments) {
        return new CommandLineParser().read(arguments);
    }

    private CommandSpec root() {
        CommandSpec root = command("Runs an etcd cluster on an AWS auto scaling group.")
                .name(PROGRAM)
                .addSubcommand(
                        "setup",
                        command("Configure and start etcd and etcd-aws on this machine. Has options of its own."))
                .addSubcommand("plan", command("Show what this node would do next and why. Changes nothing."))
                .addSubcommand(
                        "doctor",
                        command(
                                "Check this node and its cluster, and say how to correct what is wrong. Changes nothing.",
                                upgradeTo))
                .addSubcommand("snapshot", snapshotCommand())
                .addSubcommand(
                        "defrag",
                        command("Defragment the members' databases, one member at a time."
                                + " Periodic mode does this by itself."))
                .addSubcommand(
                        "restart-etcd",
                        command(
                                "Restart etcd on this node, for example to use a new version, as soon as the cluster can"
                                        + " spare it. You can run it on all nodes at the same time."))
                .addSubcommand("sandbox", command(ABOUT_SANDBOX, nodes, etcd, script));
        root.usageMessage()
                .synopsisHeading("Usage: ")
                .optionListHeading("%nOptions:%n")
                .commandListHeading("%nCommands:%n")
                .footer(
                        "",
                        "Without plan or --once, etcd-aws runs in periodic mode until SIGTERM.",
                        "Exit codes: 0 success, 1 bug, 2 configuration, 3 instance metadata, 4 group,",
                        "5 AWS, 6 timed out, 7 refused, 8 peers file, 9 etcd refused, 10 doctor found a problem.");
        Stream.of(once, dryRun, config, output, timeout, forceNewCluster, version, help)
                .map(option ->
                        OptionSpec.builder(option).scopeType(ScopeType.INHERIT).build())
                .forEach(root::addOption);
        return root;
    }

    private CommandSpec snapshotCommand() {
        return command("Save and restore snapshots of etcd's data.")
                .addSubcommand(
                        "save",
                        command("Save a snapshot of this node's etcd now.", ifUpgrading)
                                .addPositional(argument(
                                        "0..1",
                                        "FILE|URL",
                                        "A new file, or another location such as s3://bucket/prefix. Default:"
                                                + " snapshot.location.")))
                .addSubcommand("list", command("List the group's snapshots, the newest first."))
                .addSubcommand(
                        "verify",
                        command(
                                        "Prove that a snapshot can be restored: start etcd with it on this machine, apart from the"
                                                + " cluster, and compare its keys with the cluster's.")
                                .addPositional(
                                        argument("0..1", "ID", "A snapshot's id, as listed. Default: the newest.")))
                .addSubcommand(
                        "prune",
                        command("Delete the group's snapshots that are no longer needed: all but those of the last"
                                + " 24 hours, one a day for 7 days, one a week for 4 weeks, and the newest three."))
                .addSubcommand(
                        "restore",
                        command(
                                        "Restore a snapshot on this node as a new cluster. The other nodes then join by"
                                                + " themselves. Data that is replaced is set aside, never deleted.",
                                        at,
                                        replace,
                                        yes)
                                .addPositional(argument(
                                        "1",
                                        "latest|ID|FILE|-",
                                        "The latest snapshot, or this node's own data if that is newer; a snapshot's id,"
                                                + " as listed; a file; or - for standard input.")));
    }

    private static CommandSpec command(String description, OptionSpec... options) {
        CommandSpec command = CommandSpec.create();
        command.usageMessage().description(description);
        Stream.of(options).forEach(command::addOption);
        return command;
    }

    private static PositionalParamSpec argument(String arity, String label, String description) {
        return PositionalParamSpec.builder()
                .index("0")
                .arity(arity)
                .type(String.class)
                .paramLabel(label)
                .description(description)
                .build();
    }

    private static OptionSpec flag(String description, String... names) {
        return OptionSpec.builder(names)
                .type(boolean.class)
                .arity("0")
                .description(description)
                .build();
    }

    private static OptionSpec option(String name, String label, Class<?> type, String description) {
        return OptionSpec.builder(name)
                .type(type)
                .arity("1")
                .paramLabel(label)
                .description(description)
                .build();
    }

    private static Duration duration(String text) {
        return Durations.parse(text)
                .orElseThrow(() -> new TypeConversionException("'" + text + "' is not " + Durations.ALLOWED));
    }

    private static EtcdVersion etcdVersion(String text) {
        EtcdVersion version = EtcdVersion.parse(text);
        if (!version.atLeast(3, 0)) {
            throw new TypeConversionException("'" + text + "' is not a version such as 3.6");
        }
        return version;
    }

    private static OutputFormat outputFormat(String text) {
        return Arrays.stream(OutputFormat.values())
                .filter(format -> format.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new TypeConversionException("'" + text + "' is neither text nor json"));
    }

    private Parsed read(String... arguments) {
        ParseResult result;
        try {
            result = commandLine.parseArgs(arguments);
        } catch (ParameterException e) {
            return misuse(problem(e));
        }
        String command =
                result.hasSubcommand() ? result.subcommand().commandSpec().name() : "";
        if (isSet(result, help)) {
            return new Show(help(result, command));
        }
        if (isSet(result, version)) {
            return new Show(PROGRAM + " " + Version.read() + "\n");
        }
        return switch (command) {
            case "setup" -> misuse("setup only exists where a package has installed etcd-aws");
            case "snapshot" -> snapshot(result);
            case "doctor" -> new Examine(forCommand(result), value(result, upgradeTo, EtcdVersion.class));
            case "defrag" -> new Maintain(forCommand(result), MaintenanceRunner.Task.DEFRAG);
            case "restart-etcd" -> new Maintain(forCommand(result), MaintenanceRunner.Task.RESTART_ETCD);
            case "sandbox" -> sandbox(result);
            default -> run(result);
        };
    }

    private String help(ParseResult result, String command) {
        return switch (command) {
            case "sandbox" -> sandboxHelp();
            case "doctor", "snapshot" -> {
                List<CommandLine> commands = result.asCommandLineList();
                yield commands.get(commands.size() - 1).getUsageMessage(Ansi.AUTO);
            }
            default -> commandLine.getUsageMessage(Ansi.AUTO);
        };
    }

    /** Without the options that the sandbox does not support. */
    private String sandboxHelp() {
        OptionSpec[] own = Stream.of(nodes, etcd, script, help)
                .map(option -> OptionSpec.builder(option).build())
                .toArray(OptionSpec[]::new);
        return new CommandLine(command(ABOUT_SANDBOX, own).name(PROGRAM + " sandbox")).getUsageMessage(Ansi.AUTO);
    }

    private Parsed snapshot(ParseResult result) {
        if (!result.subcommand().hasSubcommand()) {
            return misuse("snapshot needs a command: save, list, verify, prune or restore", PROGRAM + " snapshot");
        }
        ParseResult command = result.subcommand().subcommand();
        Invocation invocation = forCommand(result);
        if (command.commandSpec().name().equals("restore")) {
            return new RestoreSnapshot(
                    invocation,
                    command.matchedPositionalValue(0, ""),
                    value(command, at, Instant.class),
                    isSet(command, replace),
                    isSet(command, yes));
        }
        return new ManageSnapshots(
                invocation,
                SnapshotRunner.Task.valueOf(command.commandSpec().name().toUpperCase(Locale.ROOT)),
                Optional.ofNullable(command.matchedPositionalValue(0, null)),
                isSet(command, ifUpgrading));
    }

    /** For a command that does its work and exits. */
    private Invocation forCommand(ParseResult result) {
        return invocation(result, Mode.ONCE, isSet(result, dryRun), Optional.empty());
    }

    private Parsed run(ParseResult result) {
        boolean plan = result.hasSubcommand() || isSet(result, dryRun);
        Mode mode = isSet(result, once) ? Mode.ONCE : Mode.PERIODIC;
        Invocation invocation = invocation(result, mode, plan, value(result, forceNewCluster, String.class));
        return mode == Mode.PERIODIC && !plan && invocation.timeout().isPresent()
                ? misuse("--timeout requires --once or plan")
                : new Run(invocation);
    }

    private Invocation invocation(ParseResult result, Mode mode, boolean plan, Optional<String> givenUp) {
        return new Invocation(
                mode,
                plan,
                value(result, config, Path.class),
                value(result, output, OutputFormat.class).orElse(OutputFormat.TEXT),
                value(result, timeout, Duration.class),
                givenUp);
    }

    /** No other option works with the sandbox. */
    private Parsed sandbox(ParseResult result) {
        for (OptionSpec option : List.of(once, dryRun, config, output, timeout, forceNewCluster)) {
            if (value(result, option, Object.class).isPresent()) {
                return misuse(option.longestName() + " cannot be used with sandbox", PROGRAM + " sandbox");
            }
        }
        int wanted = value(result, nodes, Integer.class).orElse(3);
        if (!SIZES.contains(wanted)) {
            return misuse("--nodes must be 1, 3, 5 or 7, not " + wanted, PROGRAM + " sandbox");
        }
        return new Play(new SandboxOptions(wanted, value(result, etcd, Path.class), value(result, script, Path.class)));
    }

    private static boolean isSet(ParseResult result, OptionSpec option) {
        return value(result, option, Boolean.class).orElse(false);
    }

    /** The value, whether the option is before or after the command. */
    private static <T> Optional<T> value(ParseResult result, OptionSpec option, Class<T> type) {
        for (ParseResult at : result.asCommandLineList().stream()
                .map(CommandLine::getParseResult)
                .toList()) {
            if (at.hasMatchedOption(option.longestName())) {
                return Optional.of(type.cast(at.matchedOptionValue(option.longestName(), null)));
            }
        }
        return Optional.empty();
    }

    private static Misuse misuse(String problem) {
        return misuse(problem, PROGRAM);
    }

    private static Misuse misuse(String problem, String helpful) {
        return new Misuse(PROGRAM + ": " + problem + " (see " + helpful + " --help)");
    }

    private static String problem(ParameterException thrown) {
        if (thrown instanceof UnmatchedArgumentException unmatched) {
            String argument = unmatched.getUnmatched().get(0);
            String kind = argument.startsWith("-") ? "option" : "command";
            return "unknown " + kind + " '" + argument.lines().findFirst().orElse("") + "'"
                    + unmatched.getSuggestions().stream()
                            .findFirst()
                            .map(name -> "; did you mean " + name + "?")
                            .orElse("");
        }
        String message = String.valueOf(thrown.getMessage());
        return message.lines().findFirst().orElse(message);
    }
}
