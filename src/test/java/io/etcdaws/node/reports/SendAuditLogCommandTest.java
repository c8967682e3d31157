package io.etcdaws.node.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class SendAuditLogCommandTest {
    private static final String FIRST = "audit {\"why\":\"it \\\\ ended\",\"members\":[\"ü\"]}";

    private final CommandLines commandLines =
            new CommandLines(() -> List.of(new SendAuditLogCommand(Duration.ofMillis(10))));
    private final FakeCloudWatch aws = new FakeCloudWatch(commandLines);

    @TempDir
    Path directory;

    private FakeTools tools() {
        return new FakeTools(directory.resolve("bin"), commandLines);
    }

    private Path cursor() {
        return directory.resolve("audit.cursor");
    }

    /** The first line is in the journal. The second one comes while it is followed, and has a control character. */
    @BeforeEach
    void fillTheJournal() throws IOException {
        String entry =
                "cat <<'END'\n{\"__CURSOR\":\"s=%d\",\"__REALTIME_TIMESTAMP\":\"%<d000999\",\"MESSAGE\":%s}\nEND\n";
        tools().add(
                        "journalctl",
                        "case \"$*\" in *--follow\\ --after-cursor=s=1) " + entry.formatted(2, "[97,27,195,188]")
                                + ";; *--follow*) ;; *--after-cursor=*) exit 1 ;; *) "
                                + entry.formatted(1, new JsonPrimitive(FIRST)) + "esac");
        commandLines.environment.put("ETCD_AWS_AUDIT_LOG", "/log");
        commandLines.environment.put("STATE_DIRECTORY", directory.toString());
    }

    @AfterEach
    void close() {
        aws.close();
    }

    /** The group, stream, time and message of each call. */
    private List<String> sent() {
        return aws.server.requests().stream()
                .map(request -> JsonParser.parseString(request.body()).getAsJsonObject())
                .map(call -> {
                    JsonObject event = call.getAsJsonArray("logEvents").get(0).getAsJsonObject();
                    return Stream.of(
                                    call.get("logGroupName"),
                                    call.get("logStreamName"),
                                    event.get("timestamp"),
                                    event.get("message"))
                            .map(JsonElement::getAsString)
                            .collect(Collectors.joining(" "));
                })
                .toList();
    }

    @Test
    void eachLineIsSentOnceToEachLogGroup() throws IOException {
        commandLines.environment.put("AUDIT_LOG_COPY", "/copy");
        assertEquals(ExitCode.DONE, commandLines.run("audit"));
        assertEquals(ExitCode.DONE, commandLines.run("audit"));
        assertEquals(
                List.of(
                        "/log audit 1000 " + FIRST,
                        "/copy audit 1000 " + FIRST,
                        "/log audit 2000 a\u001bü",
                        "/copy audit 2000 a\u001bü"),
                sent());
        assertEquals("s=2\n", Files.readString(cursor()));
    }

    @Test
    void aLineIsRepeatedUntilAwsAcceptsItAndOnlyThenRemembered() {
        List<Boolean> remembered = new CopyOnWriteArrayList<>();
        aws.server.otherwise(_ -> {
            remembered.add(Files.exists(cursor()));
            return remembered.size() < 3 ? FakeCloudWatch.answer(403, "{}") : FakeCloudWatch.answer(200, "{}");
        });
        assertEquals(ExitCode.DONE, commandLines.run("audit"));
        assertEquals(List.of(false, false, false, true), remembered);
        assertTrue(
                commandLines
                        .errors()
                        .matches("(cannot send an audit line to /log .*logs:PutLogEvents was denied.*\n){2}"),
                commandLines.errors());
    }

    @Test
    void aLineThatIsTooOldIsReportedAndBlocksNoOther() {
        aws.server.otherwise(FakeCloudWatch.answer(200, "{\"rejectedLogEventsInfo\":{\"tooOldLogEventEndIndex\":1}}"));
        commandLines.run("audit");
        assertEquals(2, sent().size());
        assertTrue(
                commandLines.errors().contains("has dropped the audit line of 1970-01-01T00:00:01"),
                commandLines.errors());
    }

    @Test
    void aDryRunShowsTheUnsentLinesAndDoesNotFollow() throws IOException {
        assertEquals(ExitCode.DONE, commandLines.run("audit --dry-run"));
        assertEquals("would send to /log:\n" + FIRST + "\nnothing was changed\n", commandLines.results());
        assertFalse(Files.exists(cursor()));
        Files.writeString(cursor(), "s=2\n");
        assertEquals(ExitCode.DONE, commandLines.run("audit --dry-run"));
        assertEquals("no audit line waits to be sent\nnothing was changed\n", commandLines.results());
        assertEquals(List.of(), sent());
        assertFalse(tools().calls().toString().contains("--follow"));
    }

    @Test
    void aLinkInPlaceOfTheCursorIsNotFollowed() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "password");
        Files.createSymbolicLink(cursor(), secret);
        commandLines.run("audit");
        assertEquals("password", Files.readString(secret));
        assertFalse(tools().calls().toString().contains("password"));
    }

    @Test
    void aFailureOfJournalctlIsNoEmptyJournal() throws IOException {
        tools().add("journalctl", "echo Failed to seek to cursor >&2; exit 1");
        assertEquals(1, commandLines.run("audit --output json").code());
        assertTrue(commandLines.results().contains("exit code 1: Failed to seek to cursor"), commandLines.results());
    }
}
