package io.etcdaws.changes;

import io.etcdaws.etcd.ChangeSource;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves a snapshot when the changes alone would not give a good restore. It does so on another thread, while the recording goes on. */
final class ExtraSnapshots {
    private static final Logger log = LoggerFactory.getLogger(ExtraSnapshots.class);

    /** Each is kept for a day, so clients that create users all the time must not cause too many. */
    private static final int MOST_PER_INTERVAL = 30;

    private static final Duration LONGEST_AFTER_FAILURE = Duration.ofMinutes(1);

    private record Attempt(CompletableFuture<Optional<Snapshot>> saved, String because, OptionalLong users) {}

    private final Snapshots snapshots;
    private final Recorder.Parts parts;
    private Optional<String> wanted = Optional.empty();
    private Optional<Attempt> attempt = Optional.empty();
    private Instant nextAttempt = Instant.MIN;
    private OptionalLong usersSeen = OptionalLong.empty();
    private OptionalLong usersSaved = OptionalLong.empty();

    ExtraSnapshots(Snapshots snapshots, Recorder.Parts parts) {
        this.snapshots = snapshots;
        this.parts = parts;
    }

    void want(String because) {
        wanted = wanted.or(() -> Optional.of(because));
    }

    boolean isPending() {
        return wanted.isPresent() || attempt.isPresent();
    }

    /** The version of the users and roles that a snapshot is known to have. */
    OptionalLong usersSaved() {
        return usersSaved;
    }

    OptionalLong usersSeen() {
        return usersSeen;
    }

    /** What the node that recorded before knew about that. */
    void usersWereSaved(long version) {
        usersSaved = OptionalLong.of(version);
        usersSeen = usersSaved;
    }

    /** A watch does not show users and roles. */
    void sawUsers(long version) {
        if (usersSaved.isEmpty()) {
            usersWereSaved(version);
        } else if (!usersSeen.equals(OptionalLong.of(version))) {
            usersSeen = OptionalLong.of(version);
            want("etcd's users or roles have changed");
        }
    }

    /** Notes how the last attempt has ended, and begins one if it is wanted. */
    void proceed(ChangeSource member) {
        attempt.filter(it -> it.saved().isDone()).ifPresent(this::ended);
        Instant now = parts.monotonic().instant();
        if (attempt.isEmpty() && wanted.isPresent() && !now.isBefore(nextAttempt)) {
            String because = wanted.get();
            wanted = Optional.empty();
            nextAttempt = now.plus(parts.snapshotInterval().dividedBy(MOST_PER_INTERVAL));
            attempt = Optional.of(new Attempt(
                    CompletableFuture.supplyAsync(() -> save(member, because), parts.background()),
                    because,
                    usersSeen));
        }
    }

    private void ended(Attempt last) {
        attempt = Optional.empty();
        if (last.saved().join().isEmpty()) {
            want(last.because());
            nextAttempt = Collections.min(
                    List.of(nextAttempt, parts.monotonic().instant().plus(LONGEST_AFTER_FAILURE)));
        } else if (last.users().isPresent()) {
            usersSaved = last.users();
        }
    }

    private Optional<Snapshot> save(ChangeSource member, String because) {
        try {
            Instant now = snapshots.now();
            Optional<Snapshot> saved = snapshots.saveFrom(member::snapshot, now, now);
            saved.ifPresent(
                    it -> log.info("saved snapshot {} (revision {}), because {}", it.id(), it.revision(), because));
            return saved;
        } catch (IOException | RuntimeException e) {
            log.warn(
                    "a snapshot is needed, because {}, but cannot be saved: {}; trying again", because, e.getMessage());
            return Optional.empty();
        }
    }
}
