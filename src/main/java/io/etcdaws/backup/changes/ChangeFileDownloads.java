package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.store.FetchBudget;
import io.etcdaws.backup.store.OrderedParallelFetch;
import io.etcdaws.platform.files.LocalResourceException;
import io.etcdaws.platform.files.ScratchCopy;
import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Copies files of changes into a directory, and delivers them in order. Only an open file shows its size. So many are opened in parallel, but
 * only those that fit into an allowance are copied before their turn. For one thread.
 */
final class ChangeFileDownloads implements AutoCloseable {
    /** The directory may be on etcd's disk. */
    private static final long SPARE_BYTES = 256L * SizeLimitedReader.MIB;

    private static final int AHEAD_BYTES = 8 * SizeLimitedReader.MIB;

    private final ChangeFileDirectory files;
    private final Path directory;
    private final OrderedParallelFetch<Download> fetch;
    private final Deque<Download> waiting = new ArrayDeque<>();
    private final Semaphore allowance = new Semaphore(AHEAD_BYTES);
    private @Nullable FileStore disk;

    ChangeFileDownloads(ChangeFileDirectory files, Path directory) {
        this.files = files;
        this.directory = directory;
        this.fetch = new OrderedParallelFetch<>(files.fetchBudget());
    }

    /** Returns false if the caller must take the {@link #next} one first. */
    boolean tryAdd(ChangeFileName file) {
        Download download = new Download(new FetchedChanges.Copy(file, directory.resolve(file.toString())));
        return fetch.tryAdd(FetchBudget.SMALL_BYTES, download::begin) && waiting.add(download);
    }

    boolean isEmpty() {
        return fetch.isEmpty();
    }

    /** The oldest one, which the caller must close. */
    Download next() throws IOException {
        fetch.next();
        return waiting.remove();
    }

    /** Ends the downloads that are under way, so that the caller can delete the directory. */
    @Override
    public void close() throws IOException {
        fetch.close();
        while (!waiting.isEmpty()) {
            waiting.remove().close();
        }
    }

    private synchronized boolean hasRoomFor(long bytes) throws LocalResourceException {
        try {
            if (disk == null) {
                disk = Files.getFileStore(directory);
            }
            return disk.getUsableSpace() - bytes >= SPARE_BYTES;
        } catch (IOException e) {
            throw new LocalResourceException("cannot read the free space of " + directory, e);
        }
    }

    /** A file that is copied already, or is open and waits for its turn. */
    final class Download implements AutoCloseable {
        private final FetchedChanges.Copy copy;

        /** Whoever takes it must close it. */
        private final AtomicReference<Optional<InputStream>> unread = new AtomicReference<>(Optional.empty());

        private Optional<IOException> failure = Optional.empty();
        private int allowedBytes;

        private Download(FetchedChanges.Copy copy) {
            this.copy = copy;
        }

        ChangeFileName file() {
            return copy.file();
        }

        private Download begin() {
            try {
                InputStream content = files.open(file());
                unread.set(Optional.of(content));
                int size = content.available();
                if (hasRoomFor(AHEAD_BYTES) && allowance.tryAcquire(size)) {
                    allowedBytes = size;
                    copyUnread();
                }
            } catch (IOException e) {
                failure = Optional.of(e);
            }
            return this;
        }

        /** Throws {@link LocalResourceException} for a failure of this machine. Any other failure is the store's. */
        FetchedChanges.Copy finish() throws IOException {
            if (failure.isPresent()) {
                throw failure.get();
            }
            copyUnread();
            return copy;
        }

        private void copyUnread() throws IOException {
            Optional<InputStream> taken = unread.getAndSet(Optional.empty());
            if (taken.isPresent()) {
                try (InputStream content = taken.get()) {
                    if (!hasRoomFor(content.available())) {
                        throw new LocalResourceException("the disk of " + directory + " is almost full");
                    }
                    ScratchCopy.write(content, copy.path());
                }
            }
        }

        @Override
        public void close() throws IOException {
            allowance.release(allowedBytes);
            unread.getAndSet(Optional.empty())
                    .orElseGet(InputStream::nullInputStream)
                    .close();
        }
    }
}
