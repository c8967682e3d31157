package io.etcdaws.restore;

import io.etcdaws.model.Address;
import io.etcdaws.model.Endpoint;
import io.etcdaws.snapshot.Drill;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The installed etcd with a data directory, where only this machine can reach it. Closing kills it. */
final class ScratchProcess implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);

    private static final int KILLED = 128 + 9;

    private final Process process;
    private final Endpoint endpoint;
    private final Path log;

    private ScratchProcess(Process process, Endpoint endpoint, Path log) {
        this.process = process;
        this.endpoint = endpoint;
        this.log = log;
    }

    static Path installedEtcd() throws Drill.Skipped {
        return EtcdTool.findProgram("etcd")
                .orElseThrow(() -> new Drill.Skipped("etcd is neither on the PATH nor in /usr/local/bin"));
    }

    /** An etcd that serves clients once it has a leader. */
    static ScratchProcess start(Path program, Path data) throws IOException {
        String clients = freeUrl();
        return start(program, data, clients, List.of("--listen-client-urls=" + clients));
    }

    /** An etcd that only applies its log. Without a leader it never serves clients, so its endpoint has only its metrics. */
    static ScratchProcess startToReplay(Path program, Path data) throws IOException {
        String metrics = freeUrl();
        return start(
                program,
                data,
                metrics,
                List.of(
                        "--listen-client-urls=" + freeUrl(),
                        "--listen-metrics-urls=" + metrics,
                        "--quota-backend-bytes=-1",
                        "--snapshot-count=" + Integer.MAX_VALUE));
    }

    private static ScratchProcess start(Path program, Path data, String url, List<String> options) throws IOException {
        Endpoint etcd = new Endpoint(Address.parse("127.0.0.1"), url, freeUrl());
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--name=scratch",
                "--data-dir=" + data,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + etcd.peerUrl(),
                "--initial-advertise-peer-urls=" + etcd.peerUrl(),
                "--initial-cluster=scratch=" + etcd.peerUrl(),
                "--heartbeat-interval=20",
                // etcd makes no lease shorter than one and a half times this.
                "--election-timeout=200",
                "--logger=zap"));
        command.addAll(options);
        Path log = data.resolveSibling("log");
        ProcessBuilder builder = EtcdTool.process(command).redirectOutput(log.toFile());
        // The data does not outlive a crash anyway. A variable, because a version without the option ignores it.
        builder.environment().put("ETCD_UNSAFE_NO_FSYNC", "true");
        Process process = builder.start();
        preferAsVictim(process);
        return new ScratchProcess(process, etcd, log);
    }

    /** If memory runs out, Linux kills this process and not the etcd of this node. */
    private static void preferAsVictim(Process process) {
        try {
            Files.writeString(Path.of("/proc/" + process.pid() + "/oom_score_adj"), "1000");
        } catch (IOException e) {
            // It has ended already, or this is not Linux.
        }
    }

    private static String freeUrl() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /**
     * Waits until a condition holds.
     *
     * @param failure what it means if etcd ends or the time is up. etcd's own reason is added
     */
    void await(BooleanSupplier condition, Duration limit, String failure) throws IOException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (!process.isAlive() || System.nanoTime() - start > limit.toNanos()) {
                String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
                boolean killed = !process.isAlive() && process.exitValue() == KILLED;
                throw new IOException(failure + ": "
                        + (killed ? "it was killed, probably for lack of memory" : ToolOutput.reason(output)));
            }
            try {
                Thread.sleep(POLL.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
