package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.RawHttp;
import io.etcdaws.ScriptedServer;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.WholeProgramTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Input of few bytes can become much in memory. Periodic mode with a backup has the launcher's smallest heap. */
@Tag("status")
class LargeInputIT extends WholeProgramTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static final ScriptedServer.Answer TINY_CHUNKS = new ScriptedServer.Answer(
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + "1\r\nx\r\n".repeat(2_000_000),
            ScriptedServer.Then.HANGS);

    private final List<Running> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(it -> it.process().destroyForcibly());
    }

    @Test
    void aLogOfTinyLinesWithAHugeOneStillShowsItsPanic() throws IOException {
        LabNode node = groupOf(1).serving().node(0).knowingItsData();
        node.killEtcd();
        Path log = Files.writeString(
                directory.resolve("etcd.log"), "x\n".repeat(4_000_000) + "(".repeat(200_000) + "\npanic: the end\n");
        node.with("ETCD_AWS_ETCD_LOG_FILE", log.toString());

        String status = node.start("status").await(LIMIT).stdout();
        assertTrue(status.contains("the end"), status);
        awaitWhileAlive(periodicMode(node), () -> pageShows(node, "the end"));
    }

    @Test
    void aMemberStartsWhateverIsInItsConfigurationFile() throws IOException {
        LabNode node = groupOf(1).serving().node(0).knowingItsData();
        node.killEtcd();
        String aliases = "name: &a " + "x".repeat(500_000) + "\nlog-outputs: [" + "*a,".repeat(2_000) + "]\n";
        for (String yaml : List.of("log-outputs: [" + "a,".repeat(500_000) + "]\n", aliases)) {
            Path file = Files.writeString(directory.resolve("etcd.yaml"), yaml);
            node.with("ETCD_CONFIG_FILE", file.toString())
                    .start("--once")
                    .await(LIMIT)
                    .succeeded();
        }
    }

    @Test
    void periodicModeOutlivesTheAnswersOfAPeer() throws IOException {
        LabGroup group = groupOf(1).serving();
        try (ScriptedServer peer = ScriptedServer.at(group.launch().address(), 2379)) {
            peer.otherwise(TINY_CHUNKS);
            LabNode node = group.node(0);
            Running program = periodicMode(node);
            awaitWhileAlive(program, () -> pageShows(node, "limit of 20,000 pieces"));

            peer.otherwise(ScriptedServer.json(200, "[" + "{},".repeat(340_000) + "{}]"));
            awaitWhileAlive(program, () -> pageShows(node, "limit of 50,000 values"));

            peer.otherwise(ScriptedServer.json(200, "[" + "{},".repeat(24_000) + "{}]"));
            awaitWhileAlive(program, () -> pageShows(node, "without an etcd version"));
        }
    }

    @Test
    void periodicModeOutlivesTheAnswersOfAws() {
        LabNode node = groupOf(1).serving().node(0);
        try (ScriptedServer aws = ScriptedServer.start()) {
            aws.otherwise(TINY_CHUNKS);
            Running program = periodicMode(
                    node.with("AWS_ENDPOINT_URL", aws.url().toString()).with("ETCD_AWS_AWS_MAX_ATTEMPTS", "1"));
            awaitWhileAlive(program, () -> logOf(program).contains("limit of 20,000 pieces"));

            aws.otherwise(ScriptedServer.xml(200, "<r>" + "<a/>".repeat(1_000_000) + "</r>"));
            awaitWhileAlive(program, () -> logOf(program).contains("limit of 50,000 values"));

            for (String allowed : List.of("<a/>".repeat(49_999), "<a>".repeat(49_999) + "</a>".repeat(49_999))) {
                aws.otherwise(ScriptedServer.xml(200, "<r>" + allowed + "</r>"));
                int before = aws.requests().size();
                awaitWhileAlive(program, () -> aws.requests().size() > before + 3);
            }
        }
    }

    @Test
    void malformedRequestsAtTheMetricsPortAreNotLogged() throws Exception {
        LabNode node = groupOf(1).serving().node(0);
        Running program = periodicMode(node.with("ETCD_AWS_MANAGEMENT_METRICS_ADDRESS", node.address() + ":2382"));
        awaitWhileAlive(program, () -> logOf(program).contains("metrics endpoint"));
        InetSocketAddress metrics = new InetSocketAddress(node.address(), 2382);
        String get = "GET /metrics HTTP/1.1\r\nHost: 127.0.0.1\r\n";

        for (String request : List.of(
                "nonsense\r\n\r\n",
                "\026\003\001 as TLS begins\r\n\r\n",
                "GET /%zz HTTP/1.1\r\n\r\n",
                "GET /metrics HTTP/1.1\r\n\r\n",
                "CONNECT a:1 HTTP/1.1\r\nHost: a:1\r\n\r\n",
                get + "Accept: ;;;\r\n\r\n",
                get + "Content-Length: many\r\n\r\n",
                get + "Content-Length: 99999\r\n\r\n",
                get + "Transfer-Encoding: chunked\r\n\r\nzz\r\n",
                get + "Expect: 100-continue\r\nContent-Length: 1\r\n\r\n")) {
            int before = logOf(program).length();
            for (int i = 0; i < 200; i++) {
                try (Socket socket = new Socket(metrics.getAddress(), metrics.getPort())) {
                    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                    socket.shutdownOutput();
                    socket.getInputStream().readAllBytes();
                }
            }
            String logged = logOf(program).substring(before);
            assertTrue(logged.lines().count() < 20, () -> request + logged.substring(0, 1_000));
        }
        assertEquals(200, new RawHttp(metrics).get("/metrics").status());
    }

    private Running periodicMode(LabNode node) {
        Path backup = directory.resolve("backup");
        assertTrue(backup.toFile().mkdir());
        Running program = node.with("ETCD_AWS_MANAGEMENT_ADDRESS", node.address() + ":2378")
                .with("ETCD_AWS_SNAPSHOT_LOCATION", backup.toString())
                .with("ETCD_AWS_RECONCILE_INTERVAL", "1s")
                .start();
        started.add(program);
        return program;
    }

    private static void awaitWhileAlive(Running program, Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(LIMIT)
                .ignoreException(UncheckedIOException.class)
                .until(() -> !program.process().isAlive() || condition.call());
        assertTrue(program.process().isAlive(), () -> logOf(program));
        assertFalse(logOf(program).contains("OutOfMemoryError"), () -> logOf(program));
    }

    private static boolean pageShows(LabNode node, String text) {
        return new RawHttp(new InetSocketAddress(node.address(), 2378))
                .get("/view.json")
                .body()
                .contains(text);
    }

    private static String logOf(Running program) {
        try {
            return Files.readString(program.stdout()) + Files.readString(program.stderr());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
