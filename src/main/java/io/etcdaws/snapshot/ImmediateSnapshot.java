package io.etcdaws.snapshot;

import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MemberSnapshot;
import io.etcdaws.model.SnapshotId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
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
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Instant now = snapshots.now();
            try (MemberSnapshot member = EtcdException.await(stream.get())) {
                Optional<Snapshot> saved = snapshots.save(member, now, now);
                if (saved.isEmpty()) {
                    saved = snapshots
                            .find(new SnapshotId(member.cluster(), now))
                            .filter(other -> other.revision() >= member.revision());
                }
                if (saved.isPresent()) {
                    return saved.get();
                }
            }
            LockSupport.parkNanos(UNTIL_NEXT_NAME.toNanos());
        }
        throw new IOException("other nodes are saving snapshots at the same time");
    }
}
