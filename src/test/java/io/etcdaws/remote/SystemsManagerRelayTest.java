package io.etcdaws.remote;

import static io.etcdaws.remote.RemoteFixture.FIRST;
import static io.etcdaws.remote.RemoteFixture.SECOND;
import static io.etcdaws.remote.RemoteFixture.THIRD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandRunner;
import io.etcdaws.platform.cli.Terminal;
import io.etcdaws.platform.config.UserTime;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import io.etcdaws.startup.wiring.CommandRegistry;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the operator's side against the emulated Systems Manager, and job.sh in a real shell. */
@Tag("slow")
class SystemsManagerRelayTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final String RESTORE = "snapshot restore latest --yes --instance " + FIRST;

    @TempDir
    Path directory;

    private RemoteFixture operator;

    @BeforeEach
    void start() throws IOException {
        operator = new RemoteFixture(directory, KIT.system());
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    @AfterAll
    static void stopActors() {
        KIT.shutdownTestKit();
    }

    private void assertSaid(String text) {
        assertTrue(operator.lines.errors().contains(text), operator.lines.errors());
    }

    private void assertFails(String line, int code, String text) {
        assertEquals(code, operator.run(line + " --output json"), operator.lines.results());
        assertTrue(
                operator.lines
                        .json()
                        .getAsJsonObject()
                        .get("error")
                        .getAsString()
                        .contains(text),
                operator.lines.results());
    }

    @Test
    void itPassesOnBothStreamsAndTheExitCodeAndNamesTheInstance() throws IOException {
        operator.script("status", "echo out; echo err >&2; exit 10");

        assertEquals(10, operator.run("status"));

        assertEquals("out\n", operator.lines.results());
        assertEquals("etcd-aws: running on " + FIRST + "\nerr\n", operator.lines.errors());
    }

    @Test
    void argumentsStayText() {
        String key = "-it's \"$(touch /tmp/x)\" `id` {{ssm:/secret}} \\ ü\nnext *";

        assertEquals(
                0,
                operator.run("history --instance " + FIRST + " -- " + ShellCommand.quote(key)),
                operator.lines.errors());

        assertEquals("[history][--][" + key + "]", operator.lines.results());
    }

    @Test
    void longOutputArrivesWhole() throws IOException {
        Random random = new Random(1);
        String text = Stream.generate(() -> "ü" + random.nextLong()).limit(5000).collect(Collectors.joining("\n"));
        Files.writeString(directory.resolve("text"), text);
        operator.script("status", "cat ../text; head -n 800 ../text >&2");

        assertEquals(0, operator.run("status"));

        assertEquals(text, operator.lines.results());
        assertEquals(801, operator.lines.errors().lines().count());
    }

    @ParameterizedTest
    @CsvSource({"'y\n', got yes", "'hunter2\n', got no", "'', got"})
    void aQuestionIsAskedHereAfterItsPlan(String typed, String received) throws IOException {
        operator.script("undo", "echo plan; printf 'Put back? [y/N] '; read -r answer; echo got $answer");
        operator.lines.input = typed;

        assertEquals(0, operator.run("undo /a --revision 5 --instance " + FIRST));

        assertEquals("plan\nPut back? [y/N] " + received + "\n", operator.lines.results());
    }

    @Test
    void aRequestWhoseAnswerIsLostIsNotSentAgain() throws IOException {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        operator.aws.failApis(action -> action.equals("SendCommand") && isFirst.getAndSet(false)
                ? EmulatedOutage.GARBAGE
                : EmulatedOutage.NONE);
        operator.delivers = script -> {
            await().pollDelay(Duration.ofMillis(RemoteFixture.starts(script, "restore") ? 0 : 500))
                    .until(() -> true);
            return true;
        };

        assertEquals(0, operator.run(RESTORE));

        assertEquals(1, operator.calls().size());
        assertEquals(
                1,
                operator.scripts.stream()
                        .filter(it -> RemoteFixture.starts(it, "restore"))
                        .count());
    }

    @Test
    void aRequestThatArrivesLateRunsNothing() throws IOException {
        operator.delivers = _ -> operator.scripts.size() > 1;

        assertEquals(0, operator.run(RESTORE));
        operator.agentOf(FIRST).run(operator.scripts.getFirst()).join();

        assertEquals(1, operator.calls().size());
    }

    /** The operator's credentials end while the command runs. */
    private void interrupt(String line) {
        operator.delivers = script -> {
            if (RemoteFixture.starts(script, line.split(" ", 2)[0])) {
                operator.aws.failApis(_ -> EmulatedOutage.DENIED);
            }
            return true;
        };
        assertFails(line, 5, "Run the same line again");
        operator.delivers = _ -> true;
        operator.aws.failApis(_ -> EmulatedOutage.NONE);
    }

    @Test
    void theSameLineFindsTheWorkAgainAndThenIsANewOne() throws IOException {
        operator.script("snapshot", "sleep 2; echo '{\"done\": true}'");
        interrupt(RESTORE);

        assertEquals(0, operator.run(RESTORE + " --output json"));
        assertSaid("so it is not sent again");
        assertEquals("{\"done\": true}\n", operator.lines.results());
        assertEquals(1, operator.calls().size());

        assertEquals(0, operator.run(RESTORE + " --output json"));
        assertEquals(2, operator.calls().size());
    }

    @Test
    void anOutdatedResultIsNoSuccess() throws IOException {
        interrupt(RESTORE);
        assertEquals(0, operator.run("resume"));

        assertFails(RESTORE, 7, "Nothing was sent now");

        assertEquals(2, operator.calls().size());
    }

    @Test
    void anUndoThatHasEndedSaysNothingAboutTheKeysNow() throws IOException {
        String undo = "undo /a --revision 5 --yes --instance " + FIRST;
        operator.script("undo", "echo '{\"written\": 1}'");
        interrupt(undo);

        assertFails(undo, 7, "has ended with the exit code 0");

        assertTrue(operator.lines.results().contains("\"written\": 1"), operator.lines.results());
        assertEquals(1, operator.calls().size());
    }

    @Test
    void outputThatCannotBeWrittenIsNoSuccess() throws IOException {
        try (PrintStream full = new PrintStream(new FileOutputStream("/dev/full"), true, UTF_8)) {
            Terminal terminal = new Terminal(InputStream.nullInputStream(), full, full, false);

            assertEquals(
                    ExitCode.PEERS_FILE,
                    new CommandRunner(CommandRegistry.ALL, operator.lines.environment, terminal)
                            .run("--group", "etcd", "status"));
        }
    }

    @Test
    void aRebootIsNoSuccessAndRepeatsNothing() throws IOException {
        operator.script("snapshot", "sleep 100");
        interrupt(RESTORE);
        await().until(() -> !operator.calls().isEmpty());
        operator.agentOf(FIRST).powerOff();

        assertFails(RESTORE, 1, "has ended without a result");

        assertEquals(1, operator.calls().size());
    }

    @Test
    void aVisitEndsWithTheLeaderAndGivesOneDocument() throws IOException {
        operator.showMembers("leader", "follower", "follower");
        operator.script("restart-etcd", "echo '{\"steps\": []}'");

        assertEquals(0, operator.run("restart-etcd --output json"));

        assertEquals(
                List.of(SECOND, THIRD, FIRST),
                operator.calls().stream().map(it -> it.split(" ", 2)[0]).toList());
        assertEquals(
                3,
                operator.lines
                        .json()
                        .getAsJsonObject()
                        .getAsJsonArray("members")
                        .size());
    }

    @Test
    void theStagesOfTlsGetPassesUntilOneChangesNoUrl() throws IOException {
        String plan = RemoteFixture.plan(1, "follower", "follower", "leader")
                .replace(
                        "\"healthy\":true",
                        "\"healthy\":true,\"members\":[{\"peerUrls\":[\"'$(head -4 ../calls | grep -c .)'\"],\"clientUrls\":[]}]");
        operator.script("plan", "touch ../calls; " + plan);

        assertEquals(0, operator.run("tls enable"));
        assertEquals(9, operator.calls().size());
    }

    @Test
    void aVisitStopsAtTheFirstFailure() throws IOException {
        operator.script(SECOND + "/setup", "exit 1");

        assertEquals(1, operator.run("setup --again --etcd-set ETCD_SNAPSHOT_COUNT=x"));

        assertSaid("Done: " + FIRST + ". Not touched: " + THIRD);
        assertEquals(
                SECOND + " setup --again --etcd-set ETCD_SNAPSHOT_COUNT=x --restart-etcd 5m",
                operator.calls().getLast());
    }

    @Test
    void aVisitDoesNotGoOnWhileAMemberIsDown() throws IOException {
        operator.showMembers("follower", "down", "leader");

        assertFails("restart-etcd --timeout 1s", 6, "etcd is not healthy on " + SECOND);

        assertEquals(List.of(SECOND + " restart-etcd --timeout 1s --output json"), operator.calls());
    }

    @Test
    void anInterruptedVisitGoesOnWithTheNextMember() throws IOException {
        interrupt("restart-etcd");

        assertEquals(0, operator.run("restart-etcd --output json"));

        assertEquals(
                List.of(FIRST, SECOND, THIRD),
                operator.calls().stream().map(it -> it.split(" ", 2)[0]).toList());
    }

    @Test
    void aRestoreRunsWhereTheNewestDataIsAndAnUndoOnAHealthyMember() throws IOException {
        operator.script(FIRST + "/plan", RemoteFixture.plan(0, "down", "down", "follower"));
        operator.script(SECOND + "/plan", RemoteFixture.plan(9));
        operator.script(THIRD + "/plan", RemoteFixture.plan(8));

        operator.run("snapshot restore latest");
        assertSaid("running on " + SECOND + ", which has the newest data");
        operator.run("undo /a --revision 5");
        assertSaid("running on " + THIRD + ", a healthy member");
    }

    @Test
    void itNamesWhatIsMissing() throws IOException {
        operator.offline.add(THIRD);
        assertFails("restart-etcd", 5, "no connection to the agent on " + THIRD);
        assertFails("status --instance i-00000009", 5, "is not in the group etcd");

        operator.aws.failApis(action -> action.equals("SendCommand") ? EmulatedOutage.DENIED : EmulatedOutage.NONE);
        assertFails("pause", 5, "ssm:SendCommand");
        assertFails("pause", 5, "etcd-aws iam-policy operator --group etcd");
        assertFalse(operator.lines.results().contains("same line"), operator.lines.results());
        assertEquals(List.of(), operator.calls());
    }

    @Test
    void aTimeWithoutAZoneIsThatOfTheOperator() {
        operator.run("history /a --since '2026-01-02 03:04' --instance " + FIRST);

        assertEquals(
                "[history][/a][--since][" + UserTime.parse("2026-01-02 03:04").instant() + "]",
                operator.lines.results());
    }

    @Test
    void endpointsTakeTheirSchemeFromTheGroupWithoutSystemsManager() {
        operator.group.tag("etcd-aws:founders:1", FIRST + " c1 1 5 periodic set= https peer-https");

        assertEquals(0, operator.run("endpoints"));

        assertEquals(
                "https://127.0.9.1:2379",
                operator.lines.results().lines().findFirst().orElseThrow());
        assertEquals(List.of(), operator.scripts);
    }
}
