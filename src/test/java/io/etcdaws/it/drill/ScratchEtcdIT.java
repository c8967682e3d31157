package io.etcdaws.it.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.ScratchEtcdProcess;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Each supported etcd serves as a scratch etcd without a port, also with data whose path is too long for a socket. */
@ParameterizedClass
@EnumSource(Etcd.class)
@Tag("replay")
class ScratchEtcdIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final HttpEtcdClient client = new HttpEtcdClient(
            LabGroup.SYSTEM, Defaults.ETCD.with("timeouts.change", PATIENCE).build(), Credentials.none());
    private final Etcd version;
    private final Path data;

    ScratchEtcdIT(Etcd version, @TempDir Path directory) throws IOException {
        this.version = version;
        this.data = Files.createDirectory(directory.resolve("a long name".repeat(20)))
                .resolve("data");
    }

    @Test
    void answersClientsAndPeersAndChecksLogins() throws IOException {
        try (ScratchEtcdProcess etcd = ScratchEtcdProcess.start(Path.of(version.binary("etcd")), data)) {
            HttpEtcdClient scratch = awaitLeader(etcd);
            EtcdException.await(scratch.put(etcd.endpoint(), "large", "x".repeat(1_000_000)));
            assertEquals(
                    2, EtcdException.await(scratch.hash(etcd.endpoint(), 2)).revision());
            assertListensOnlyIn(etcd.sockets(), 2);

            for (String words :
                    List.of("role add root", "user add root:secret", "user grant-role root root", "auth enable")) {
                run(
                        etcd.sockets(),
                        version.binary("etcdctl"),
                        "--endpoints=unix://scratch.invalid:1 --command-timeout=1m " + words);
            }
            assertTrue(EtcdException.await(scratch.whyDenied(etcd.endpoint())).isPresent());
        }
    }

    @Test
    void tellsItsMetricsDuringAReplay() throws IOException {
        try (ScratchEtcdProcess etcd = ScratchEtcdProcess.startToReplay(Path.of(version.binary("etcd")), data)) {
            awaitLeader(etcd);
            assertListensOnlyIn(etcd.sockets(), 3);
        }
    }

    /** The script does not use exec, and sets a variable that must still apply. */
    @Test
    void keepsItsSocketsPrivateBehindAScriptThatChangesItsDirectory(@TempDir Path elsewhere) throws IOException {
        Path script = Files.writeString(
                elsewhere.resolve("etcd"),
                "#!/bin/sh\ncd " + elsewhere + "\nETCD_LOG_OUTPUTS=" + elsewhere.resolve("log") + " "
                        + version.binary("etcd") + " \"$@\" &\nwait\n");
        assertTrue(script.toFile().setExecutable(true));

        try (ScratchEtcdProcess etcd = ScratchEtcdProcess.startToReplay(script, data)) {
            awaitLeader(etcd);
            assertListensOnlyIn(etcd.sockets(), 3);
            assertEquals(Set.of("etcd", "log"), Set.of(elsewhere.toFile().list()));
        }
    }

    @AfterEach
    void leavesNoThread() {
        Awaitility.await()
                .until(() -> Thread.getAllStackTraces().values().stream()
                        .flatMap(Stream::of)
                        .noneMatch(it -> it.getClassName().contains("UnixSocketTransport")));
    }

    private HttpEtcdClient awaitLeader(ScratchEtcdProcess etcd) throws IOException {
        HttpEtcdClient scratch = client.throughSocketsIn(etcd.sockets());
        etcd.await(
                () -> Threads.await(scratch.metrics(etcd.endpoint())
                        .handle((metrics, failure) -> failure == null && metrics.hasLeader())),
                PATIENCE,
                "no leader");
        return scratch;
    }

    /** Compares the sockets that the process holds with the kernel's tables. */
    private void assertListensOnlyIn(Path sockets, int count) throws IOException {
        long process = ProcessHandle.current()
                .children()
                .filter(it -> it.info().commandLine().orElse("").contains(data.toString()))
                .findFirst()
                .orElseThrow()
                .pid();
        String held = run(sockets, "ls", "-l /proc/" + process + "/fd");
        List<String[]> unix = Files.readAllLines(Path.of("/proc/net/unix")).stream()
                .map(line -> line.split(" +"))
                .filter(row -> held.contains("socket:[" + row[6] + "]"))
                .toList();
        assertEquals(held.lines().filter(line -> line.contains("socket:[")).count(), unix.size(), held);
        // Only streams count. etcd 3.4 also has a socket that sends datagrams to the journal.
        Set<String> named = unix.stream()
                .filter(row -> row[4].equals("0001"))
                .flatMap(row -> Stream.of(row).skip(7))
                .collect(Collectors.toSet());
        assertEquals(Set.of(sockets.toFile().list()), named);
        assertEquals(count, named.size());
    }

    private static String run(Path directory, String program, String arguments) throws IOException {
        List<String> command = Stream.concat(Stream.of(program), Stream.of(arguments.split(" ")))
                .toList();
        ChildProcess.Ended ended =
                ChildProcess.run(EtcdSnapshotTool.process(command).directory(directory.toFile()), PATIENCE, "");
        assertEquals(0, ended.exitCode(), ended.output());
        return ended.output();
    }
}
