package io.etcdaws.node.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.ScriptedServer;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reports of periodic mode, with a journal that is a file of numbered lines. */
@Tag("thorough")
class CloudWatchReportsTest {
    private final CommandLines commandLines = new CommandLines();
    private final FakeCloudWatch aws = new FakeCloudWatch(commandLines);
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final List<String> accepted = new CopyOnWriteArrayList<>();
    private final Settings settings = new UnitEnvironment(commandLines.environment).awsSettings();
    private final ActorSystem<?> system = settings.start(Behaviors.ignore());
    private volatile String refused = "";
    private int lines;

    @TempDir
    Path directory;

    @BeforeEach
    void setUp() throws IOException {
        Files.createFile(directory.resolve("journal"));
        new FakeTools(directory.resolve("bin"), commandLines).add("journalctl", """
                for word; do case $word in --follow) follow=-f ;; --merge) merge=1 ;; --after-cursor=*) after=${word#*=} ;; esac; done
                [ -z "$follow" ] || [ "$merge" ] || after=$((${after:-0} + 1)) # That line is from an earlier boot.
                exec tail $follow -n +$((${after:-0} + 1)) '%s/journal'""".formatted(directory));
        Files.writeString(directory.resolve("audit.env"), "ETCD_AWS_AUDIT_LOG=/log\nAUDIT_LOG_COPY=/copy\n");
        commandLines.environment.put("REPORT_SETTINGS", directory.toString());
        commandLines.environment.put("STATE_DIRECTORY", directory.toString());
        aws.server.otherwise(request -> {
            JsonObject call = JsonParser.parseString(request.body()).getAsJsonObject();
            String group = call.get("logGroupName").getAsString();
            if (group.equals(refused)) {
                return FakeCloudWatch.answer(403, "{}");
            }
            accepted.add(group + " "
                    + call.getAsJsonArray("logEvents")
                            .get(0)
                            .getAsJsonObject()
                            .get("message")
                            .getAsString());
            return FakeCloudWatch.answer(200, "{}");
        });
    }

    @AfterEach
    void close() {
        system.terminate();
        aws.close();
    }

    private CloudWatchReports start() {
        return CloudWatchReports.start(
                commandLines.environment, () -> new AwsClients(system, settings.aws()), warnings::add);
    }

    private void log(String message) throws IOException {
        String entry = "{\"__CURSOR\":\"%d\",\"__REALTIME_TIMESTAMP\":\"1000\",\"MESSAGE\":\"%s\"}\n"
                .formatted(++lines, message);
        Files.writeString(directory.resolve("journal"), entry, StandardOpenOption.APPEND);
    }

    private void awaitRemembered() {
        Path cursor = directory.resolve("audit.cursor");
        Awaitility.await()
                .until(() -> Files.exists(cursor) && Files.readString(cursor).equals(lines + "\n"));
    }

    @Test
    void linesFromBeforeTheStartAndFromTheStopArriveOnce() throws IOException {
        log("once");
        try (var _ = start()) {
            awaitRemembered();
            log("running");
            awaitRemembered();
            // systemd signals all processes of the unit.
            ProcessHandle.current()
                    .children()
                    .filter(it -> it.info().commandLine().orElse("").contains(directory.toString()))
                    .forEach(it -> {
                        it.destroy();
                        it.onExit().join();
                    });
            log("last");
        }
        awaitRemembered();
        start().close();

        assertEquals(
                List.of("/log once", "/copy once", "/log running", "/copy running", "/log last", "/copy last"),
                accepted);
    }

    @Test
    void aRestartWhileTheCopyIsRefusedRepeatsNoLineInTheFirstGroup() throws IOException {
        refused = "/copy";
        log("line");
        try (var _ = start()) {
            Awaitility.await().until(() -> !warnings.isEmpty());
        }
        refused = "";
        try (var _ = start()) {
            awaitRemembered();
        }

        assertEquals(List.of("/log line", "/copy line"), accepted);
    }

    @Test
    void aCloudWatchThatHangsDoesNotKeepTheProcessFromEnding() throws IOException {
        CompletableFuture<ScriptedServer.Answer> late = new CompletableFuture<>();
        aws.server.otherwise(_ -> late.join());
        log("line");

        start().close();

        assertTrue(warnings.toString().contains("the next start sends them"), warnings.toString());
        late.complete(FakeCloudWatch.answer(200, "{}"));
        awaitRemembered();
    }

    @Test
    void aProgramThatNoUnitHasStartedReportsNothing() throws IOException {
        commandLines.environment.remove("REPORT_SETTINGS");
        log("line");

        start().close();

        assertEquals(List.of(), accepted);
    }

    @Test
    void aFailureOfTheMetricsIsLoggedOnceAndCostsOnlyItsMinute() {
        String nowhere = "127.0.0.1:" + ScriptedServer.refusingPort();
        MetricsSender sender = new MetricsSender(
                new UnitEnvironment(Map.of(
                        "ETCD_AWS_GROUP_NAME",
                        "etcd",
                        "ETCD_AWS_MANAGEMENT_ADDRESS",
                        nowhere,
                        "ETCD_LISTEN_METRICS_URLS",
                        "http://" + nowhere)),
                new AlarmMetricsReader(directory.resolve("none"), directory.resolve("none")),
                new AwsClients(system, settings.aws()),
                warnings::add);
        aws.server.otherwise(FakeCloudWatch.answer(403, ""));
        sender.send();
        sender.send();
        aws.server.otherwise(FakeCloudWatch.answer(200, ""));
        sender.send();

        assertEquals(3, aws.server.requests().size());
        assertEquals(1, warnings.size(), warnings.toString());
        assertTrue(warnings.getFirst().contains("cloudwatch:PutMetricData was denied"), warnings.toString());
    }

    @ParameterizedTest
    @CsvSource({"00, PT30S", "29.999, PT0.001S", "30, PT1M", "31, PT59S"})
    void theMetricsAreDueInTheMiddleOfEachMinute(String second, Duration wait) {
        assertEquals(wait, MetricsSender.untilDue(Instant.parse("2027-01-01T00:00:" + second + "Z")));
    }
}
