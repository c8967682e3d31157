package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.snapshot.ChangeFiles;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Recorded changes without a hole, fetched to this node's disk and checked.
 *
 * @param after the revision before the first change
 * @param revision of the last change; {@code after} if there is none
 * @param at when that was seen
 * @param bytes about as many as their keys and values have
 * @param hash the last one that was recorded for one of these revisions
 * @param stop why they end before the moment that was asked for, although later ones were made
 */
public record FetchedChanges(
        ClusterId cluster,
        List<Copy> copies,
        long after,
        long revision,
        Optional<Instant> at,
        long bytes,
        Optional<RecordedHash> hash,
        Optional<Stop> stop) {

    record Copy(ChangeFile file, Path path) {}

    /**
     * What is in the way.
     *
     * @param why for people
     * @param recorded whether the changes were recorded, so that they may still be found or repaired. Otherwise it is a gap
     */
    public record Stop(String why, boolean recorded) {}

    /**
     * Fetches the changes after a revision up to a moment.
     *
     * @param horizon a hole only counts if a file follows that ends before this revision. Older changes than a snapshot's expire
     * @param directory exists, and is the caller's to delete
     */
    public static FetchedChanges from(ChangeFiles files, long after, Moment until, long horizon, Path directory)
            throws IOException {
        try (ChangeFetch fetch = new ChangeFetch(files, after, until, horizon, directory)) {
            return fetch.run();
        }
    }

    /** Whether the store had changes that continue the revision, even if they are all after the moment. */
    public boolean wereRecorded() {
        return !copies.isEmpty();
    }

    /** Passes on each revision after this one once, in their order. */
    public void read(long from, ChangeListener listener) throws IOException {
        long passed = from;
        for (Copy copy : copies) {
            if (copy.file().last() > passed) {
                try (InputStream content = Files.newInputStream(copy.path())) {
                    ChangeReader.read(content, cluster, copy.file(), new Between(passed, revision, listener));
                }
                passed = copy.file().last();
            }
        }
    }

    private static final class Between implements ChangeListener {
        private final long after;
        private final long last;
        private final ChangeListener listener;
        private long revision;

        Between(long after, long last, ChangeListener listener) {
            this.after = after;
            this.last = last;
            this.listener = listener;
        }

        @Override
        public void revisionBegins(long next, Instant at) throws IOException {
            revision = next;
            if (after < revision && revision <= last) {
                listener.revisionBegins(revision, at);
            }
        }

        /** Also of the revisions before, because a file may name a lease only once. */
        @Override
        public void lease(long id, OptionalLong seconds) throws IOException {
            if (revision <= last) {
                listener.lease(id, seconds);
            } else {
                listener.laterLease(id, seconds);
            }
        }

        @Override
        public void changed(KeyChange change) throws IOException {
            if (after < revision && revision <= last) {
                listener.changed(change);
            }
        }
    }
}
