package io.etcdaws.backup.snapshot;

import io.etcdaws.platform.files.UnlinkedTempFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A queue of bytes on a disk that it never fills. */
final class SpoolFile implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SpoolFile.class);

    private final Path directory;
    private final long reserve;
    private final UnlinkedTempFile file;
    private long start;

    SpoolFile(Path directory, long reserve) {
        this.directory = directory;
        this.reserve = reserve;
        this.file = new UnlinkedTempFile(directory);
    }

    boolean isEmpty() {
        return start == file.size();
    }

    /** Returns whether it took all the bytes. */
    boolean append(ByteBuffer bytes) {
        try {
            if (!hasRoomFor(bytes.remaining())) {
                return false;
            }
            if (file.size() == 0) {
                log.debug("the store is slow, so the rest of the snapshot waits in {}", directory);
            }
            file.append(bytes);
            return true;
        } catch (IOException e) {
            log.debug("cannot write in {}: {}", directory, e.toString());
            return false;
        }
    }

    /** It takes at most half of what is free beyond the reserve. */
    private boolean hasRoomFor(int count) throws IOException {
        return file.freeBytes() - count - reserve > file.size() + count;
    }

    /** Moves the first bytes into the buffer. */
    void take(ByteBuffer into) throws IOException {
        start += file.read(into, start);
        if (isEmpty()) {
            file.clear();
            start = 0;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
