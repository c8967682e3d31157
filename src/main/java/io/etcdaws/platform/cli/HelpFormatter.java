package io.etcdaws.platform.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Formats the text of {@code --help}. */
public final class HelpFormatter {
    /** In place of a command, it means {@code --help}. */
    public static final String WORD = "help";

    private HelpFormatter() {}

    public static String of(Command command, CommandTree commands) {
        CommandUsage usage = command.usage();
        CommandSpec spec = CommandLineParser.spec(command);

        List<String> description = new ArrayList<>(List.of("", literal(usage.summary())));
        List<String> footer = new ArrayList<>();
        // A reader looks for the commands first.
        boolean hasCommands = !commands.below(command).isEmpty();
        usage.details().forEach(it -> (hasCommands ? footer : description).addAll(List.of("", literal(it))));
        if (hasCommands) {
            spec.usageMessage().customSynopsis(usage.fullName() + " [COMMAND] [OPTIONS]");
        }
        spec.usageMessage()
                .description(description.toArray(String[]::new))
                .footer(footer.toArray(String[]::new))
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .parameterListHeading(usage.arguments().size() == 1 ? "%nArgument:%n" : "%nArguments:%n");
        CommandLine line = new CommandLine(spec);
        line.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
                        help -> listBelow(command, commands, help) + "\nOptions:\n");
        return line.getUsageMessage(Ansi.OFF) + examples(usage);
    }

    private static String listBelow(Command parent, CommandTree commands, CommandLine.Help help) {
        Set<String> words = commands.below(parent).keySet();
        int width = words.stream().mapToInt(String::length).max().orElse(0);
        StringBuilder text = new StringBuilder();
        for (CommandTree.Topic topic : commands.topics().get()) {
            Map<String, String> rows = new LinkedHashMap<>();
            new CommandTree(parent, () -> List.of(topic))
                    .below(parent)
                    .forEach((word, child) -> rows.put(
                            word + " ".repeat(width - word.length()),
                            child.usage().summary()));
            if (!rows.isEmpty() && topic.isInternal()) {
                text.append("\n" + topic.heading() + ":\n  "
                        + rows.keySet().stream().map(String::strip).collect(Collectors.joining(", ")) + "\n");
            } else if (!rows.isEmpty()) {
                text.append("\n" + (parent.usage().name().isEmpty() ? topic.heading() : "Commands") + ":\n"
                        + help.createTextTable(rows));
            }
        }
        return text.toString();
    }

    /** Not wrapped, so that they can be copied. */
    private static String examples(CommandUsage usage) {
        StringBuilder text = new StringBuilder(usage.examples().isEmpty() ? "" : "\nExamples:\n");
        usage.examples()
                .forEach(it ->
                        text.append("  # " + it.effect() + "\n  " + ("etcd-aws " + it.arguments()).strip() + "\n"));
        return text.toString();
    }

    private static String literal(String text) {
        return text.replace("%", "%%");
    }
}
