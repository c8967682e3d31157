package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the rounds must log, and how often. */
@Tag("periodic")
class RoundLogIT extends WholeProgramTest {
    private static final String OTHER_URL = "etcd.peer-scheme and etcd.peer-port give the peer URL https://";

    private static List<String> linesWith(String text, String log) {
        return log.lines().filter(line -> line.contains(text)).toList();
    }

    private static String logOfPeriodicMode(LabNode node, Callable<Boolean> isDone) throws IOException {
        Running periodic = node.with("ETCD_AWS_RECONCILE_INTERVAL", "1s").start();
        try {
            Awaitility.await("some rounds").until(isDone);
        } finally {
            RecordingTest.kill(periodic);
        }
        return Files.readString(periodic.stderr());
    }

    @Test
    void eachRunWarnsOnceOfAChangedPeerScheme() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode node = group.node(0).knowingItsData();
        String unchanged = node.run("--once").stderr();
        assertFalse(unchanged.contains("etcd.peer-scheme"), unchanged);
        node.with("ETCD_AWS_ETCD_PEER_SCHEME", "https");

        String whileEtcdRuns = node.run("--once").stderr();
        AtomicInteger calls = new AtomicInteger();
        group.aws().failApis(_ -> {
            calls.incrementAndGet();
            return EmulatedOutage.NONE;
        });
        String periodic = logOfPeriodicMode(node, () -> calls.get() > 10);
        node.killEtcd();
        String beforeEtcdStarts = node.run("--once").stderr();

        List<String> logs = List.of(whileEtcdRuns, periodic, beforeEtcdStarts);
        assertEquals(
                List.of(1, 1, 1),
                logs.stream().map(log -> linesWith(OTHER_URL, log).size()).toList(),
                String.join("\n\n", logs));
    }

    @Test
    void periodicModeLogsOneRetryAndOneErrorWhileTheMetadataServiceIsDown() throws IOException {
        LabGroup group = groupOf(1);
        AtomicInteger calls = new AtomicInteger();
        group.aws().failMetadata(_ -> {
            calls.incrementAndGet();
            return EmulatedOutage.SERVER_ERROR;
        });
        LabNode node = group.node(0).knowingItsData().with("ETCD_AWS_AWS_MAX_ATTEMPTS", "3");

        String log = logOfPeriodicMode(node, () -> calls.get() > 9);

        assertEquals(
                List.of("INFO", "ERROR"),
                linesWith("the instance metadata service answered", log).stream()
                        .map(line -> line.split(" ", 3)[1])
                        .toList(),
                log);
    }
}
