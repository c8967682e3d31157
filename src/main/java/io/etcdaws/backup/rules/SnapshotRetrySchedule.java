package io.etcdaws.backup.rules;

import io.etcdaws.model.time.Backoff;
import java.time.Duration;

/**
 * When a node tries again to save a snapshot that the backup is waiting for. Each attempt tests the store first, so an outage costs only
 * small requests. The pause grows only while attempts pass that test, and then read the database in vain.
 *
 * @param reads how many attempts in a row have passed the test
 * @param bytes the size of the database
 */
public record SnapshotRetrySchedule(int reads, long bytes) {
    public static final SnapshotRetrySchedule NONE = new SnapshotRetrySchedule(0, 0);

    private static final Duration SHORTEST = Duration.ofSeconds(5);
    private static final Duration LONGEST_IF_SMALL = Duration.ofSeconds(15);
    private static final long WASTED_BYTES_PER_SECOND = 4_000_000;
    private static final int MOST_READS = 20;

    /** One more attempt reads the database. */
    public SnapshotRetrySchedule reading(long databaseBytes) {
        return new SnapshotRetrySchedule(Math.min(reads + 1, MOST_READS), databaseBytes);
    }

    public Duration afterFailure(Duration longest) {
        long affordable = Math.max(LONGEST_IF_SMALL.toSeconds(), bytes / WASTED_BYTES_PER_SECOND);
        Duration pause = afterUselessSnapshot(longest);
        return pause.toSeconds() < affordable ? pause : Duration.ofSeconds(affordable);
    }

    /** A snapshot that is suspect or unreadable stays in the store, so even a small one must become rare. */
    public Duration afterUselessSnapshot(Duration longest) {
        return Backoff.doubling(SHORTEST, longest).after(reads);
    }
}
