package io.etcdaws.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MainTest {
    private final ByteArrayOutputStream results = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private Map<String, String> environment = Map.of();
    private Main.Runner runner = (invocation, settings) -> fail("nothing was to be run");

    @Test
    void hasThePromisedExitCodes() {
        assertEquals(
                List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10),
                Arrays.stream(ExitCode.values()).map(ExitCode::code).toList());
        assertEquals(7, ExitCode.REFUSED.code());
    }

    @ParameterizedTest
    @CsvSource({
        "'', PERIODIC, true",
        "--once, ONCE, false",
        "plan, PLAN, true",
        "--dry-run, PLAN, true",
        "--once --dry-run, PLAN, false",
        "plan --once, PLAN, false",
        "plan --dry-run, PLAN, true",
    })
    void startsTheRunnerInItsModeAndExitsWithItsCode(String line, Mode mode, boolean periodicRules) {
        environment = Map.of("ETCD_AWS_GROUP_NAME", "blue");
        runner = (invocation, settings) -> {
            assertEquals(mode, invocation.mode());
            assertEquals(mode, settings.reconcile().mode());
            assertEquals(periodicRules, settings.policy().periodic().isPresent());
            assertEquals(Optional.of("blue"), settings.aws().groupName());
            return ExitCode.REFUSED;
        };

        assertEquals(ExitCode.REFUSED, run(line));
        assertEquals("", results.toString(UTF_8) + errors.toString(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"doctor", "defrag --once", "snapshot restore latest --force-new-cluster c1"})
    void theReconcilerOfACommandOnlyObserves(String line) {
        assertEquals(Mode.PLAN, invocation(line).mode());
        assertFalse(invocation(line).usesPeriodicRules());
        assertEquals(Optional.empty(), invocation(line).givenUp());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plan --config /a.conf --output json --timeout 90s --force-new-cluster c1",
                "--config /a.conf --output=JSON plan --timeout=90s --force-new-cluster=c1",
                "--force-new-cluster c1 --timeout PT90S --output json --config=/a.conf plan",
            })
    void takesOptionsBeforeTheCommandAndAfter(String line) {
        Map<Option, Object> options = Map.ofEntries(
                Map.entry(Option.CONFIG, Path.of("/a.conf")),
                Map.entry(Option.OUTPUT, OutputFormat.JSON),
                Map.entry(Option.TIMEOUT, Duration.ofSeconds(90)),
                Map.entry(Option.FORCE_NEW_CLUSTER, "c1"));
        assertEquals(new Invocation(Command.PLAN, options, Optional.empty()), invocation(line));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --force-new-cluster                    | PERIODIC | true  |
            --once --force-new-cluster             | ONCE     | true  |
            --force-new-cluster --once             | ONCE     | true  |
            --force-new-cluster plan               | PLAN     | true  |
            plan --force-new-cluster --output json | PLAN     | true  |
            --force-new-cluster c1 --once          | ONCE     | false | c1
            --force-new-cluster c1 plan            | PLAN     | false | c1
            --once                                 | ONCE     | false |
            # A variable that is not set must not give up any cluster.
            --once --force-new-cluster ''          | ONCE     | false | ""
            --once --force-new-cluster=            | ONCE     | false | ""
            """)
    void forcesANewClusterWithOrWithoutAnId(String line, Mode mode, boolean overrulesTag, @Nullable String givenUp) {
        Settings settings = Settings.load(invocation(line), Map.of());

        assertEquals(mode, settings.reconcile().mode());
        assertEquals(overrulesTag, settings.policy().overrulesTag());
        assertEquals(Optional.ofNullable(givenUp), settings.policy().givenUp());
        assertEquals(overrulesTag, settings.warnings().toString().contains("names no cluster"));
    }

    @Test
    void printsTextWithoutALimitAndForcesNothingByDefault() {
        assertEquals(Map.of(Option.ONCE, true), invocation("--once").options());
        assertEquals(OutputFormat.TEXT, invocation("--once").output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "-h", "plan --help", "--once --help"})
    void showsHelp(String line) {
        String text = shown(line);

        assertTrue(text.startsWith("Usage: etcd-aws"), text);
        String words = "plan --once --dry-run --config=FILE --output --timeout=DURATION --force-new-cluster --version";
        for (String word : arguments(words)) {
            assertTrue(text.contains(word), word);
        }
        assertTrue(text.lines().allMatch(line1 -> line1.length() <= 80), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--version", "-V", "plan --version"})
    void showsTheVersionOfTheBuild(String line) {
        assertTrue(shown(line).matches("etcd-aws \\d+\\.\\d+\\.\\d+\\S*\n"), results::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "--onec, unknown option '--onec'; did you mean --once?",
        "--frobnicate, etcd-aws: unknown option '--frobnicate' (see etcd-aws --help)",
        "plna, unknown command 'plna'; did you mean plan?",
        "frobnicate, unknown command 'frobnicate'",
        "plan extra, unknown command 'extra'",
        "--output xml, 'xml' is neither text nor json",
        "--once --timeout 5, '5' is not a duration with a unit",
        "--once --timeout soon, 'soon' is not a duration",
        "--config, --config",
        "--once --once, only once",
        "@file, unknown command '@file'",
        "--timeout 5s, requires --once or plan",
        "setup, only exists where a package has installed etcd-aws",
    })
    void explainsAnErrorInOneLine(String line, String words) {
        String hint = refusal(line);

        assertTrue(hint.startsWith("etcd-aws: "), hint);
        assertTrue(hint.contains(words), hint);
        assertTrue(hint.endsWith("(see etcd-aws --help)"), hint);
    }

    @Test
    void theSandboxHelpShowsOnlyItsOwnOptions() {
        String help = shown("sandbox --help");
        assertTrue(help.startsWith("Usage: etcd-aws sandbox [-h] "), help);
        assertTrue(help.contains("--nodes"), help);
        assertFalse(help.contains("--once"), help);
    }

    @Test
    void exitsWithTwoForAWrongConfigurationNamingTheKey() {
        environment = Map.of("ETCD_AWS_ETCD_API", "v1");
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
        runner = new ReconcilerRunner(environment, System.out);

        assertEquals(ExitCode.CONFIGURATION, run("--once --dry-run --config " + file));

        String message = errors.toString(UTF_8);
        assertTrue(message.contains("pekko"), message);
        assertTrue(message.contains("--config") || message.contains("some.conf"), message);
    }

    @Test
    void exitsWithOneForABug() {
        runner = (invocation, settings) -> {
            throw new IllegalStateException("a bug, thrown by a test");
        };
        assertEquals(ExitCode.BUG, run("--once"));
    }

    static Invocation invocation(String line) {
        return assertDoesNotThrow(() -> CommandLineParser.parse(arguments(line)));
    }

    private static String[] arguments(String line) {
        return ShellWords.split(line).toArray(String[]::new);
    }

    private ExitCode run(String line) {
        PrintStream out = new PrintStream(results, true, UTF_8);
        return new Main(environment, out, new PrintStream(errors, true, UTF_8), runner).run(arguments(line));
    }

    private String shown(String line) {
        assertEquals(ExitCode.DONE, run(line));
        assertEquals("", errors.toString(UTF_8));
        return results.toString(UTF_8);
    }

    /** The only line of output, which is on standard error. */
    private String refusal(String line) {
        assertEquals(ExitCode.CONFIGURATION, run(line));
        assertEquals("", results.toString(UTF_8));
        String text = errors.toString(UTF_8);
        assertEquals(1, text.lines().count(), text);
        return text.stripTrailing();
    }
}
