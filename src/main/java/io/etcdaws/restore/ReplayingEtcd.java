package io.etcdaws.restore;

import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.HttpEtcdClient;
import io.etcdaws.etcd.KeysHash;
import io.etcdaws.model.Endpoint;
import io.etcdaws.os.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The installed etcd, as it applies the log of a {@link Replay}. */
public record ReplayingEtcd(Path program, HttpEtcdClient client) implements Replay.Applier {
    private static final Duration TIME_TO_APPLY = Duration.ofHours(1);

    /** etcd writes its database ten times a second. */
    private static final Duration TIME_TO_WRITE = Duration.ofMinutes(1);

    @Override
    public Replay.Applied apply(Path directory, long lastEntry, long revision, Optional<Long> hashAt)
            throws IOException {
        try (ScratchProcess etcd = ScratchProcess.startToReplay(program, directory)) {
            etcd.await(() -> hasApplied(etcd.endpoint(), lastEntry), TIME_TO_APPLY, "etcd does not replay the changes");
            long reached = EtcdException.await(client.metrics(etcd.endpoint())).revision();
            if (reached != revision) {
                return new Replay.Applied(reached, Optional.empty());
            }
            Optional<KeysHash> hash = hashAt.map(at -> EtcdException.await(client.hash(etcd.endpoint(), at)));
            etcd.await(
                    () -> hasRevision(directory.resolve(Replay.DATABASE), revision),
                    TIME_TO_WRITE,
                    "etcd does not write the replayed changes");
            return new Replay.Applied(reached, hash);
        } catch (EtcdException e) {
            throw new IOException("the etcd that replays the changes does not answer: " + e.getMessage(), e);
        }
    }

    private boolean hasApplied(Endpoint etcd, long entry) {
        return Threads.await(
                client.metrics(etcd).handle((metrics, failure) -> failure == null && metrics.applied() >= entry));
    }

    private static boolean hasRevision(Path database, long revision) {
        try {
            return Replay.revisionOf(database) == revision;
        } catch (IOException e) {
            return false; // etcd is writing it.
        }
    }
}
