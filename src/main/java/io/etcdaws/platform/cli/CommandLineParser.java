package io.etcdaws.platform.cli;

import io.etcdaws.model.aws.InstanceId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Finds the command that a command line names, and reads its options. Without annotations, because reflection would slow the start down. */
public final class CommandLineParser {
    /** The word after one of these is never a command. */
    private static final List<String> WITH_VALUE = List.of(
            CommonOptions.CONFIG.name(),
            CommonOptions.OUTPUT.name(),
            CommonOptions.TIMEOUT.name(),
            CommonOptions.GROUP.name(),
            CommonOptions.INSTANCE.name());

    private final CommandTree commands;
    private final List<String> arguments = new ArrayList<>();
    private Command command;

    /** How often {@code --group} stands before the command. After it, some commands have an option of that name. */
    private int groupsFirst;

    public CommandLineParser(CommandTree commands, String... words) {
        this.commands = commands;
        this.command = commands.root();
        String previous = "";
        boolean wantsHelp = false;
        for (String word : words) {
            boolean mayBeCommand = !word.startsWith("-") && !WITH_VALUE.contains(previous);
            Command child = mayBeCommand ? commands.below(command).get(word) : null;
            if (mayBeCommand
                    && word.equals(HelpFormatter.WORD)
                    && (command.usage().name().isEmpty() || command instanceof CommandGroup)) {
                wantsHelp = true;
            } else if (child == null) {
                arguments.add(word);
                groupsFirst +=
                        command.equals(commands.root()) && word.split("=", 2)[0].equals(CommonOptions.GROUP.name())
                                ? 1
                                : 0;
            } else {
                command = child;
            }
            previous = word;
        }
        if (wantsHelp) {
            arguments.removeAll(namesOf(CommonOptions.HELP));
            arguments.add(0, CommonOptions.HELP.name());
        }
    }

    /** Returns the command that the line names, even if the line has wrong options. */
    public Command command() {
        return command;
    }

    /** Returns the requested output format, even if other options are wrong. */
    OutputFormat output() {
        String words = " " + String.join(" ", arguments).toLowerCase(Locale.ROOT);
        return words.contains(" --output json") || words.contains(" --output=json")
                ? OutputFormat.JSON
                : OutputFormat.TEXT;
    }

    public ParsedCommandLine parse() throws UsageException {
        CommandSpec spec = spec(command);
        CommandTree.hiddenOptionsOf(command).forEach(option -> spec.addOption(spec(option)));
        ParseResult result;
        try {
            result = new CommandLine(spec).setExpandAtFiles(false).parseArgs(arguments.toArray(String[]::new));
        } catch (UnmatchedArgumentException e) {
            throw new UsageException(new UnknownWordExplainer(commands, command)
                    .explain(firstLine(e.getUnmatched().getFirst())));
        } catch (MissingParameterException e) {
            throw new UsageException(((OptionSpec) e.getMissing().getFirst()).longestName() + " requires a value");
        } catch (ParameterException e) {
            throw new UsageException(firstLine(String.valueOf(e.getMessage())));
        }
        List<ParsedCommandLine.Given> given = given(result);
        Optional<ParsedCommandLine.Target> target = takeTarget(given);
        return new ParsedCommandLine(
                command,
                given,
                result.matchedPositionals().stream()
                        .map(it -> it.<String>getValue())
                        .toList(),
                target);
    }

    boolean namesGroupFirst() {
        return groupsFirst > 0;
    }

    /** Removes the options that say where the command runs. */
    private Optional<ParsedCommandLine.Target> takeTarget(List<ParsedCommandLine.Given> given) throws UsageException {
        if (groupsFirst > 1) {
            throw new UsageException("name only one group");
        }
        boolean hasOwn = command.usage().options().stream()
                .anyMatch(it -> it.name().equals(CommonOptions.GROUP.name()) && !it.equals(CommonOptions.GROUP));
        Optional<String> group = namesGroupFirst() || !hasOwn ? take(CommonOptions.GROUP, given) : Optional.empty();
        Optional<InstanceId> instance = take(CommonOptions.INSTANCE, given);
        if (instance.isPresent() && group.isEmpty()) {
            throw new UsageException("--instance requires --group NAME before the command");
        }

        return group.map(it -> new ParsedCommandLine.Target(it, instance));
    }

    private static <T> Optional<T> take(Option<T> option, List<ParsedCommandLine.Given> given) throws UsageException {
        Optional<ParsedCommandLine.Given> first =
                given.stream().filter(it -> it.name().equals(option.name())).findFirst();
        first.ifPresent(given::remove);
        try {
            return first.map(it -> option.parser().apply(it.value()));
        } catch (IllegalArgumentException e) {
            throw new UsageException(option.name() + ": " + e.getMessage());
        }
    }

    private static List<ParsedCommandLine.Given> given(ParseResult result) throws UsageException {
        List<ParsedCommandLine.Given> given = new ArrayList<>();
        Map<String, Iterator<String>> values = new HashMap<>();
        for (OptionSpec matched : result.matchedOptions()) {
            Option<?> option = (Option<?>) matched.userObject();
            values.putIfAbsent(option.name(), matched.stringValues().iterator());
            String value = option.isFlag()
                    ? ""
                    : Objects.requireNonNull(values.get(option.name())).next();
            try {
                Objects.requireNonNull(option.parser().apply(value));
            } catch (IllegalArgumentException e) {
                throw new UsageException(option.name() + ": " + firstLine(String.valueOf(e.getMessage())));
            }
            given.add(new ParsedCommandLine.Given(option.name(), value));
        }
        return given;
    }

    /** With the options that its help shows. */
    static CommandSpec spec(Command command) {
        CommandSpec spec = CommandSpec.create().name(command.usage().fullName());
        CommandTree.optionsOf(command).forEach(option -> spec.addOption(spec(option)));
        command.usage()
                .arguments()
                .forEach(argument -> spec.addPositional(PositionalParamSpec.builder()
                        .index(String.valueOf(spec.positionalParameters().size()))
                        .arity("0..1")
                        .type(String.class)
                        .paramLabel(argument.label())
                        .description(argument.description().replace("%", "%%"))
                        .build()));
        return spec;
    }

    private static OptionSpec spec(Option<?> option) {
        Class<?> single = option.isFlag() ? boolean.class : String.class;
        OptionSpec.Builder spec = OptionSpec.builder(namesOf(option).toArray(String[]::new))
                .userObject(option)
                .type(option.repeats() ? single.arrayType() : single)
                .arity(option.isFlag() ? "0" : "1")
                .paramLabel(option.label())
                .description(option.description().replace("%", "%%"));
        option.withoutValue().ifPresent(fallback -> spec.arity("0..1").fallbackValue(fallback));
        return spec.build();
    }

    /** Its name, and its short form if it has one. */
    public static List<String> namesOf(Option<?> option) {
        return switch (option.name()) {
            case "--help" -> List.of("-h", "--help");
            case "--version" -> List.of("-V", "--version");
            default -> List.of(option.name());
        };
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }
}
