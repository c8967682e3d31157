package io.etcdaws.platform.datadir;

import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.EtcdExitErrorParser;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.files.LocalResourceException;
import io.etcdaws.platform.files.ScratchPlaceCheck;
import io.etcdaws.platform.os.AtExit;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The installed etcd with a data directory. Closing kills it.
 *
 * <p>It asks for no certificate, so it listens only on Unix sockets in a directory that no other user can enter.
 */
public final class ScratchEtcdProcess implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);

    private static final Duration TIME_TO_COMPACT = Duration.ofMinutes(30);

    /** The path of a socket has at most about 100 bytes, so it cannot be beside the data. A container may write only to the last of these. */
    private static final List<Path> PLACES_FOR_SOCKETS =
            List.of(Path.of("/tmp"), ScratchDirectory.ON_DISK, Path.of("/dev/shm"));

    /** The name of a socket must look like a host and a port. No name server knows this host. */
    private static final String HOST = "scratch.invalid";

    private static final String CLIENTS = HOST + ":1";
    private static final String PEERS = HOST + ":2";
    private static final String METRICS = HOST + ":3";

    /** The exit code after the signal KILL. */
    private static final int KILLED = 128 + 9;

    public interface DatabaseCondition {
        boolean holds(DatabaseFile file) throws IOException;
    }

    private final Path database;
    private final Path log;
    private final ScratchDirectory sockets;
    private final String askedSocket;
    private final ChildProcess etcd;

    private ScratchEtcdProcess(Path program, Path data, String askedSocket, List<String> options) throws IOException {
        this.database = data.resolve(DatabaseFile.IN_DATA_DIRECTORY);
        this.log = data.resolveSibling("log");
        this.askedSocket = askedSocket;
        this.sockets = createSocketDirectory();
        try {
            this.etcd = ChildProcess.start(command(program, data, options).redirectOutput(log.toFile()))
                    .guarded();
        } catch (IOException | RuntimeException e) {
            sockets.close();
            throw e;
        }
        preferAsVictim(etcd.process());
    }

    /** An etcd that serves clients once it has a leader. */
    public static ScratchEtcdProcess start(Path program, Path data) throws IOException {
        return new ScratchEtcdProcess(program, data, CLIENTS, List.of());
    }

    /** An etcd that only applies its log. Without a leader it never serves clients, so its endpoint has only its metrics. */
    public static ScratchEtcdProcess startToReplay(Path program, Path data) throws IOException {
        return new ScratchEtcdProcess(
                program,
                data,
                METRICS,
                List.of(
                        "--listen-metrics-urls=unix://" + METRICS,
                        "--quota-backend-bytes=-1",
                        "--snapshot-count=" + Integer.MAX_VALUE));
    }

    private static ScratchDirectory createSocketDirectory() throws LocalResourceException {
        List<Problem> failures = new ArrayList<>();
        for (Path place : PLACES_FOR_SOCKETS) {
            try {
                return ScratchDirectory.in(place);
            } catch (IOException e) {
                failures.add(ScratchPlaceCheck.explain(place, e));
            }
        }
        throw new LocalResourceException(
                "cannot create a directory for the sockets of a scratch etcd: "
                        + failures.stream().map(Problem::text).collect(Collectors.joining("; ")),
                failures.getFirst().fix());
    }

    /** etcd creates the sockets in its working directory. */
    private ProcessBuilder command(Path program, Path data, List<String> options) throws IOException {
        ProcessBuilder builder = EtcdScriptResolver.commandIn(sockets, program);
        builder.command()
                .addAll(List.of(
                        "--name=scratch",
                        "--data-dir=" + data.toAbsolutePath(),
                        "--listen-client-urls=unix://" + CLIENTS,
                        "--advertise-client-urls=unix://" + CLIENTS,
                        "--listen-peer-urls=unix://" + PEERS,
                        "--initial-advertise-peer-urls=unix://" + PEERS,
                        "--initial-cluster=scratch=unix://" + PEERS,
                        "--heartbeat-interval=20",
                        // etcd makes no lease shorter than one and a half times this.
                        "--election-timeout=200",
                        "--logger=zap"));
        builder.command().addAll(options);
        // The data does not outlive a crash anyway. A variable, because a version without the option ignores it.
        builder.environment().put("ETCD_UNSAFE_NO_FSYNC", "true");
        // The JSON gateway of some versions would call its own socket through a proxy.
        builder.environment().keySet().removeIf("HTTPS_PROXY"::equalsIgnoreCase);
        return builder;
    }

    /** If memory runs out, Linux kills this process and not the etcd of this node. */
    private static void preferAsVictim(Process process) {
        try {
            Files.writeString(Path.of("/proc/" + process.pid() + "/oom_score_adj"), "1000");
        } catch (IOException _) {
            // It has ended already, or this is not Linux.
        }
    }

    /** The directory with its sockets. */
    public Path sockets() {
        return sockets.path();
    }

    /** Only a client that uses the {@link #sockets} reaches these URLs. */
    public EtcdEndpoint endpoint() {
        return new EtcdEndpoint(HostAddress.parse(HOST), "http://" + askedSocket, "http://" + PEERS);
    }

    /** Whether etcd has opened the socket of its endpoint. */
    public boolean listens() {
        return Files.exists(sockets().resolve(askedSocket));
    }

    /**
     * Waits until a condition holds.
     *
     * @param failure what it means if etcd ends or the time is up. etcd's own reason is added
     */
    public void await(BooleanSupplier condition, Duration limit, String failure) throws IOException {
        Retry retry = Retry.within(limit, POLL);
        while (!condition.getAsBoolean()) {
            if (!runs() || !retry.pause()) {
                AtExit.cancelIfBegun();
                throw withReason(failure);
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

    /** Whether a state that etcd has committed meets the condition. A read during a commit proves nothing: it can find any bucket empty. */
    public boolean holds(DatabaseCondition condition) {
        try (DatabaseFile file = new DatabaseFile(database)) {
            return condition.holds(file) && file.isCurrent();
        } catch (IOException _) {
            return false; // etcd is writing it.
        }
    }

    private IOException withReason(String failure) throws IOException {
        boolean hasEnded = !runs();
        String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        return hasEnded
                ? EtcdProgramException.of(failure, etcd.process().exitValue(), output)
                : new IOException(failure + " in time. Its log says: " + ToolErrorExtractor.reason(output));
    }

    public boolean runs() {
        return etcd.process().isAlive();
    }

    /** The error with which etcd exits; empty if it still runs after this time. Throws if it has ended in another way. */
    public Optional<String> errorWithin(Duration time) throws IOException {
        Process process = etcd.process();
        if (runs() && !Threads.endsWithin(process.onExit(), time)) {
            return Optional.empty();
        }
        AtExit.cancelIfBegun();
        Optional<String> error = EtcdExitErrorParser.in(new EtcdLogTail(Optional.of(log)).recentLines());
        if (error.isEmpty() && process.exitValue() == KILLED) {
            throw new IOException(TrialStartResult.KILLED.detail());
        }
        if (error.isEmpty()) {
            throw new IOException("a scratch etcd ended with code " + process.exitValue() + ", and gave no reason");
        }
        return error;
    }

    @Override
    public void close() throws IOException {
        try (sockets) {
            etcd.close();
        }
    }
}
