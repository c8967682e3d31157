package io.etcdaws.restore;

import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.HttpEtcdClient;
import io.etcdaws.etcd.HttpEtcdClient.KeysHash;
import io.etcdaws.model.Address;
import io.etcdaws.model.Describe;
import io.etcdaws.model.Endpoint;
import io.etcdaws.model.Observation;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.snapshot.Drill;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Restores a snapshot in a scratch directory, starts etcd with it on the loopback interface, and compares its keys with those of
 * this node's member. Leaves nothing behind.
 *
 * @param endpoint where the member at an address is asked
 */
public record LocalDrill(HttpEtcdClient client, Function<Address, Endpoint> endpoint) implements Drill {
    /** On a disk, unlike {@code /tmp}, which may be in memory. */
    private static final Path SCRATCH = Path.of("/var/tmp");

    private static final Duration TIME_TO_START = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long SPARE_BYTES = 256L * 1024 * 1024;

    @Override
    public String run(Snapshots snapshots, Snapshot snapshot, Observation seen) throws IOException, Skipped {
        requireSpace(snapshot.size());
        Instant start = Instant.now();
        // Asked first: the cluster may delete this part of its history at any time.
        Optional<KeysHash> expected = hashOf(endpoint.apply(seen.self().address()), snapshot.revision());
        Path directory = Files.createTempDirectory(SCRATCH, "etcd-aws-drill-");
        try {
            Path file = directory.resolve("snapshot.db");
            try (InputStream data = snapshots.open(snapshot)) {
                Files.copy(data, file);
            }
            KeysHash restored = restore(file, directory, snapshot.revision());
            return "snapshot " + snapshot.id() + " was restored in "
                    + Describe.duration(Duration.between(start, Instant.now())) + compare(restored, expected);
        } finally {
            RestoredData.delete(directory);
        }
    }

    private static String compare(KeysHash restored, Optional<KeysHash> expected) throws IOException {
        if (expected.filter(restored::isComparableTo).isEmpty()) {
            return ". Its keys were not compared, because the cluster has compacted its history since";
        }
        if (expected.get().hash() != restored.hash()) {
            throw new IOException("the restored keys differ from the cluster's");
        }
        return ", and has the same keys as the cluster";
    }

    private void requireSpace(long size) throws IOException, Skipped {
        long disk = Files.getFileStore(SCRATCH).getUsableSpace();
        if (disk < 2 * size + SPARE_BYTES) {
            throw new Skipped(SCRATCH + " has only " + megabytes(disk) + " of free space, and "
                    + megabytes(2 * size + SPARE_BYTES) + " are needed");
        }
        long memory = availableMemory();
        if (memory < size / 2 + SPARE_BYTES) {
            throw new Skipped("only " + megabytes(memory) + " of memory are available, and "
                    + megabytes(size / 2 + SPARE_BYTES) + " are needed");
        }
    }

    /** Only Linux reports this; elsewhere, memory is not checked. */
    private static long availableMemory() throws IOException {
        Path information = Path.of("/proc/meminfo");
        if (!Files.exists(information)) {
            return Long.MAX_VALUE;
        }
        return Files.readAllLines(information).stream()
                .filter(line -> line.startsWith("MemAvailable:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private static String megabytes(long bytes) {
        return bytes / 1_000_000 + " MB";
    }

    private KeysHash restore(Path file, Path directory, long revision) throws IOException, Skipped {
        Endpoint etcd = new Endpoint(Address.parse("127.0.0.1"), freeUrl(), freeUrl());
        Path data = directory.resolve("data");
        tool().restoreToCompare(file, data, new EtcdTool.NewMember("drill", etcd.peerUrl(), "drill"));
        Path log = directory.resolve("log");
        Process process = start(etcd, data, log);
        try {
            awaitServing(process, etcd, log);
            return EtcdException.await(client.hash(etcd, revision));
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }

    private EtcdTool tool() throws Skipped {
        try {
            return EtcdTool.find();
        } catch (CommandFailed e) {
            throw new Skipped(String.valueOf(e.getMessage()));
        }
    }

    private static String freeUrl() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }

    private Process start(Endpoint etcd, Path data, Path log) throws IOException, Skipped {
        Path program = EtcdTool.findProgram("etcd")
                .orElseThrow(() -> new Skipped("etcd is neither on the PATH nor in /usr/local/bin"));
        return EtcdTool.process(List.of(
                        program.toString(),
                        "--name=drill",
                        "--data-dir=" + data,
                        "--listen-client-urls=" + etcd.clientUrl(),
                        "--advertise-client-urls=" + etcd.clientUrl(),
                        "--listen-peer-urls=" + etcd.peerUrl(),
                        "--initial-advertise-peer-urls=" + etcd.peerUrl(),
                        "--initial-cluster=drill=" + etcd.peerUrl(),
                        "--logger=zap"))
                .redirectOutput(log.toFile())
                .start();
    }

    private void awaitServing(Process process, Endpoint etcd, Path log) throws IOException {
        Instant end = Instant.now().plus(TIME_TO_START);
        while (!serves(etcd)) {
            if (!process.isAlive() || Instant.now().isAfter(end)) {
                List<String> lines = Files.readAllLines(log);
                throw new IOException("etcd does not start with the restored data: "
                        + (lines.isEmpty() ? "no output" : lines.get(lines.size() - 1)));
            }
            pause();
        }
    }

    /** Metrics need no login, which this etcd could not check: it does not know how the cluster signs its tokens. */
    private boolean serves(Endpoint etcd) {
        return client.metrics(etcd)
                .handle((metrics, failure) -> failure == null && metrics.hasLeader())
                .toCompletableFuture()
                .join();
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(POLL.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Empty if the cluster has deleted the history of that revision. */
    private Optional<KeysHash> hashOf(Endpoint live, long revision) {
        try {
            return Optional.of(EtcdException.await(client.hash(live, revision)));
        } catch (EtcdException e) {
            return Optional.empty();
        }
    }
}
