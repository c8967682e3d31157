package io.etcdaws.backup.changes;

import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.LocalResourceException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Follows the files of changes from a revision on. It takes another file that has the same changes as a damaged one, but never skips a revision. */
final class ChangeFileFetcher implements AutoCloseable {

    /** Gets each file that was checked, and leads from one revision to a later one. */
    interface Receiver {
        void checked(FetchedChanges.Copy copy, long from, long to) throws IOException;
    }

    private final ChangeFileDirectory files;
    private final long after;
    private final PointInTime until;
    private final long horizon;
    private final Receiver receiver;
    private final ChangeFileDownloads downloads;
    private long requested;
    private long bytes;
    private Reach reach;
    private Optional<FetchedChanges.Stop> stop = Optional.empty();

    ChangeFileFetcher(
            ChangeFileDirectory files, long after, PointInTime until, long horizon, Path directory, Receiver receiver) {
        this.files = files;
        this.after = after;
        this.until = until;
        this.horizon = horizon;
        this.receiver = receiver;
        this.downloads = new ChangeFileDownloads(files, directory);
        this.requested = after;
        this.reach = new Reach(after, Optional.empty(), Optional.empty());
    }

    /** The result has the copies that the receiver has put into that list. */
    FetchedChanges run(List<FetchedChanges.Copy> kept) throws IOException {
        files.visitAfter(after, this::visit);
        checkAll();
        return new FetchedChanges(
                files.cluster(),
                List.copyOf(kept),
                after,
                reach.revision,
                reach.at,
                bytes,
                reach.hash,
                reach.isComplete() ? Optional.empty() : stop);
    }

    private boolean visit(ChangeFileName file) throws IOException {
        if (!file.continues(requested) || requested >= until.revision().orElse(Long.MAX_VALUE)) {
            // It is needed after all if one before it is damaged.
            checkAll();
        }
        if (reach.isComplete()) {
            return false;
        }
        if (file.continues(requested)) {
            while (!downloads.tryAdd(file)) {
                checkNext();
            }
            requested = file.last();
            if (stop.isPresent()) {
                // Unless this file or one before it mends the hole, the files behind it are of no use.
                checkAll();
            }
        } else if (file.last() > reach.revision) {
            noteHoleBefore(file);
        }
        return !reach.isComplete();
    }

    private void checkAll() throws IOException {
        while (!downloads.isEmpty()) {
            checkNext();
        }
        requested = reach.revision;
    }

    private void checkNext() throws IOException {
        try (ChangeFileDownloads.Download next = downloads.next()) {
            if (!reach.isComplete() && next.file().continues(reach.revision)) {
                check(next);
            }
        }
    }

    /** A failure of this machine ends the fetch, because it does not show how far the backup leads. */
    private void check(ChangeFileDownloads.Download download) throws IOException {
        ChangeFileName file = download.file();
        FetchedChanges.Copy copy;
        try {
            copy = download.finish();
        } catch (LocalResourceException e) {
            throw e;
        } catch (IOException e) {
            stop = Optional.of(new FetchedChanges.Stop(
                    "cannot read " + files + file + ": " + FileErrors.reason(e), true, Optional.of(e)));
            return;
        }
        Reach before = reach;
        Reach further = new Reach(reach.revision, reach.at, reach.hash);
        try (InputStream content = Files.newInputStream(copy.path())) {
            ChangeFileReader.read(content, files.cluster(), file, further);
        } catch (ChangeFileReader.Unreadable e) {
            // A file that the store has not handed out may have the same changes intact.
            if (stop.flatMap(FetchedChanges.Stop::failure).isEmpty()) {
                stop = Optional.of(new FetchedChanges.Stop(files.toString() + file + " " + e.getMessage(), true));
            }
            return;
        } catch (IOException e) {
            throw new LocalResourceException("cannot read " + copy.path(), e);
        }
        reach = further;
        stop = Optional.empty();
        receiver.checked(copy, before.revision, further.revision);
    }

    private void noteHoleBefore(ChangeFileName file) throws IOException {
        long next = reach.revision + 1;
        if (stop.isPresent()) {
            return;
        }
        if (file.gap() && file.first() <= next) {
            String why =
                    "revisions " + next + " to " + file.last() + " were not recorded, because " + files.reasonOf(file);
            stop = Optional.of(new FetchedChanges.Stop(why, false));
        } else if (file.last() < horizon) {
            String why = "the file with revisions " + next + " to " + (file.first() - 1) + " is missing in " + files;
            stop = Optional.of(new FetchedChanges.Stop(why, true));
        }
    }

    /** Ends the downloads that are under way, so that the caller can delete the directory. */
    @Override
    public void close() throws IOException {
        downloads.close();
    }

    /** How far the files lead towards the moment. */
    private final class Reach implements ChangeFileListener {
        private long revision;
        private Optional<Instant> at;
        private Optional<RecordedKeyHash> hash;

        Reach(long revision, Optional<Instant> at, Optional<RecordedKeyHash> hash) {
            this.revision = revision;
            this.at = at;
            this.hash = hash;
        }

        boolean isComplete() {
            return !until.includes(revision + 1);
        }

        @Override
        public void revisionBegins(long next, Instant seenAt) {
            if (next > revision && until.includes(next)) {
                revision = next;
                at = Optional.of(seenAt);
            }
        }

        @Override
        public void changed(KeyChange change) {
            bytes += change.key().size() + change.value().size();
        }

        @Override
        public void hashed(RecordedKeyHash recorded) {
            if (hash.map(RecordedKeyHash::revision).orElse(after) < recorded.revision()
                    && recorded.revision() <= revision) {
                hash = Optional.of(recorded);
            }
        }
    }
}
