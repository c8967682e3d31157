package io.etcdaws.backup.snapshot;

import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Saves a snapshot now, while other nodes may do the same. The store keeps only one of those that begin in the same second. */
public final class OnDemandSnapshotSaver {
    private static final int ATTEMPTS = 5;
    private static final Duration UNTIL_NEXT_NAME = Duration.ofSeconds(1);

    private OnDemandSnapshotSaver() {}

    /** Saves the last snapshot of a member. The upload has no timeout, because this may be the last copy of the data. That matters more than the growth of etcd's database. */
    public static Snapshot save(SnapshotWriter writer, Supplier<CompletionStage<MemberSnapshot>> stream)
            throws IOException {
        return saveAll(writer.withoutTimeout(), () -> EtcdException.await(stream.get()));
    }

    /** Saves the data of a stopped etcd. Returns empty if a snapshot already has all of that data, or if it has never had a key. */
    public static Optional<Snapshot> saveIfNewer(
            SnapshotWriter writer, List<Snapshot> ofItsCluster, SnapshotWriter.Origin<IOException> stopped)
            throws IOException {
        try (MemberSnapshot data = stopped.open()) {
            long saved =
                    ofItsCluster.stream().mapToLong(Snapshot::revision).max().orElse(1);
            return data.revision() > saved ? Optional.of(saveAll(writer.withoutTimeout(), stopped)) : Optional.empty();
        }
    }

    /** Blocks until the store has a snapshot with all that the member has now. */
    public static <E extends Exception> Snapshot saveAll(SnapshotWriter writer, SnapshotWriter.Origin<E> origin)
            throws IOException, E {
        Retry retry = Retry.after(Collections.nCopies(ATTEMPTS - 1, UNTIL_NEXT_NAME));
        do {
            Instant now = writer.now();
            SnapshotWriter.Result result = writer.save(origin, now, now);
            if (result.lacksNothing()) {
                return result.snapshot();
            }
        } while (retry.pause());
        throw new IOException("other nodes are saving snapshots at the same time");
    }
}
