package io.etcdaws.startup.wiring;

import static io.etcdaws.released.Specimens.TEXT;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandLineParser;
import io.etcdaws.platform.cli.CommandTree;
import io.etcdaws.platform.cli.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists the command lines that the real parser accepts, and the exit codes. */
public final class PresentCommands {
    /** Shows the type of an option that does not accept every text. */
    private static final List<String> VALUES =
            List.of("text", "json", "90s", "PT90S", "2026-12-17T12:00:00Z", "3.6", "1", "3", "5", "7");

    private PresentCommands() {}

    public static List<String> commandLines() {
        List<String> lines = new ArrayList<>();
        CommandRegistry.ALL.all().forEach(command -> addCommand(command, lines));
        return lines;
    }

    public static List<String> exitCodes() {
        return Stream.of(ExitCode.values())
                .map(code -> code.name() + " " + code.code())
                .toList();
    }

    private static void addCommand(Command command, List<String> lines) {
        String name = command.usage().fullName();
        List<String> forms = accepted(Stream.of(name, name + " " + TEXT));
        lines.addAll(forms);
        Stream.concat(CommandTree.optionsOf(command).stream(), CommandTree.hiddenOptionsOf(command).stream())
                .flatMap(option -> CommandLineParser.namesOf(option).stream())
                .forEach(option ->
                        forms.stream().limit(1).forEach(shortest -> addOption(shortest + " " + option, lines)));
    }

    private static void addOption(String line, List<String> lines) {
        List<String> forms = accepted(Stream.of(line, line + "=" + TEXT));
        lines.addAll(forms.isEmpty() ? accepted(VALUES.stream().map(value -> line + "=" + value)) : forms);
    }

    private static List<String> accepted(Stream<String> lines) {
        return lines.filter(PresentCommands::isAccepted).toList();
    }

    private static boolean isAccepted(String line) {
        try {
            new CommandLineParser(
                            CommandRegistry.ALL,
                            Stream.of(line.split(" ")).skip(1).toArray(String[]::new))
                    .parse();
            return true;
        } catch (UsageException _) {
            return false;
        }
    }
}
