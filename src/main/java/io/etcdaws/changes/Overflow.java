package io.etcdaws.changes;

import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Bytes that wait for an upload: in memory, and beyond that in a file without a name, on a disk that it never fills. */
final class Overflow extends OutputStream {
    private static final Logger log = LoggerFactory.getLogger(Overflow.class);
    private static final int PIECE_BYTES = 1024 * 1024;

    /**
     * Where the bytes may go.
     *
     * @param memoryBytes and one more key with its value
     * @param reserve the bytes that stay free on the disk, which may be etcd's
     */
    record Limits(int memoryBytes, Path directory, long diskBytes, long reserve) {
        static final Limits USUAL =
                new Limits(3 * PIECE_BYTES, Path.of("/var/tmp"), 256L * PIECE_BYTES, 1024L * PIECE_BYTES);
    }

    private final Limits limits;
    private final List<byte[]> memory = new ArrayList<>();
    private long inMemory;
    private Optional<FileChannel> file = Optional.empty();
    private long onDisk;
    private boolean full;

    Overflow(Limits limits) {
        this.limits = limits;
    }

    /** Whether the writer should end. What it still writes is kept in memory. */
    boolean isFull() {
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
            FileStore disk = Files.getFileStore(limits.directory());
            if (disk.type().equals("tmpfs")
                    || onDisk + inMemory > limits.diskBytes()
                    || disk.getUsableSpace() - inMemory < limits.reserve()) {
                return false;
            }
            if (file.isEmpty()) {
                file = Optional.of(FileChannel.open(
                        Files.createTempFile(limits.directory(), "etcd-aws-changes-", ""),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE));
            }
            long end = onDisk;
            for (byte[] piece : memory) {
                for (ByteBuffer rest = ByteBuffer.wrap(piece); rest.hasRemaining(); ) {
                    end += file.get().write(rest, end);
                }
            }
            onDisk = end;
            memory.clear();
            inMemory = 0;
            return true;
        } catch (IOException e) {
            log.debug("cannot write in {}: {}", limits.directory(), e.toString());
            return false;
        }
    }

    /** Writes all bytes to a stream. That can be repeated. */
    void copyTo(OutputStream to) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(64 * 1024);
        for (long at = 0; at < onDisk; at += piece.position()) {
            piece.clear().limit((int) Math.min(piece.capacity(), onDisk - at));
            if (file.orElseThrow().read(piece, at) < 0) {
                throw new EOFException("a temporary file in " + limits.directory() + " was cut off");
            }
            to.write(piece.array(), 0, piece.position());
        }
        for (byte[] bytes : memory) {
            to.write(bytes);
        }
    }

    void discard() throws IOException {
        memory.clear();
        if (file.isPresent()) {
            file.get().close();
        }
    }
}
