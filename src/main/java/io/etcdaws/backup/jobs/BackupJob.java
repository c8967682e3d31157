package io.etcdaws.backup.jobs;

import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.jobs.Job;
import java.time.Duration;
import java.util.Optional;

/** A job whose state is about the store. It begins anew with another store, or when the recording is switched on or off. */
interface BackupJob<S> extends Job<S, BackupJobContext> {
    /** For listing the store, and for small files. */
    Duration STORE_DEADLINE = Duration.ofMinutes(10);

    long SLOWEST_BYTES_PER_SECOND = 250_000;

    BackupJobDependencies dependencies();

    /** How often a snapshot is saved. */
    default Duration interval() {
        return dependencies().settings().backup().snapshots().interval();
    }

    /** How often the changes are saved; empty if they are not recorded. */
    default Optional<Duration> changesInterval() {
        return dependencies()
                .settings()
                .backup()
                .snapshots()
                .location()
                .flatMap(_ -> dependencies().settings().backup().changes().interval());
    }

    /** For work that copies the whole database. */
    static Duration copyDeadline(Observation seen) {
        return STORE_DEADLINE.plusSeconds(databaseBytes(seen) / SLOWEST_BYTES_PER_SECOND);
    }

    static long databaseBytes(Observation seen) {
        return seen.peers(PeerState.Serving.class)
                .mapToLong(it -> it.database().size())
                .max()
                .orElse(0);
    }

    @Override
    default Duration retryAfter() {
        return interval().dividedBy(10);
    }

    @Override
    default S reloaded(S state, Settings before) {
        Settings now = dependencies().settings();
        boolean same = now.backup()
                        .snapshots()
                        .location()
                        .equals(before.backup().snapshots().location())
                && now.backup()
                        .snapshots()
                        .endpoint()
                        .equals(before.backup().snapshots().endpoint())
                && now.backup().changes().interval().isPresent()
                        == before.backup().changes().interval().isPresent();
        return same ? state : initial();
    }
}
