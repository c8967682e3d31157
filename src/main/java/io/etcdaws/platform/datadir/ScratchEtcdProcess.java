package io.etcdaws.platform.datadir;

import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.EtcdExitErrorParser;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.files.LocalResourceException;
import io.etcdaws.platform.os.AtExit;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The installed etcd with a data directory, where only this machine can reach it. Closing kills it. */
public final class ScratchEtcdProcess implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);

    private static final Duration TIME_TO_COMPACT = Duration.ofMinutes(30);

    /** Another process may take a free port before etcd listens on it. */
    private static final int ATTEMPTS = 3;

    private record Started(ChildProcess etcd, EtcdEndpoint endpoint) {}

    private interface Start {
        Started withFreePorts() throws IOException;
    }

    public interface DatabaseCondition {
        boolean holds(DatabaseFile file) throws IOException;
    }

    private final Path database;
    private final Start start;
    private final Path log;
    private Started started;
    private int attempts = 1;

    private ScratchEtcdProcess(Path data, Start start) throws IOException {
        this.database = data.resolve(DatabaseFile.IN_DATA_DIRECTORY);
        this.start = start;
        this.log = logOf(data);
        this.started = start.withFreePorts();
    }

    private static Path logOf(Path data) {
        return data.resolveSibling("log");
    }

    /** An etcd that serves clients once it has a leader. */
    public static ScratchEtcdProcess start(Path program, Path data) throws IOException {
        return new ScratchEtcdProcess(data, () -> {
            String clients = freeUrl();
            return start(program, data, clients, List.of("--listen-client-urls=" + clients));
        });
    }

    /** An etcd that only applies its log. Without a leader it never serves clients, so its endpoint has only its metrics. */
    public static ScratchEtcdProcess startToReplay(Path program, Path data) throws IOException {
        return new ScratchEtcdProcess(data, () -> {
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
        });
    }

    private static Started start(Path program, Path data, String url, List<String> options) throws IOException {
        EtcdEndpoint etcd = new EtcdEndpoint(HostAddress.parse("127.0.0.1"), url, freeUrl());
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
        ProcessBuilder builder =
                EtcdSnapshotTool.process(command).redirectOutput(logOf(data).toFile());
        // The data does not outlive a crash anyway. A variable, because a version without the option ignores it.
        builder.environment().put("ETCD_UNSAFE_NO_FSYNC", "true");
        ChildProcess child = ChildProcess.start(builder).guarded();
        preferAsVictim(child.process());
        return new Started(child, etcd);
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

    /** It may change during {@link #await}. */
    public EtcdEndpoint endpoint() {
        return started.endpoint();
    }

    /**
     * Waits until a condition holds.
     *
     * @param failure what it means if etcd ends or the time is up. etcd's own reason is added
     */
    public void await(BooleanSupplier condition, Duration limit, String failure) throws IOException {
        Retry retry = Retry.within(limit, POLL);
        while (!condition.getAsBoolean()) {
            if (!started.etcd().process().isAlive() || !retry.pause()) {
                failOrStartAgain(failure);
            }
        }
    }

    /** The same for what etcd has written into its database. */
    public void awaitDatabase(DatabaseCondition condition, Duration limit, String failure) throws IOException {
        await(() -> holds(condition), limit, failure);
    }

    /** Until then, the hash of a database without keys includes a part of the compacted history. */
    public void awaitCompaction() throws IOException {
        awaitCompaction(0);
    }

    /** The same for a compaction up to this revision, which etcd may not have begun yet. */
    public void awaitCompaction(long revision) throws IOException {
        awaitDatabase(
                file -> file.compacted() >= revision && !file.isCompacting(),
                TIME_TO_COMPACT,
                "etcd does not finish its compaction");
    }

    public boolean holds(DatabaseCondition condition) {
        try (DatabaseFile file = new DatabaseFile(database)) {
            return condition.holds(file);
        } catch (IOException e) {
            return false; // etcd is writing it.
        }
    }

    private void failOrStartAgain(String failure) throws IOException {
        if (!startAgainIfPortWasTaken()) {
            String reason = reason();
            throw ToolErrorExtractor.blamesMachine(reason)
                    ? new LocalResourceException(failure + ": " + reason)
                    : new IOException(failure + ": " + reason);
        }
    }

    /** Returns whether etcd had ended for that reason, and has now started with other ports. */
    public boolean startAgainIfPortWasTaken() throws IOException {
        AtExit.cancelIfBegun();
        if (runs() || !reason().contains("address already in use") || attempts == ATTEMPTS) {
            return false;
        }
        attempts++;
        close();
        started = start.withFreePorts();
        return true;
    }

    private String reason() throws IOException {
        String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        return runs()
                ? ToolErrorExtractor.reason(output)
                : ToolErrorExtractor.reason(started.etcd().process().exitValue(), output);
    }

    /** Whether this etcd says that it serves on its endpoint. Until then, an answer there may come from another process. */
    public boolean hasItsEndpoint() {
        try {
            return EtcdData.contains(log, "serving client traffic");
        } catch (IOException e) {
            return false;
        }
    }

    public boolean runs() {
        return started.etcd().process().isAlive();
    }

    /** The error with which etcd exits; empty if it still runs after this time. Throws if it has ended in another way. */
    public Optional<String> errorWithin(Duration time) throws IOException {
        Process process = started.etcd().process();
        if (runs() && !Threads.endsWithin(process.onExit(), time)) {
            return Optional.empty();
        }
        Optional<String> error = EtcdExitErrorParser.in(new EtcdLogTail(Optional.of(log)).recentLines());
        if (error.isEmpty()) {
            throw new IOException("a scratch etcd ended with code " + process.exitValue() + ", and gave no reason");
        }
        return error;
    }

    @Override
    public void close() {
        started.etcd().close();
    }
}
