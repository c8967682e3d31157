package io.etcdaws.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandGroup;
import io.etcdaws.platform.cli.CommandRunner;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.Terminal;
import io.etcdaws.remote.rules.Placement;
import io.etcdaws.remote.rules.RemoteLine;
import io.etcdaws.remote.rules.RemoteLineRules;
import io.etcdaws.startup.wiring.CommandLines;
import io.etcdaws.startup.wiring.CommandRegistry;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing here reaches AWS. */
class RemoteRefusalTest {
    private final CommandLines lines = new CommandLines();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
    certificates authority                              | run it on this machine
    certificates client shop                            | --authority secretsmanager:SECRET
    history /a --values                                 | no value of etcd
    undo /a --revision 5 --values                       | no value of etcd
    setup --again --set AWS_SECRET_ACCESS_KEY=hunter2   | no password
    setup --again --set HTTPS_PROXY=me:hunter2@proxy    | no password
    setup --again --settings 'A=1 DB_PASSWORD=hunter2'  | no password
    setup --again --etcd https://host/etcd?sign=hunter2 | no signed URL
    snapshot save /dev/stdout --instance i-00000001     | s3:// URL
    snapshot export latest /proc/self/fd/1              | s3:// URL
    snapshot restore -                                  | s3:// URL
    snapshot restore ./etcd.db --instance i-00000001    | cannot use the file ./etcd.db
    snapshot restore /var/tmp/etcd.db                   | --instance ID
    snapshot save etcd.db                               | cannot use the file
    doctor --config my.conf                             | cannot use the file
    metrics                                             | does not run through --group
    ""                                                  | etcd-aws --group etcd status
    """)
    void itRefusesWithTheWayThatWorks(String line, String way) {
        assertEquals(ExitCode.CONFIGURATION, lines.run("--group etcd --output json " + line));

        assertTrue(lines.results().contains(way), lines.results());
        assertFalse((lines.results() + lines.errors()).contains("hunter2"), lines.results());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "snapshot restore before-migration",
                "snapshot restore c1/2026-01-01T120000Z",
                "snapshot restore s3://bucket/dev/etcd",
                "undo https://a:b@c/?d=e",
                "snapshot save s3://bucket/prefix"
            })
    void ordinaryLinesPass(String line) {
        int split = line.lastIndexOf(' ');
        RemoteLine typed = new RemoteLine(line.substring(0, split), List.of(line.substring(split + 1)), List.of());

        assertEquals(Optional.empty(), new RemoteLineRules(typed, "etcd", Optional.empty()).refusal());
    }

    @Test
    void eachCommandOfOperatorsHasAPlacementOrAReasonToLackOne() {
        Set<String> without = CommandRegistry.ALL.topics().get().stream()
                .filter(it -> !it.isInternal())
                .flatMap(it -> it.commands().stream())
                .filter(it -> !(it instanceof CommandGroup))
                .map(it -> it.usage().name())
                .filter(it ->
                        Placement.of(new RemoteLine(it, List.of(), List.of())).isEmpty())
                .collect(Collectors.toSet());

        assertEquals(Set.of("certificates authority", "certificates client", "sandbox"), without);
    }

    @ParameterizedTest
    @CsvSource({
        "--group g status, g",
        "--group=g setup --again --group own, g",
        "doctor --group g, g",
        "--group status doctor, status",
        "status --group g, ",
        "setup --group own, "
    })
    void afterTheCommandItsOwnOptionWins(String line, @Nullable String group) {
        assertEquals(
                Optional.ofNullable(group), CommandLines.parse(line).target().map(ParsedCommandLine.Target::group));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "doctor",
                "snapshot save --name a",
                "snapshot restore latest",
                "undo /a --revision 5",
                "pause",
                "defrag",
                "restart-etcd",
                "certificates rotate",
                "setup --again"
            })
    void offAnInstanceACommandShowsItsLineWithTheGroup(String line) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(printed, true, UTF_8);

        ExitCode code = new CommandRunner(
                        CommandRegistry.ALL,
                        Map.of(),
                        new Terminal(InputStream.nullInputStream(), stream, stream, false),
                        () -> true)
                .run((line + " --output json").split(" "));

        assertEquals(ExitCode.METADATA, code);
        assertTrue(printed.toString(UTF_8).contains("etcd-aws --group NAME " + line), printed.toString(UTF_8));
    }
}
