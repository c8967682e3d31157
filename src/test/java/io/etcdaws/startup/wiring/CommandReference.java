package io.etcdaws.startup.wiring;

import static java.util.stream.Collectors.joining;

import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandLineParser;
import io.etcdaws.platform.cli.CommandTree;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes docs/reference/commands.md from the same descriptions as the help. */
final class CommandReference {
    private static final String INTRODUCTION = """
            # Commands

            <!-- Generated from the help. Do not edit: CommandReferenceTest says how to write it again. -->

            This page lists the commands of `etcd-aws` with their options. `etcd-aws help COMMAND` and `man etcd-aws` show the same text.
            [Monitoring](../operate/monitoring.md#exit-codes) explains the exit codes, and [Settings](settings.md) lists the settings.""";

    private static final List<Option<?>> EVERYWHERE = List.of(CommonOptions.HELP, CommonOptions.VERSION);
    private static final List<Option<?>> COMMON =
            List.of(CommonOptions.CONFIG, CommonOptions.DRY_RUN, CommonOptions.OUTPUT, CommonOptions.TIMEOUT);

    private CommandReference() {}

    static String of(CommandTree commands) {
        List<String> blocks = new ArrayList<>(List.of(INTRODUCTION, index(commands), "## Common options"));
        blocks.add(
                "Every command takes `--help` and `--version`. Each command names the other common options that it takes.");
        blocks.add(table(
                "option", Stream.concat(COMMON.stream(), EVERYWHERE.stream()).map(CommandReference::row)));
        blocks.add("## Without a command");
        blocks.addAll(describe(commands.root(), commands));
        for (CommandTree.Topic topic : commands.topics().get()) {
            blocks.add("## " + topic.heading());
            if (topic.isInternal()) {
                blocks.add("You need not type these commands. `etcd-aws help COMMAND` shows their options.");
                blocks.add(table(
                        "command",
                        topic.commands().stream()
                                .map(it -> row(it.usage().name(), it.usage().summary()))));
                continue;
            }
            for (Command command : topic.commands()) {
                blocks.add("### " + command.usage().name());
                blocks.addAll(describe(command, commands));
            }
        }
        return String.join("\n\n", blocks) + "\n";
    }

    private static String index(CommandTree commands) {
        return "| topic | commands |\n|---|---|\n| Run | [`--once` and periodic mode](#without-a-command) |\n"
                + commands.topics().get().stream()
                        .filter(topic -> !topic.isInternal())
                        .map(topic -> "| " + topic.heading() + " | " + links(topic.commands()) + " |")
                        .collect(joining("\n"));
    }

    private static String links(List<Command> commands) {
        return commands.stream()
                .map(command -> command.usage().name())
                .map(name -> "[" + name + "](#" + name.replace(' ', '-') + ")")
                .collect(joining(", "));
    }

    private static List<String> describe(Command command, CommandTree commands) {
        CommandUsage usage = command.usage();
        List<Option<?>> options = CommandTree.optionsOf(command);
        List<Option<?>> common = COMMON.stream().filter(options::contains).toList();
        Optional<Command> parent = parentWithSameOptions(command, commands);
        List<Option<?>> inherited = parent.map(CommandReference::ownOptions).orElse(List.of());
        List<String> rows = Stream.concat(
                        usage.arguments().stream().map(it -> row(it.label(), it.description())),
                        ownOptions(command).stream()
                                .filter(option -> !inherited.contains(option))
                                .map(CommandReference::row))
                .toList();

        List<String> blocks = new ArrayList<>(List.of(prose(usage.summary())));
        usage.details().forEach(paragraph -> blocks.add(prose(paragraph)));
        if (!usage.examples().isEmpty()) {
            blocks.add(usage.examples().stream()
                    .map(it -> "# " + it.effect() + "\n" + ("etcd-aws " + it.arguments()).strip())
                    .collect(joining("\n", "```sh\n", "\n```")));
        }
        if (!rows.isEmpty()) {
            blocks.add(table(usage.arguments().isEmpty() ? "option" : "argument or option", rows.stream()));
        }
        parent.ifPresent(it -> blocks.add("It also takes the options of " + links(List.of(it)) + "."));
        if (!common.isEmpty()) {
            blocks.add("Common options: " + names(common) + ".");
        }
        return blocks;
    }

    /** The command with one word less, if this command takes all of its options. */
    private static Optional<Command> parentWithSameOptions(Command command, CommandTree commands) {
        return commands.all().stream()
                .filter(other -> command.usage().name().startsWith(other.usage().name() + " "))
                .filter(other ->
                        !ownOptions(other).isEmpty() && ownOptions(command).containsAll(ownOptions(other)))
                .findFirst();
    }

    private static List<Option<?>> ownOptions(Command command) {
        return CommandTree.optionsOf(command).stream()
                .filter(option -> !COMMON.contains(option) && !EVERYWHERE.contains(option))
                .toList();
    }

    private static String names(List<Option<?>> options) {
        return options.stream().map(option -> "`" + option.name() + "`").collect(joining(", "));
    }

    private static String table(String heading, Stream<String> rows) {
        return "| " + heading + " | meaning |\n|---|---|\n" + rows.collect(joining("\n"));
    }

    private static String row(Option<?> option) {
        String value = option.withoutValue().isPresent() ? "[" + option.label() + "]" : option.label();
        return row((String.join(", ", CommandLineParser.namesOf(option)) + " " + value).strip(), option.description());
    }

    private static String row(String term, String meaning) {
        return "| `" + term.replace("|", "\\|") + "` | " + prose(meaning) + " |";
    }

    /** The help is plain text, so characters that Markdown would interpret are escaped. */
    private static String prose(String text) {
        return text.replaceAll("[\\\\`*<|\\[$~]", "\\\\$0");
    }
}
