package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.snapshot.ChangeFiles;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.MachineException;
import io.etcdaws.platform.files.ScratchCopy;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Follows the files of changes from a revision on. It takes another file that has the same changes as a damaged one, but never skips a revision. */
final class ChangeFetch implements AutoCloseable {
    /** Most files are small, so the time goes into waiting for the store. */
    private static final int AT_ONCE = 4;

    /** The directory may be on etcd's disk. */
    private static final long SPARE_BYTES = 256L * 1024 * 1024;

    private static final Duration TIME_TO_END = Duration.ofMinutes(1);

    private record Download(ChangeFile file, Threads.Task<Path> copy) {}

    private final ChangeFiles files;
    private final long after;
    private final Moment until;
    private final long horizon;
    private final Path directory;
    private final Deque<Download> downloads = new ArrayDeque<>();
    private final List<FetchedChanges.Copy> copies = new ArrayList<>();

    private long requested;
    private long bytes;
    private Reach reach;
    private Optional<FetchedChanges.Stop> stop = Optional.empty();

    ChangeFetch(ChangeFiles files, long after, Moment until, long horizon, Path directory) {
        this.files = files;
        this.after = after;
        this.until = until;
        this.horizon = horizon;
        this.directory = directory;
        this.requested = after;
        this.reach = new Reach(after, Optional.empty(), Optional.empty());
    }

    FetchedChanges run() throws IOException {
        files.visitAfter(after, this::visit);
        checkDownloads(0);
        return new FetchedChanges(
                files.cluster(),
                List.copyOf(copies),
                after,
                reach.revision,
                reach.at,
                bytes,
                reach.hash,
                reach.isComplete() ? Optional.empty() : stop);
    }

    private boolean visit(ChangeFile file) throws IOException {
        if (!file.continues(requested) || requested >= until.revision().orElse(Long.MAX_VALUE)) {
            // It is needed after all if one before it is damaged.
            checkDownloads(0);
        }
        if (reach.isComplete()) {
            return false;
        }
        if (file.continues(requested)) {
            downloads.add(new Download(file, Threads.start("download", () -> download(file))));
            requested = file.last();
            checkDownloads(AT_ONCE - 1);
        } else if (file.last() > reach.revision) {
            noteHoleBefore(file);
        }
        return !reach.isComplete();
    }

    private Path download(ChangeFile file) throws IOException {
        if (freeBytes() < SPARE_BYTES) {
            throw new MachineException("the disk of " + directory + " is almost full");
        }
        Path copy = directory.resolve(file.toString());
        try (InputStream content = files.open(file)) {
            ScratchCopy.write(content, copy);
        }
        return copy;
    }

    private long freeBytes() throws MachineException {
        try {
            return Files.getFileStore(directory).getUsableSpace();
        } catch (IOException e) {
            throw new MachineException("cannot read the free space of " + directory, e);
        }
    }

    private void checkDownloads(int mayRemain) throws IOException {
        while (downloads.size() > mayRemain) {
            Download next = downloads.element();
            if (!reach.isComplete() && next.file().continues(reach.revision)) {
                check(next);
            } else {
                // The caller may delete the directory as soon as this fetch has ended.
                Threads.endsWithin(next.copy().result(), TIME_TO_END);
            }
            downloads.remove();
        }
        if (downloads.isEmpty()) {
            requested = reach.revision;
        }
    }

    /** A failure of this machine ends the fetch, because it does not show how far the backup leads. */
    private void check(Download download) throws MachineException {
        ChangeFile file = download.file();
        Path copy;
        try {
            copy = await(download.copy());
        } catch (MachineException e) {
            throw e;
        } catch (IOException e) {
            stop = Optional.of(
                    new FetchedChanges.Stop("cannot read " + files + file + ": " + FileErrors.reason(e), true));
            return;
        }
        Reach further = new Reach(reach.revision, reach.at, reach.hash);
        try (InputStream content = Files.newInputStream(copy)) {
            ChangeReader.read(content, files.cluster(), file, further);
            copies.add(new FetchedChanges.Copy(file, copy));
            reach = further;
            stop = Optional.empty();
        } catch (ChangeReader.Unreadable e) {
            stop = Optional.of(new FetchedChanges.Stop(files.toString() + file + " " + e.getMessage(), true));
        } catch (IOException e) {
            throw new MachineException("cannot read " + copy, e);
        }
    }

    private static Path await(Threads.Task<Path> copy) throws IOException {
        try {
            return Threads.await(copy.result());
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }

    private void noteHoleBefore(ChangeFile file) throws IOException {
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
    public void close() {
        downloads.forEach(download -> download.copy().cancel());
        downloads.forEach(download -> Threads.endsWithin(download.copy().result(), TIME_TO_END));
    }

    /** How far the files lead towards the moment. */
    private final class Reach implements ChangeListener {
        private long revision;
        private Optional<Instant> at;
        private Optional<RecordedHash> hash;

        Reach(long revision, Optional<Instant> at, Optional<RecordedHash> hash) {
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
        public void hashed(RecordedHash recorded) {
            if (hash.map(RecordedHash::revision).orElse(after) < recorded.revision()
                    && recorded.revision() <= revision) {
                hash = Optional.of(recorded);
            }
        }
    }
}
