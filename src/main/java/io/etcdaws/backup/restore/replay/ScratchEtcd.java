package io.etcdaws.backup.restore.replay;

import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.RestoreDrill.Skipped;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.membership.rules.data.DataDamageRules;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.ScratchEtcdProcess;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.os.Kernel;
import io.etcdaws.platform.os.ProgramLocator;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Starts the installed etcd with a restored data directory, where only this user can reach it. That changes the directory. */
public record ScratchEtcd(HttpEtcdClient client) {
    private static final Duration TIME_TO_START = Duration.ofMinutes(5);
    private static final long SPARE_BYTES = 256L * 1024 * 1024;

    /**
     * Throws {@link Skipped} if too little memory is available for a database of this size, so that the etcd of this node is not killed for lack of
     * memory.
     */
    public static void requireMemory(long size) throws IOException, Skipped {
        long memory = Kernel.memoryBytes("MemAvailable").orElse(Long.MAX_VALUE);
        if (memory < size / 2 + SPARE_BYTES) {
            throw new Skipped(
                    "only " + ObservationText.size(memory) + " of memory are available, and "
                            + ObservationText.size(size / 2 + SPARE_BYTES) + " are needed",
                    Fix.of("free some memory. On a stack, InstanceType gives more"));
        }
    }

    /**
     * Starts etcd with the data, and fails unless it serves. etcd reads all keys before it serves.
     *
     * @return why etcd denies this node the rights of root, if it does
     */
    public Optional<String> serve(Path data) throws IOException, Skipped {
        boolean requiresLogin;
        try (DatabaseFile file = new DatabaseFile(data.resolve(DatabaseFile.IN_DATA_DIRECTORY))) {
            requiresLogin = file.requiresLogin();
        }
        try (ScratchEtcdProcess etcd = ScratchEtcdProcess.start(installedEtcd(), data)) {
            HttpEtcdClient scratch = awaitServing(etcd);
            return requiresLogin ? whyDenied(scratch, etcd.endpoint()) : Optional.empty();
        }
    }

    private static Optional<String> whyDenied(HttpEtcdClient scratch, EtcdEndpoint etcd) throws Skipped {
        try {
            return EtcdException.await(scratch.whyDenied(etcd));
        } catch (EtcdException e) {
            throw new Skipped("this node's login could not be tested: " + e.detail());
        }
    }

    /** Lets etcd create a database without keys in a new data directory, and returns the version of that etcd. */
    public String createDatabase(Path data) throws IOException, Skipped {
        try (ScratchEtcdProcess etcd = ScratchEtcdProcess.start(installedEtcd(), data)) {
            etcd.awaitDatabase(
                    file -> DataDamageRules.isKnown(file.clusterVersion()), TIME_TO_START, "etcd does not start");
        }
        try (DatabaseFile file = new DatabaseFile(data.resolve(DatabaseFile.IN_DATA_DIRECTORY))) {
            return file.clusterVersion();
        }
    }

    public KeysHash hash(Path data, long revision) throws IOException, Skipped {
        try (ScratchEtcdProcess etcd = ScratchEtcdProcess.start(installedEtcd(), data)) {
            HttpEtcdClient scratch = awaitServing(etcd);
            etcd.awaitCompaction();
            return new MemberHashComparer(scratch, _ -> etcd.endpoint()).hashAt(etcd.endpoint(), revision);
        }
    }

    /** Returns a client for it. */
    private HttpEtcdClient awaitServing(ScratchEtcdProcess etcd) throws IOException {
        HttpEtcdClient scratch = client.throughSocketsIn(etcd.sockets());
        etcd.await(
                () -> etcd.listens() && serves(scratch, etcd.endpoint()),
                TIME_TO_START,
                "etcd does not start with the restored data");
        return scratch;
    }

    /**
     * Returns whether etcd has a leader. It asks the metrics, which need no login: this etcd could not check one, because it does not know how the
     * cluster signs its tokens.
     */
    private static boolean serves(HttpEtcdClient scratch, EtcdEndpoint etcd) {
        return Threads.await(
                scratch.metrics(etcd).handle((metrics, failure) -> failure == null && metrics.hasLeader()));
    }

    static Path installedEtcd() throws RestoreDrill.Skipped {
        return ProgramLocator.find("etcd")
                .orElseThrow(() -> new RestoreDrill.Skipped(
                        "etcd is neither on the PATH nor in /usr/local/bin. " + EtcdSnapshotTool.HOW_TO_GET));
    }
}
