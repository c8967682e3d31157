package io.etcdaws.startup.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.setup.commands.SetupArguments;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandTree;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.config.UserTime;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries the spellings of each kind of value on all options of that kind, and what people type first. */
final class EveryOptionTest {
    private final CommandLines program = new CommandLines();

    @BeforeEach
    void closeTheMetadata() {
        program.environment.put("ETCD_AWS_METADATA_ENDPOINT", "http://127.0.0.1:1");
    }

    private static List<Option<?>> options(String label) {
        List<Option<?>> all = CommandRegistry.ALL.all().stream()
                .flatMap(it -> CommandTree.optionsOf(it).stream())
                .filter(it -> it.label().equals(label))
                .toList();
        assertTrue(!all.isEmpty(), label);
        return all;
    }

    private static Object meaning(Option<?> option, String text) {
        Object value = option.parser().apply(text);
        return value instanceof UserTime time ? time.instant() : value;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DURATION        | 90m               | 1h30m; 1H30M; 1.5 hours; PT90M; "90 min"   | 90; 1h30; 1mo; 5m x
            TIME            | 90 minutes ago    | 90m; 1h30m; -90m; now-1.5h                 | 90; 1M; 1M ago; 1 month ago
            TIME            | 2026-12-17T12:00Z | 2026-12-17 13:00 CET; @1797508800          | 01/02/2026; 12:00-13:00
            URL             | file:///mnt/b     | /mnt/b; /mnt/b/; FILE:///mnt/b             | mnt/b; file://mnt/b; file:///b#1
            URL             | s3://b/e          | S3://b/e; arn:aws:s3:::b/e                 | s3://b/e?versionId=1; s3:/b
            BUCKET[/PREFIX] | b/e f             | S3://b/e f; s3://b/e%20f; arn:aws:s3:::b/e f | /mnt/b; https://b/e
            SCHEME          | https             | HTTPS                                      | https:
            """)
    void allOptionsOfAKindUnderstandAndRefuseTheSame(String label, String plain, String same, String refused) {
        for (Option<?> option : options(label)) {
            for (String text : same.split("; ", -1)) {
                assertEquals(meaning(option, plain), meaning(option, text), option.name() + " " + text);
            }
            for (String text : refused.split("; ", -1)) {
                assertThrows(IllegalArgumentException.class, () -> meaning(option, text), option.name() + " " + text);
            }
        }
    }

    @Test
    void sinceAnHourIsAnHourAgo() {
        Option<?> since = options("TIME").stream()
                .filter(it -> it.name().equals("--since"))
                .findFirst()
                .orElseThrow();

        assertEquals(UserTime.parse("an hour ago").instant(), meaning(since, "1h"));
    }

    @ParameterizedTest
    @CsvSource({"5m, 5m", "5min, 5m", "1h, 60m", "1m30s, 90s", "1.5s, 1.5s"})
    void setupReadsItsLimitLikeAnyDuration(String typed, String passed) {
        assertEquals(
                List.of(List.of("--restart-etcd", passed)),
                SetupArguments.in(CommandLines.parse("setup --restart-etcd " + typed)));
    }

    @Test
    void anArgumentIsALocationIfItIsADirectoryWithoutEtcdsData(@TempDir Path directory) throws IOException {
        assertEquals(Optional.of(URI.create("file://" + directory)), SnapshotLocations.parseArgument(directory + "/"));
        assertEquals(Optional.empty(), SnapshotLocations.parseArgument(directory + "/new.db"));
        Files.createDirectory(directory.resolve("member"));
        assertEquals(Optional.empty(), SnapshotLocations.parseArgument(directory.toString()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            restore latest                                         | did you mean snapshot restore?
            version                                                | did you mean --version?
            snapshot restore latest --rev 5                        | did you mean --revision?
            snapshot restore latest --dry                          | did you mean --dry-run?
            unpause                                                | did you mean resume?
            unpase                                                 | did you mean resume?
            status -o json                                         | did you mean --output?
            status --json                                          | did you mean --output json?
            pause 2h                                               | did you mean --for 2h?
            help plna                                              | did you mean plan?
            snapshot restore c1/2026-12-17T120000Z --at 2026-12-17T12:30:00+01:00 --yes | run: etcd-aws snapshot restore latest --at 2026-12-17T11:30:00Z
            snapshot export c1/2026-12-17T120000Z a.db --revision 7 | run: etcd-aws snapshot export latest a.db --revision 7
            snapshot export c1/2026-12-17T120000Z a.db --revision 7@c1 | run: etcd-aws snapshot export latest a.db --revision 7@c1
            snapshot restore latest --revision 7@c1/2026           | 'c1/2026' is not a cluster's id
            snapshot restore latest --revision @c1                 | '' is not a revision
            snapshot prune                                         | nothing is pruned while changes.retention is ambiguous
            snapshot prune --timeout 5M                            | --timeout 5M is read as minutes
            """)
    void saysWhatToTypeInstead(String line, String advice) {
        program.environment.put("ETCD_AWS_CHANGES_RETENTION", "1M");

        assertEquals(ExitCode.CONFIGURATION, program.run(line));
        String printed = advice.replaceFirst("^run: (.*)", "run:\n  $1\n");
        assertTrue(program.errors().contains(printed), program.errors());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void periodicModeIntroducesItselfOnlyAtATerminal(boolean interactive) {
        program.environment.put("ETCD_AWS_ETCD_API", "wrong, so that it ends");
        program.interactive = interactive;

        assertEquals(ExitCode.CONFIGURATION, program.run(""));
        assertEquals(
                interactive,
                program.errors().matches("(?s)etcd-aws: starting periodic mode[^\n]*\n  etcd-aws status\n.*"));
    }

    @ParameterizedTest
    @CsvSource({
        "snapshot restore latest, yes",
        "snapshot restore latest, replace",
        "snapshot restore latest, accept-data-loss",
        "snapshot export latest a.db, accept-data-loss",
        "undo key, yes",
        "undo key, delete-new",
        "--once, force-empty-cluster"
    })
    void noGuessSkipsAConfirmationOrGivesUpData(String command, String option) {
        for (String typed : List.of(
                option, "-" + option.charAt(0), "--" + option + "s", "--" + option.substring(0, option.length() - 1))) {
            assertEquals(ExitCode.CONFIGURATION, program.run(command + " " + typed));
            assertFalse(program.errors().contains("did you mean"), program.errors());
        }
    }
}
