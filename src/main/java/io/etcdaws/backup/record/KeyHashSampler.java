package io.etcdaws.backup.record;

import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/** Asks the member for the hash of its keys from time to time. A restore proves its result with that hash. */
final class KeyHashSampler {
    private static final Duration SHORTEST_PAUSE = Duration.ofMinutes(1);

    /** etcd reads its whole database for a hash, so the pause after a hash is at least this many times as long as the hash took. */
    private static final int PAUSE_PER_HASH = 300;

    /** A hash that takes longer than this goes into a later file. */
    private static final Duration WAIT = Duration.ofMillis(200);

    private final MonotonicClock clock;
    private Optional<CompletableFuture<Optional<RecordedKeyHash>>> asked = Optional.empty();
    private volatile MonotonicTime next = MonotonicTime.LONG_AGO;

    KeyHashSampler(MonotonicClock clock) {
        this.clock = clock;
    }

    /** Returns a hash of this or an earlier revision, if one is due and ready. */
    Optional<RecordedKeyHash> upTo(long revision, ChangeSource member) {
        MonotonicTime start = clock.now();
        if (asked.isEmpty() && !start.isBefore(next)) {
            asked = Optional.of(member.hash(revision)
                    .handle((answer, failure) -> {
                        pauseAfter(start);
                        return failure == null
                                ? Optional.of(new RecordedKeyHash(revision, answer.compacted(), answer.hash()))
                                : Optional.<RecordedKeyHash>empty();
                    })
                    .toCompletableFuture());
        }
        if (asked.isEmpty() || !arrives(asked.get())) {
            return Optional.empty();
        }
        Optional<RecordedKeyHash> hash = asked.get().join();
        asked = Optional.empty();
        // Versions of etcd disagree about the hash of the revision at which they have compacted.
        return hash.filter(it -> it.compacted() < it.revision());
    }

    /** Ignores a cancellation, because the caller must keep the changes that it has taken from the watch. */
    private static boolean arrives(CompletableFuture<?> hash) {
        try {
            return Threads.endsWithin(hash, WAIT);
        } catch (CancellationException _) {
            return false;
        }
    }

    private void pauseAfter(MonotonicTime start) {
        Duration took = start.until(clock.now());
        next = start.plus(Collections.max(List.of(SHORTEST_PAUSE, took.multipliedBy(PAUSE_PER_HASH))));
    }
}
