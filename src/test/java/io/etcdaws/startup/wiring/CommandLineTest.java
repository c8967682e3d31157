package io.etcdaws.startup.wiring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandGroup;
import io.etcdaws.platform.cli.CommandLineParser;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandTree;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
final class CommandLineTest {
    private final CommandLines program = new CommandLines();

    @Test
    void hasThePromisedExitCodes() {
        assertEquals(
                List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10),
                Arrays.stream(ExitCode.values()).map(ExitCode::code).toList());
        assertEquals(7, ExitCode.REFUSED.code());
    }

    @Test
    void aRestoreSaysFirstWhichZoneItTookForATime() {
        CommandLines lines = new CommandLines();
        // Ends at the next step, because no data directory is set.
        assertEquals(ExitCode.CONFIGURATION, lines.run("snapshot restore latest --at '2026-12-17 12:00' --dry-run"));
        assertTrue(
                lines.results().contains("assuming this machine's time zone " + ZoneId.systemDefault()),
                lines.results());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plan --config /a.conf --output json --timeout 90s --force-empty-cluster c1",
                "--config /a.conf --output=JSON plan --timeout=90s --force-empty-cluster=c1",
                "--force-empty-cluster c1 --timeout PT90S --output json --config=/a.conf plan",
            })
    void takesOptionsBeforeTheCommandAndAfter(String line) {
        ParsedCommandLine parsedCommandLine = CommandLines.parse(line);

        assertEquals("plan", parsedCommandLine.command().usage().name());
        assertEquals(Optional.of(Path.of("/a.conf")), parsedCommandLine.value(CommonOptions.CONFIG));
        assertEquals(OutputFormat.JSON, parsedCommandLine.output());
        assertEquals(Optional.of(Duration.ofSeconds(90)), parsedCommandLine.value(CommonOptions.TIMEOUT));
        assertEquals(Optional.of("c1"), parsedCommandLine.value(CommonOptions.FORCE_EMPTY_CLUSTER));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --force-empty-cluster                    | PERIODIC | true  |
            --once --force-empty-cluster             | ONCE     | true  |
            --force-empty-cluster --once             | ONCE     | true  |
            --force-empty-cluster plan               | PLAN     | true  |
            plan --force-empty-cluster --output json | PLAN     | true  |
            --force-empty-cluster c1 --once          | ONCE     | false | c1
            --force-empty-cluster c1 plan            | PLAN     | false | c1
            --once                                   | ONCE     | false |
            # A variable that is not set must not give up any cluster.
            --once --force-empty-cluster ''          | ONCE     | false | ""
            --once --force-empty-cluster=            | ONCE     | false | ""
            """)
    void forcesAnEmptyClusterWithOrWithoutAnId(String line, Mode mode, boolean overrulesTag, @Nullable String givenUp) {
        Settings settings = Settings.load(RunCommand.overrides(mode, CommandLines.parse(line)), Map.of());

        assertEquals(!line.contains("--once"), settings.policy().periodic().isPresent());
        assertEquals(overrulesTag, settings.policy().bootstrap().overrulesTag());
        assertEquals(Optional.ofNullable(givenUp), settings.policy().bootstrap().givenUp());
        assertEquals(overrulesTag, settings.warnings().toString().contains("names no cluster"));
    }

    static Stream<String> names() {
        return CommandRegistry.ALL.all().stream().map(command -> command.usage().name());
    }

    @ParameterizedTest
    @MethodSource("names")
    void everyCommandHasItsOwnHelpAndExamplesThatItAccepts(String name) {
        Command command = CommandLines.parse(name).command();
        String help = shown(name + " --help");
        assertEquals(help, shown("help " + name));

        String next = CommandRegistry.ALL.below(command).isEmpty() ? " [OPTIONS]" : " [COMMAND] [OPTIONS]";
        assertTrue(help.startsWith("Usage: " + command.usage().fullName() + next), help);
        assertTrue(command instanceof CommandGroup || help.contains("\nExamples:\n"), help);
        for (CommandUsage.Example example : command.usage().examples()) {
            String line = example.arguments().replaceFirst(" [|<>].*", "");
            assertEquals(name, CommandLines.parse(line).command().usage().name());
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void theManualAndTheCompletionHaveEveryCommandWithItsOptions(String name) {
        Command command = CommandLines.parse(name).command();
        String manual = shown("manual").replace("\\-", "-");
        String section = manual.split("(?m)^\\.SH " + command.usage().fullName() + "\n", -1)[1]
                .split("\n\\.SH", -1)[0];
        String words = shown("completion")
                .lines()
                .filter(line -> line.contains("[\"" + command.usage().fullName() + "\"]="))
                .findFirst()
                .orElseThrow();

        for (Option<?> option : CommandTree.optionsOf(command)) {
            assertTrue(section.contains("\\fB" + option.name()), section);
            assertTrue(words.contains(option.name()), words);
        }
    }

    @ParameterizedTest
    @CsvSource({"snapshot re, restore", "snapshot restore --rep, --replace", "do, doctor"})
    void bashCompletesCommandsAndOptions(String typed, String expected) throws Exception {
        String script = shown("completion") + "COMP_WORDS=(etcd-aws " + typed
                + "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _etcd_aws; echo \"${COMPREPLY[*]}\"";
        Process bash = new ProcessBuilder("bash", "-c", script)
                .redirectErrorStream(true)
                .start();

        assertEquals(expected + "\n", new String(bash.getInputStream().readAllBytes(), UTF_8));
    }

    @Test
    void theHelpGroupsTheCommands() {
        assertEquals(
                List.of(
                        "Look:",
                        "Back up and restore:",
                        "Maintain:",
                        "Install:",
                        "Used by units and scripts:",
                        "Options:",
                        "Examples:"),
                shown("help")
                        .lines()
                        .filter(line -> line.matches("[A-Z][a-z ]+:"))
                        .toList());
        assertTrue(shown("help").contains("scripts:\n  metrics, audit, data-id, manual, completion\n"));
        assertTrue(
                shown("certificates --help").contains("scripts:\n  refresh, restart-etcd, restrict, offer, check\n"));
        assertEquals(shown("snapshot --help"), shown("snapshot help"));
        assertEquals(Optional.of("help"), CommandLines.parse("history help").argument());
    }

    @Test
    void keepsTheOrderOfOptionsThatRepeat() throws UsageException {
        Option<String> set = Option.text("--set", "PAIR", "").repeatable();
        Option<Boolean> again = Option.flag("--again", "").repeatable();
        Command command = new CommandGroup(CommandUsage.of("", "").withOptions(set, again));
        String[] line = "--set a --again --set=b --again".split(" ", -1);

        ParsedCommandLine parsedCommandLine = new CommandLineParser(new CommandTree(command, List::of), line).parse();

        assertEquals(
                List.of("--set a", "--again ", "--set b", "--again "),
                parsedCommandLine.given().stream()
                        .map(it -> it.name() + " " + it.value())
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "-h", "--once --help", "help", "help help", "help -h", "--once help"})
    void showsHelp(String line) {
        String text = shown(line);

        assertTrue(text.startsWith("Usage: etcd-aws [COMMAND] [OPTIONS]\n"), text);
        assertTrue(text.indexOf("\n  status ") < text.indexOf("Exit codes:"), text);
        String words =
                "plan --once --dry-run --config=FILE --output --timeout=DURATION --force-empty-cluster --version";
        for (String word : words.split(" ", -1)) {
            assertTrue(text.contains(word), word);
        }
        assertTrue(text.lines().allMatch(shown -> shown.length() <= 80), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--version", "-V", "plan --version"})
    void showsTheVersionOfTheBuild(String line) {
        assertTrue(
                shown(line).matches("etcd-aws \\d+\\.\\d+\\.\\d+\\S* \\(commit ([0-9a-f]{8}|unknown)\\)\n"),
                program::results);
    }

    @ParameterizedTest
    @CsvSource({
        "--onec, unknown option '--onec'; did you mean --once?",
        "--frobnicate, etcd-aws: unknown option '--frobnicate' (see etcd-aws --help)",
        "plna, unknown command 'plna'; did you mean plan?",
        "frobnicate, unknown command 'frobnicate'",
        "plan extra, unexpected argument 'extra' (see etcd-aws plan --help)",
        "defrag --yes, unknown option '--yes'",
        "snapshot list --replace, unknown option '--replace' (see etcd-aws snapshot list --help)",
        "sandbox --dry-run, unknown option '--dry-run'",
        "snapshot, snapshot needs a command: save",
        "snapshot restore, name the data to restore",
        "snapshot restore c1/2026-12-17T120000Z --at 2026-12-17T12:00:00Z, --at only works with latest",
        "snapshot restore latest --at 01/02/2026, '01/02/2026' is not a time",
        "snapshot save https://my-bucket/etcd, cannot save to 'https://my-bucket/etcd'",
        "snapshot save s3:/my-bucket, cannot save to",
        "snapshot save -, cannot save to '-'",
        "--output xml, 'xml' is neither text nor json",
        "--once --timeout 5, '5' is not a duration with a unit",
        "--once --timeout soon, 'soon' is not a duration",
        "--config, --config",
        "--once --once, only once",
        "@file, unknown command '@file'",
        "--timeout 5s, requires --once or plan",
    })
    void explainsAnErrorInOneLine(String line, String words) {
        String hint = refusal(line);

        assertTrue(hint.startsWith("etcd-aws: "), hint);
        assertTrue(hint.contains(words), hint);
        assertTrue(hint.matches(".* \\(see etcd-aws [a-z -]*--help\\)(\\. To fix: .*:\n  etcd-aws .*)?"), hint);
    }

    /** etcd's flag {@code --force-new-cluster} keeps the data, so its user must not be led to the option that gives the data up. */
    @ParameterizedTest
    @CsvSource({
        "snapshot list --once, --once",
        "snapshot restore latest --force-empty-cluster, --force-empty-cluster",
        "--once --force-new-cluster, --force-new-cluster",
        "plan --force-new-cluster=c1, --force-new-cluster"
    })
    void refusesAnOptionThatTheCommandDoesNotHaveWithoutAGuess(String line, String option) {
        assertEquals(ExitCode.CONFIGURATION, program.run(line));

        assertTrue(program.errors().contains("unknown option '" + option + "' (see "), program.errors());
    }

    @Test
    void exitsWithTwoForAWrongConfigurationNamingTheKey() {
        program.environment.put("ETCD_AWS_ETCD_API", "v1");
        String error = refusal("--once");
        assertTrue(error.startsWith("etcd-aws: configuration error: etcd-aws.etcd.api is 'v1'"), error);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pekko = 5",
                "pekko.actor.default-dispatcher = 5",
                "pekko.http.client.connecting-timeout = blah",
                "pekko.loggers = [no.such.Logger]",
                "pekko.logging-filter = no.such.Filter",
            })
    void refusesALibraryConfigurationThatCannotBeUsed(String line, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("some.conf"), line);

        assertEquals(ExitCode.CONFIGURATION, program.run("--once --dry-run --config " + file));

        String message = program.errors();
        assertTrue(message.contains("pekko"), message);
        assertTrue(message.contains("--config") || message.contains("some.conf"), message);
    }

    @Test
    void aWrongOptionIsAlsoReportedAsJson() {
        assertEquals(ExitCode.CONFIGURATION, program.run("snapshot list --nope --output json"));
        assertEquals(2, program.json().getAsJsonObject().get("exitCode").getAsInt());
    }

    @Test
    void exitsWithOneForABug() {
        Command broken = new ReadOnlyCommand() {
            @Override
            public CommandUsage usage() {
                return CommandUsage.of("", "");
            }

            @Override
            public CommandReport run(CommandSession session) {
                throw new IllegalStateException("a bug, thrown by a test");
            }
        };
        CommandLines run = new CommandLines(new CommandTree(broken, List::of));

        assertEquals(ExitCode.BUG, run.run("--output json"));
        assertEquals(1, run.json().getAsJsonObject().get("exitCode").getAsInt());
    }

    private String shown(String line) {
        assertEquals(ExitCode.DONE, program.run(line));
        assertEquals("", program.errors());
        return program.results();
    }

    /** The only line of output, which is on standard error. An advised command may follow on its own line. */
    private String refusal(String line) {
        assertEquals(ExitCode.CONFIGURATION, program.run(line));
        assertEquals("", program.results());
        String text = program.errors();
        assertEquals(1, text.lines().filter(it -> !it.startsWith("  etcd-aws ")).count(), text);
        return text.stripTrailing();
    }
}
