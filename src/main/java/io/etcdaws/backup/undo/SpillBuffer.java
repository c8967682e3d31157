package io.etcdaws.backup.undo;

import io.etcdaws.platform.files.BulkInputStream;
import io.etcdaws.platform.files.UnlinkedTempFile;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Holds bytes that do not fit into memory in an {@link UnlinkedTempFile}. It joins small writes, and checks the free space. */
final class SpillBuffer implements Closeable {
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final long MOST_BYTES_BETWEEN_CHECKS = 16L * 1024 * 1024;

    private final UndoScratchSpace scratch;
    private final UnlinkedTempFile file;
    private final ByteBuffer unwritten = ByteBuffer.allocate(BUFFER_BYTES);
    private long checked;

    SpillBuffer(UndoScratchSpace scratch) {
        this.scratch = scratch;
        this.file = new UnlinkedTempFile(scratch.directory());
    }

    long size() {
        return file.size() + unwritten.position();
    }

    /** Returns where the bytes begin. */
    long append(byte[] bytes) throws IOException {
        long start = size();
        if (start + bytes.length > checked) {
            scratch.requireSpace(bytes.length + marginAt(start));
            checked = start + bytes.length + marginAt(start);
        }
        if (bytes.length > unwritten.remaining()) {
            flush();
        }
        if (bytes.length > BUFFER_BYTES) {
            file.append(ByteBuffer.wrap(bytes));
        } else {
            unwritten.put(bytes);
        }
        return start;
    }

    /** Returns how many further bytes a check of the free space covers. A small buffer thus needs little space. */
    static long marginAt(long size) {
        return Math.clamp(size, BUFFER_BYTES, MOST_BYTES_BETWEEN_CHECKS);
    }

    private void flush() throws IOException {
        file.append(unwritten.flip());
        unwritten.clear();
    }

    byte[] read(long position, int length) throws IOException {
        return bytesFrom(position).readNBytes(length);
    }

    DataInputStream readFrom(long position) throws IOException {
        return readFrom(position, BUFFER_BYTES);
    }

    DataInputStream readFrom(long position, int bufferBytes) throws IOException {
        return new DataInputStream(new BufferedInputStream(bytesFrom(position), bufferBytes));
    }

    private InputStream bytesFrom(long start) throws IOException {
        flush();
        return new BulkInputStream() {
            private long position = start;

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                if (position >= file.size()) {
                    return -1;
                }
                int count = file.read(ByteBuffer.wrap(into, from, length), position);
                position += count;
                return count;
            }
        };
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
