package io.etcdaws.node.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class MetricsCommandTest {
    private static final String WELL = "Ready 1\nHasLeader 1\nConverged 1\n";

    private final CommandLines commandLines = new CommandLines();
    private final FakeCloudWatch aws = new FakeCloudWatch(commandLines);
    private final ScriptedServer node = ScriptedServer.start()
            .on("GET /health/ready", ScriptedServer.text("ok"))
            .on("GET /metrics", ScriptedServer.text("etcd_aws_since_converged_seconds 0.0\n"))
            .on("GET /etcd/metrics", ScriptedServer.text("etcd_server_has_leader 1\n"));

    @BeforeEach
    void nameTheNode() {
        commandLines.environment.put("ETCD_AWS_MANAGEMENT_ADDRESS", "127.0.0.1:" + node.port());
        commandLines.environment.put("ETCD_LISTEN_METRICS_URLS", node.url() + "/etcd," + ScriptedServer.nowhere());
        commandLines.environment.put("ETCD_AWS_GROUP_NAME", "my-group");
        commandLines.environment.put("ETCD_AWS_ETCD_DATA_DIR", "/no/such/directory");
    }

    @AfterEach
    void close() {
        aws.close();
        node.close();
    }

    @Test
    void theMetricsAreSentForTheGroupWhateverTheOtherSettingsAre() {
        commandLines.environment.putAll(
                Map.of("PROXY_ASG", "etcd", "ETCD_AWS_MISSPELLED", "1", "ETCD_CLIENT_PORT", "none"));
        assertEquals(ExitCode.DONE, commandLines.run("metrics"));
        assertEquals("", commandLines.results());
        assertEquals(1, aws.server.requests().size());
        ScriptedServer.Request request = aws.server.requests().getFirst();
        assertTrue(request.header("Authorization").orElseThrow().contains("/eu-west-1/monitoring/"));
        for (String text : List.of("etcd-aws", "Group", "my-group", "Ready", "HasLeader", "Converged")) {
            assertTrue(request.body().contains(text), text);
        }
    }

    @Test
    void aDryRunAndPrintSendNothing() {
        commandLines.run("metrics --dry-run");
        assertEquals("would send for the group my-group:\n" + WELL + "nothing was changed\n", commandLines.results());
        commandLines.environment.remove("ETCD_AWS_GROUP_NAME");
        assertEquals(ExitCode.DONE, commandLines.run("metrics --print"));
        assertEquals(WELL, commandLines.results());
        assertEquals(1, commandLines.run("metrics").code());
        assertEquals(List.of(), aws.server.asked());
    }

    @Test
    void aNodeIsNotReadyIfPeriodicModeSaysSoOrIsDead() {
        node.on("GET /health/ready", ScriptedServer.text(503, "waiting"));
        commandLines.run("metrics --print");
        assertEquals("Ready 0\nHasLeader 1\nConverged 1\n", commandLines.results());
        commandLines.environment.put("ETCD_AWS_MANAGEMENT_ADDRESS", "127.0.0.1:" + ScriptedServer.refusingPort());
        commandLines.run("metrics --print");
        assertEquals("Ready 0\nHasLeader 1\nConverged 0\n", commandLines.results());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "self"})
    void etcdIsAskedAtTheFirstPlainUrlOfItsSettings(String host, @TempDir Path directory) throws IOException {
        Path settings = Files.writeString(
                directory.resolve("etcd.env"),
                "ETCD_LISTEN_METRICS_URLS=https://127.0.0.1:1,http://" + host + ":" + node.port() + "/etcd\n");
        Path peers = Files.writeString(directory.resolve("peers"), "ETCD_ADVERTISE_CLIENT_URLS=https://127.0.0.1:1\n");
        CommandLines onMember =
                new CommandLines(() -> List.of(new MetricsCommand(new AlarmMetricsReader(settings, peers))));
        onMember.environment.putAll(commandLines.environment);
        onMember.environment.remove("ETCD_LISTEN_METRICS_URLS");

        onMember.run("metrics --print");

        assertEquals(WELL, onMember.results());
    }

    @Test
    void anUnreadableFileOfSettingsIsNamedAndTheMetricsAreStillReported(@TempDir Path directory) throws IOException {
        Path peers = Files.createDirectory(directory.resolve("peers"));
        CommandLines onMember = new CommandLines(
                () -> List.of(new MetricsCommand(new AlarmMetricsReader(directory.resolve("none"), peers))));
        onMember.environment.putAll(commandLines.environment);

        onMember.run("metrics --print");

        assertEquals(WELL, onMember.results());
        assertTrue(onMember.errors().contains("warning: HasLeader may be wrong"), onMember.errors());
        assertTrue(onMember.errors().contains(peers.toString()), onMember.errors());
    }

    @Test
    void onlyAwsIsCalledThroughTheProxy() {
        try (ScriptedServer proxy = ScriptedServer.start().otherwise(FakeCloudWatch.answer(200, ""))) {
            System.setProperty("aws.endpointUrl", "http://aws.invalid");
            commandLines.environment.put("HTTP_PROXY", proxy.url().toString());
            assertEquals(ExitCode.DONE, commandLines.run("metrics"));
            assertEquals(
                    List.of("aws.invalid"),
                    proxy.requests().stream()
                            .map(it -> URI.create(it.target()).getHost())
                            .toList());
            assertEquals(3, node.requests().size());
        }
    }

    @Test
    void theDataVolumeIsReportedWhileEtcdIsDown(@TempDir Path data) {
        commandLines.environment.put("ETCD_AWS_ETCD_DATA_DIR", data.toString());
        commandLines.environment.put(
                "ETCD_LISTEN_METRICS_URLS", ScriptedServer.nowhere().toString());
        assertEquals(ExitCode.DONE, commandLines.run("metrics"));
        assertTrue(aws.server.requests().getFirst().body().contains("DataVolumeUsed"));
    }

    @Test
    void aRefusalNamesThePermission() {
        aws.server.otherwise(FakeCloudWatch.answer(403, ""));
        assertEquals(1, commandLines.run("metrics --output json").code());
        assertTrue(commandLines.results().contains("cloudwatch:PutMetricData was denied"), commandLines.results());
    }
}
