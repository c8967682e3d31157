package io.etcdaws.backup.undo;

import io.etcdaws.platform.files.BulkInputStream;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/** A file that is written at its end and read anywhere. It has no name, so no key or value stays behind if the program is killed. */
final class ScratchFile implements Closeable {
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final long BYTES_BETWEEN_CHECKS = 16L * 1024 * 1024;

    private final Scratch scratch;
    private final FileChannel channel;
    private final OutputStream end;
    private long size;
    private long checked;

    ScratchFile(Scratch scratch) throws IOException {
        this.scratch = scratch;
        this.channel = FileChannel.open(
                Files.createTempFile(scratch.directory(), "", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        this.end = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
    }

    long size() {
        return size;
    }

    /** Returns where the bytes begin. */
    long append(byte[] bytes) throws IOException {
        if (size + bytes.length > checked) {
            scratch.requireSpace(BYTES_BETWEEN_CHECKS + bytes.length);
            checked = size + bytes.length + BYTES_BETWEEN_CHECKS;
        }
        end.write(bytes);
        size += bytes.length;
        return size - bytes.length;
    }

    byte[] read(long position, int length) throws IOException {
        return bytesFrom(position).readNBytes(length);
    }

    DataInputStream readFrom(long position) throws IOException {
        return new DataInputStream(new BufferedInputStream(bytesFrom(position), BUFFER_BYTES));
    }

    private InputStream bytesFrom(long start) throws IOException {
        end.flush();
        return new BulkInputStream() {
            private long position = start;

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                int count = channel.read(ByteBuffer.wrap(into, from, length), position);
                position += Math.max(0, count);
                return count;
            }
        };
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
