package io.etcdaws.snapshot;

import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MemberSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Saves a snapshot now, while other nodes may do the same. The store keeps only one of those that begin in the same second. */
public final class ImmediateSnapshot {
    private static final int ATTEMPTS = 3;
    private static final Duration UNTIL_NEXT_NAME = Duration.ofSeconds(1);

    private ImmediateSnapshot() {}

    /** Blocks until the store has a snapshot with all that the member has now. */
    public static Snapshot save(Snapshots snapshots, Supplier<CompletionStage<MemberSnapshot>> stream)
            throws IOException {
        // This may be the last copy of the data, which matters more than the growth of etcd's database.
        SnapshotWriter writer = snapshots.writer().withoutTimeout();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Instant now = snapshots.now();
            SnapshotWriter.Result result = writer.save(() -> EtcdException.await(stream.get()), now, now);
            if (result.lacksNothing()) {
                return result.snapshot();
            }
            LockSupport.parkNanos(UNTIL_NEXT_NAME.toNanos());
        }
        throw new IOException("other nodes are saving snapshots at the same time");
    }
}
