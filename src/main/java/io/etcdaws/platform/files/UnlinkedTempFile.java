package io.etcdaws.platform.files;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** A temporary file without a name, so nothing stays behind if the program is killed. It is created for the first bytes. For one thread at a time. */
public final class UnlinkedTempFile implements Closeable {
    private final Path directory;
    private Optional<FileStore> disk = Optional.empty();
    private Optional<FileChannel> file = Optional.empty();
    private long size;

    public UnlinkedTempFile(Path directory) {
        this.directory = directory;
    }

    public long size() {
        return size;
    }

    /** What is free on its disk; nothing if the directory is in memory. Ask before each write, because etcd may be writing there, too. */
    public long freeBytes() throws IOException {
        if (disk.isEmpty()) {
            disk = Optional.of(Files.getFileStore(directory));
        }
        return disk.get().type().equals("tmpfs") ? 0 : disk.get().getUsableSpace();
    }

    /** If it fails, the buffer has the bytes that were not written. */
    public void append(ByteBuffer bytes) throws IOException {
        if (file.isEmpty()) {
            file = Optional.of(FileChannel.open(
                    Files.createTempFile(directory, "etcd-aws-", ""),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE));
        }
        while (bytes.hasRemaining()) {
            size += file.get().write(bytes, size);
        }
    }

    /** Reads some bytes from a position before the end, and returns how many. */
    public int read(ByteBuffer into, long position) throws IOException {
        int count = file.orElseThrow().read(into, position);
        if (count < 0) {
            throw new EOFException("a temporary file in " + directory + " was cut off");
        }
        return count;
    }

    /** Gives the space back to the disk. */
    public void clear() throws IOException {
        file.orElseThrow().truncate(0);
        size = 0;
    }

    @Override
    public void close() throws IOException {
        if (file.isPresent()) {
            file.get().close();
        }
    }
}
