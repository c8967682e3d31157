package io.etcdaws.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A queue of bytes on a disk that it never fills. Its file has no name, so nothing stays behind if the program is killed. */
final class SpoolFile implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SpoolFile.class);

    private final Path directory;
    private final long reserve;
    private Optional<FileChannel> file = Optional.empty();
    private Optional<FileStore> disk = Optional.empty();
    private long start;
    private long end;

    SpoolFile(Path directory, long reserve) {
        this.directory = directory;
        this.reserve = reserve;
    }

    boolean isEmpty() {
        return start == end;
    }

    /** Returns whether it took all the bytes. */
    boolean append(ByteBuffer bytes) {
        try {
            if (!hasRoomFor(bytes.remaining())) {
                return false;
            }
            if (file.isEmpty()) {
                file = Optional.of(FileChannel.open(
                        Files.createTempFile(directory, "etcd-aws-spool-", ""),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE));
                log.debug("the store is slow, so the rest of the snapshot waits in {}", directory);
            }
            while (bytes.hasRemaining()) {
                end += file.get().write(bytes, end);
            }
            return true;
        } catch (IOException e) {
            log.debug("cannot write in {}: {}", directory, e.toString());
            return false;
        }
    }

    /** It takes at most half of what is free beyond the reserve. That is asked each time, because etcd may be writing there, too. */
    private boolean hasRoomFor(int count) throws IOException {
        if (disk.isEmpty()) {
            disk = Optional.of(Files.getFileStore(directory));
        }
        boolean inMemory = disk.get().type().equals("tmpfs");
        return !inMemory && disk.get().getUsableSpace() - count - reserve > end + count;
    }

    /** Moves the first bytes into the buffer. */
    void take(ByteBuffer into) throws IOException {
        start += file.orElseThrow().read(into, start);
        if (isEmpty()) {
            file.get().truncate(0);
            start = 0;
            end = 0;
        }
    }

    @Override
    public void close() throws IOException {
        if (file.isPresent()) {
            file.get().close();
        }
    }
}
