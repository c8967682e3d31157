package io.etcdaws.backup.store;

import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.UnlinkedTempFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what was downloaded from S3 in a nameless file, so that the steps of a command need not fetch it again. If the disk fails or has
 * little room, they do fetch it again. Thread-safe.
 */
public final class DownloadCache {
    private static final Logger log = LoggerFactory.getLogger(DownloadCache.class);
    private static final long MOST_BYTES = 256L * SizeLimitedReader.MIB;

    /** Their names are on the heap. */
    private static final int MOST_FILES = 20_000;

    /** The disk may be the one that a restore needs. */
    private static final int PARTS_OF_FREE_SPACE = 20;

    private record Part(long from, long offset, int length) {}

    /** The beginning of one content of a file, or all of it. */
    static final class Entry {
        final String etag;
        final long size;
        private final List<Part> parts = new ArrayList<>(1);

        /** Whether this content is known to be the file's present one. */
        private volatile boolean isPresent;

        Entry(String etag, long size) {
            this.etag = etag;
            this.size = size;
        }
    }

    private final Optional<Path> directory;
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();
    private Optional<UnlinkedTempFile> file = Optional.empty();
    private long reserved;
    private long uses;
    private boolean isKept;

    private DownloadCache(Optional<Path> directory) {
        this.directory = directory;
    }

    public static DownloadCache in(Path directory) {
        return new DownloadCache(Optional.of(directory));
    }

    /** It keeps nothing. */
    public static DownloadCache none() {
        return new DownloadCache(Optional.empty());
    }

    /** Begins a use. The files of an earlier use count only after a listing has shown that they are unchanged. */
    public synchronized void begin() {
        uses++;
        isKept = false;
        entries.values().forEach(it -> it.isPresent = false);
    }

    /** Lets the files outlive this use. The result deletes them, unless another use has begun by then. */
    public synchronized Runnable keep() {
        isKept = true;
        long use = uses;
        return () -> expire(use);
    }

    private synchronized void expire(long use) {
        if (use == uses) {
            clear();
        }
    }

    public synchronized void end() {
        if (!isKept) {
            clear();
        }
    }

    private void clear() {
        entries.clear();
        reserved = 0;
        try {
            if (file.isPresent()) {
                file.get().close();
            }
        } catch (IOException e) {
            log.debug("cannot close the file with the downloads: {}", e.toString());
        }
        file = Optional.empty();
    }

    /** Takes no lock, because a listing calls it on a thread of the actors. */
    void listed(String url, String etag) {
        Entry entry = entries.get(url);
        if (entry != null) {
            entry.isPresent = entry.etag.equals(etag);
        }
    }

    void forget(String url) {
        entries.remove(url);
    }

    /** The content with this ETag, or else the present one. */
    Optional<Entry> find(String url, Optional<String> etag) {
        return Optional.ofNullable(entries.get(url))
                .filter(it -> etag.map(it.etag::equals).orElse(it.isPresent));
    }

    /** Reserves room for a content whose download begins, if there is any. */
    synchronized void add(String url, Entry entry, boolean isPresent) {
        file = file.or(() -> directory.map(UnlinkedTempFile::new));
        try {
            if (file.isPresent()
                    && entries.size() < MOST_FILES
                    && reserved + entry.size <= Math.min(MOST_BYTES, file.get().freeBytes() / PARTS_OF_FREE_SPACE)) {
                reserved += entry.size;
                entry.isPresent = isPresent;
                entries.put(url, entry);
            }
        } catch (IOException e) {
            giveUp(e);
        }
    }

    /** Keeps the bytes from a position on, if they continue what it has. It leaves the buffers as they are. */
    synchronized void append(String url, Entry entry, long from, List<ByteBuffer> bytes) {
        if (!has(url, entry) || entry.parts.stream().mapToLong(Part::length).sum() != from) {
            return;
        }
        UnlinkedTempFile disk = file.orElseThrow();
        long offset = disk.size();
        try {
            for (ByteBuffer piece : bytes) {
                disk.append(piece.duplicate());
            }
            entry.parts.add(new Part(from, offset, (int) (disk.size() - offset)));
        } catch (IOException e) {
            giveUp(e);
        }
    }

    /** Some bytes from a position on; empty if they must be downloaded. */
    synchronized Optional<ByteBuffer> read(String url, Entry entry, long from) {
        Optional<Part> found = entry.parts.stream()
                .filter(it -> it.from() <= from && from < it.from() + it.length())
                .findFirst();
        if (found.isEmpty() || !has(url, entry)) {
            return Optional.empty();
        }
        long skipped = from - found.get().from();
        ByteBuffer bytes = ByteBuffer.allocate(
                (int) Math.min(FetchBudget.SMALL_BYTES, found.get().length() - skipped));
        try {
            file.orElseThrow().read(bytes, found.get().offset() + skipped);
            return Optional.of(bytes.flip());
        } catch (IOException e) {
            giveUp(e);
            return Optional.empty();
        }
    }

    private boolean has(String url, Entry entry) {
        return entry.equals(entries.get(url));
    }

    private void giveUp(IOException failure) {
        log.debug("cannot keep the downloads: {}", failure.toString());
        clear();
    }
}
