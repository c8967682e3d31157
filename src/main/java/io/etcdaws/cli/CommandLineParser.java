package io.etcdaws.cli;

import io.etcdaws.model.EtcdVersion;
import io.etcdaws.sandbox.SandboxOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
    /** For every command except the sandbox, before or after its name. */
    private static final List<Option> COMMON = List.of(
            Option.ONCE, Option.DRY_RUN, Option.CONFIG, Option.OUTPUT, Option.TIMEOUT, Option.FORCE_NEW_CLUSTER);

    private static final Set<Command> WITHOUT_DRY_RUN = Set.of(Command.SAVE, Command.VERIFY);

    /** The command line is wrong. The message is one line for standard error. */
    static final class Misuse extends Exception {
        Misuse(String problem) {
            super("etcd-aws: " + problem + " (see etcd-aws --help)");
        }

        Misuse(String problem, Command command) {
            super("etcd-aws: " + problem + " (see etcd-aws " + SettingsReader.spelling(command) + " --help)");
        }
    }

    private CommandLineParser() {}

    static Invocation parse(String... arguments) throws Misuse {
        ParseResult result;
        try {
            result = commandLine().parseArgs(arguments);
        } catch (ParameterException e) {
            throw new Misuse(problem(e));
        }
        Map<Option, Object> options = new EnumMap<>(Option.class);
        for (CommandLine level : result.asCommandLineList()) {
            result = level.getParseResult();
            for (OptionSpec option : result.matchedOptions()) {
                options.putIfAbsent((Option) option.userObject(), option.getValue());
            }
        }
        Command command = (Command) result.commandSpec().userObject();
        if (WITHOUT_DRY_RUN.contains(command) && options.containsKey(Option.DRY_RUN)) {
            throw new Misuse(
                    "snapshot " + SettingsReader.spelling(command)
                            + " always writes files, so it has no dry run. Nothing was changed. Run it without --dry-run",
                    Command.SNAPSHOT);
        }
        return new Invocation(command, options, Optional.ofNullable(result.matchedPositionalValue(0, null)));
    }

    static SandboxOptions sandboxOptions(Invocation invocation) throws Misuse {
        for (Option option : COMMON) {
            if (invocation.has(option)) {
                throw new Misuse(option.longName() + " cannot be used with sandbox", Command.SANDBOX);
            }
        }
        int nodes = invocation.value(Option.NODES, Integer.class).orElse(3);
        if (!Set.of(1, 3, 5, 7).contains(nodes)) {
            throw new Misuse("--nodes must be 1, 3, 5 or 7, not " + nodes, Command.SANDBOX);
        }
        return new SandboxOptions(
                nodes, invocation.value(Option.ETCD, Path.class), invocation.value(Option.SCRIPT, Path.class));
    }

    static String help(Command command) {
        CommandLine root = commandLine();
        CommandLine shown = switch (command) {
            case RUN, SETUP, PLAN, DEFRAG, RESTART_ETCD -> root;
            case DOCTOR, SNAPSHOT -> find(root, command);
            case SAVE, LIST, VERIFY, PRUNE, RESTORE -> find(find(root, Command.SNAPSHOT), command);
            // Without the options that the sandbox does not support.
            case SANDBOX -> new CommandLine(sandbox().name("etcd-aws sandbox").addOption(inherited(Option.HELP, "-h")));
        };
        return shown.getUsageMessage(Ansi.AUTO);
    }

    private static CommandLine find(CommandLine parent, Command command) {
        return Objects.requireNonNull(parent.getSubcommands().get(SettingsReader.spelling(command)));
    }

    static CommandLine commandLine() {
        CommandSpec root = withCommands(
                Command.RUN.spec().name("etcd-aws"),
                Command.SETUP.spec(),
                Command.PLAN.spec(),
                Command.DOCTOR.spec(Option.UPGRADE_TO),
                snapshot(),
                Command.DEFRAG.spec(),
                Command.RESTART_ETCD.spec(),
                sandbox());
        root.usageMessage()
                .synopsisHeading("Usage: ")
                .optionListHeading("%nOptions:%n")
                .commandListHeading("%nCommands:%n")
                .footer(
                        "",
                        "Without plan or --once, etcd-aws runs in periodic mode until SIGTERM.",
                        "Exit codes: 0 success, 1 bug, 2 configuration, 3 instance metadata, 4 group,",
                        "5 AWS, 6 timed out, 7 refused, 8 peers file, 9 etcd refused, 10 doctor found a problem.");
        COMMON.forEach(option -> root.addOption(inherited(option)));
        root.addOption(inherited(Option.VERSION, "-V")).addOption(inherited(Option.HELP, "-h"));
        return new CommandLine(root)
                .setExpandAtFiles(false)
                .registerConverter(OutputFormat.class, CommandLineParser::outputFormat)
                .registerConverter(Duration.class, CommandLineParser::duration)
                .registerConverter(EtcdVersion.class, CommandLineParser::etcdVersion);
    }

    private static CommandSpec snapshot() {
        String target = "A new file, or another location such as s3://bucket/prefix. Default: snapshot.location.";
        String id = "A snapshot's id, as listed. Default: the newest.";
        String source = "The latest snapshot, or this node's own data if that is newer; a snapshot's id,"
                + " as listed; a file; or - for standard input.";
        return withCommands(
                Command.SNAPSHOT.spec(),
                Command.SAVE.spec(Option.IF_UPGRADING).addPositional(argument("0..1", "FILE|URL", target)),
                Command.LIST.spec(),
                Command.VERIFY.spec().addPositional(argument("0..1", "ID", id)),
                Command.PRUNE.spec(),
                Command.RESTORE
                        .spec(Option.AT, Option.REPLACE, Option.YES)
                        .addPositional(argument("1", "latest|ID|FILE|-", source)));
    }

    private static CommandSpec sandbox() {
        return Command.SANDBOX.spec(Option.NODES, Option.ETCD, Option.SCRIPT);
    }

    private static CommandSpec withCommands(CommandSpec parent, CommandSpec... commands) {
        List.of(commands).forEach(command -> parent.addSubcommand(command.name(), command));
        return parent;
    }

    private static OptionSpec inherited(Option option, String... shortNames) {
        return option.spec(shortNames).scopeType(ScopeType.INHERIT).build();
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
        return SettingsReader.constant(OutputFormat.class, text)
                .orElseThrow(() -> new TypeConversionException("'" + text + "' is neither text nor json"));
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
