package io.etcdaws.backup.undo;

import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Scratch space for what does not fit into memory. */
public final class UndoScratchSpace implements Closeable {

    /** The disk may be etcd's. */
    private static final long SPARE_BYTES = 256L * 1024 * 1024;

    /** Fails unless this many more bytes may be written. */
    public interface Limit {
        void require(long bytes) throws IOException;
    }

    private final Limit limit;
    private final ScratchDirectory directory;
    private final List<SpillBuffer> buffers = new ArrayList<>();

    public UndoScratchSpace(Path parent) throws IOException {
        this(parent, bytes -> requireSpare(parent, bytes));
    }

    public UndoScratchSpace(Path parent, Limit limit) throws IOException {
        this.directory = ScratchDirectory.in(parent);
        this.limit = limit;
    }

    public Path directory() {
        return directory.path();
    }

    SpillBuffer newBuffer() {
        SpillBuffer buffer = new SpillBuffer(this);
        buffers.add(buffer);
        return buffer;
    }

    /** Returns the bytes that its buffers have on the disk. */
    public long bufferedBytes() {
        return buffers.stream().mapToLong(SpillBuffer::size).sum();
    }

    public void requireSpace(long bytes) throws IOException {
        limit.require(bytes);
    }

    /** Fails unless its buffers can take this many bytes. */
    public void requireSpaceForBuffers(long bytes) throws IOException {
        requireSpace(bytes + SpillBuffer.marginAt(bytes));
    }

    private static void requireSpare(Path parent, long bytes) throws IOException {
        long free = Files.getFileStore(parent).getUsableSpace();
        if (free < bytes + SPARE_BYTES) {
            throw new IOException(parent + " has only " + ObservationText.size(free)
                    + " of free space, and " + ObservationText.size(bytes + SPARE_BYTES)
                    + " are needed. Free some space, or use another node");
        }
    }

    /** Deletes what was downloaded. */
    void clear() {
        Stream.ofNullable(directory().toFile().listFiles()).flatMap(Stream::of).forEach(File::delete);
    }

    @Override
    public void close() throws IOException {
        directory.close();
        for (SpillBuffer buffer : buffers) {
            buffer.close();
        }
    }
}
