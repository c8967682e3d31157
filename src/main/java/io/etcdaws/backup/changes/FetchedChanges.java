package io.etcdaws.backup.changes;

import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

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
        Optional<RecordedKeyHash> hash,
        Optional<Stop> stop) {

    record Copy(ChangeFileName file, Path path) {
        private void read(ClusterId cluster, ChangeFileListener listener) throws IOException {
            try (InputStream content = Files.newInputStream(path)) {
                ChangeFileReader.read(content, cluster, file, listener);
            }
        }
    }

    /**
     * What is in the way.
     *
     * @param why for people
     * @param recorded whether the changes were recorded, so that they may still be found or repaired. Otherwise it is a gap
     * @param failure of the store, if it has not handed out a file
     */
    public record Stop(String why, boolean recorded, Optional<IOException> failure) {
        Stop(String why, boolean recorded) {
            this(why, recorded, Optional.empty());
        }
    }

    /**
     * Fetches the changes after a revision up to a moment.
     *
     * @param horizon a hole only counts if a file follows that ends before this revision. Older changes than a snapshot's expire
     * @param directory exists, and is the caller's to delete
     */
    public static FetchedChanges from(
            ChangeFileDirectory files, long after, PointInTime until, long horizon, Path directory) throws IOException {
        return from(files, after, until, horizon, directory, _ -> {});
    }

    /** The same, but it tells by how many revisions each file has led further. */
    public static FetchedChanges from(
            ChangeFileDirectory files,
            long after,
            PointInTime until,
            long horizon,
            Path directory,
            LongConsumer progress)
            throws IOException {
        List<Copy> copies = new ArrayList<>();
        try (ChangeFileFetcher fetch =
                new ChangeFileFetcher(files, after, until, horizon, directory, (copy, from, to) -> {
                    copies.add(copy);
                    progress.accept(to - from);
                })) {
            return fetch.run(copies);
        }
    }

    /** Passes on each revision once as its file arrives, and keeps no copy. So a day of changes does not fill the disk. */
    public static FetchedChanges passOn(
            ChangeFileDirectory files,
            long after,
            PointInTime until,
            Path directory,
            ChangeFileListener listener,
            LongConsumer progress)
            throws IOException {
        try (ChangeFileFetcher fetch =
                new ChangeFileFetcher(files, after, until, Long.MAX_VALUE, directory, (copy, from, to) -> {
                    copy.read(files.cluster(), new Between(from, to, listener));
                    Files.delete(copy.path());
                    progress.accept(to - from);
                })) {
            return fetch.run(List.of());
        }
    }

    /** Whether the store had changes that continue the revision, even if they are all after the moment. */
    public boolean wereRecorded() {
        return !copies.isEmpty();
    }

    /** Passes on each revision after this one once, in their order. */
    public void read(long from, ChangeFileListener listener) throws IOException {
        long passed = from;
        for (Copy copy : copies) {
            if (copy.file().last() > passed) {
                copy.read(cluster, new Between(passed, revision, listener));
                passed = copy.file().last();
            }
        }
    }

    private static final class Between implements ChangeFileListener {
        private final long after;
        private final long last;
        private final ChangeFileListener listener;
        private long revision;

        Between(long after, long last, ChangeFileListener listener) {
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
