package io.etcdaws.backup.changes;

import io.etcdaws.platform.files.UnlinkedTempFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Bytes that wait for an upload: in memory, and beyond that in a file without a name, on a disk that it never fills. */
public final class UploadSpillBuffer extends OutputStream {
    private static final Logger log = LoggerFactory.getLogger(UploadSpillBuffer.class);
    private static final int PIECE_BYTES = 1024 * 1024;

    /**
     * Where the bytes may go.
     *
     * @param memoryBytes and one more key with its value
     * @param reserve the bytes that stay free on the disk, which may be etcd's
     */
    public record Limits(int memoryBytes, Path directory, long diskBytes, long reserve) {
        public static final Limits USUAL =
                new Limits(3 * PIECE_BYTES, Path.of("/var/tmp"), 256L * PIECE_BYTES, 1024L * PIECE_BYTES);
    }

    private final Limits limits;
    private final List<byte[]> memory = new ArrayList<>();
    private final UnlinkedTempFile file;
    private long inMemory;
    private long onDisk;
    private boolean full;

    public UploadSpillBuffer(Limits limits) {
        this.limits = limits;
        this.file = new UnlinkedTempFile(limits.directory());
    }

    /** Whether the writer should end. What it still writes is kept in memory. */
    public boolean isFull() {
        return full;
    }

    @Override
    public void write(int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
        memory.add(Arrays.copyOfRange(bytes, from, from + length));
        inMemory += length;
        if (inMemory > limits.memoryBytes() && !full) {
            full = !moveToDisk();
        }
    }

    private boolean moveToDisk() {
        try {
            if (onDisk + inMemory > limits.diskBytes() || file.freeBytes() - inMemory < limits.reserve()) {
                return false;
            }
            for (byte[] piece : memory) {
                file.append(ByteBuffer.wrap(piece));
            }
            // Only now: after a failure, the bytes in memory count.
            onDisk = file.size();
            memory.clear();
            inMemory = 0;
            return true;
        } catch (IOException e) {
            log.debug("cannot write in {}: {}", limits.directory(), e.toString());
            return false;
        }
    }

    /** Writes all bytes to a stream. That can be repeated. */
    public void copyTo(OutputStream to) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(onDisk, 64 * 1024));
        for (long at = 0; at < onDisk; at += piece.position()) {
            piece.clear().limit((int) Math.min(piece.capacity(), onDisk - at));
            to.write(piece.array(), 0, file.read(piece, at));
        }
        for (byte[] bytes : memory) {
            to.write(bytes);
        }
    }

    public void discard() throws IOException {
        memory.clear();
        file.close();
    }
}
