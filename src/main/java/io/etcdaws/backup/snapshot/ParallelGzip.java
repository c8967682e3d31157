package io.etcdaws.backup.snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/**
 * Writes a gzip file. Other threads compress it part by part, while the writing thread reads and hashes. It compresses fast rather than
 * well, because the machine also runs etcd. The buffers are used again, so that there is little garbage to collect.
 */
final class ParallelGzip extends OutputStream {
    private static final int PART_BYTES = 128 * 1024;
    private static final int MOST_PARTS = 3;

    /** Compressed with deflate; no name, no time, and an unknown system. */
    private static final byte[] HEADER = {31, (byte) 139, Deflater.DEFLATED, 0, 0, 0, 0, 0, 0, (byte) 255};

    /** An empty block of deflate that is marked as the last one. */
    private static final byte[] LAST_BLOCK = {3, 0};

    private final OutputStream to;
    private final CRC32 checksum = new CRC32();
    private long size;

    /** One is filled, while the others are compressed. */
    private final List<Part> parts = new ArrayList<>();

    private int current;

    ParallelGzip(OutputStream to) throws IOException {
        this.to = to;
        to.write(HEADER);
        parts.add(new Part());
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        checksum.update(bytes, from, length);
        size += length;
        int written = 0;
        while (written < length) {
            written += parts.get(current).fill(bytes, from + written, length - written);
            if (parts.get(current).isFull()) {
                parts.get(current).compressInBackground();
                if (parts.size() < MOST_PARTS) {
                    parts.add(new Part());
                }
                next();
            }
        }
    }

    private void next() throws IOException {
        current = (current + 1) % parts.size();
        parts.get(current).drain(to);
    }

    /** Writes the end of the file. */
    void finish() throws IOException {
        parts.get(current).compressHere();
        for (int i = 0; i < parts.size(); i++) {
            next();
        }
        to.write(LAST_BLOCK);
        to.write(ByteBuffer.allocate(2 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt((int) checksum.getValue())
                .putInt((int) size)
                .array());
    }

    /** Frees the memory, but does not close what this writes to. */
    @Override
    public void close() {
        parts.forEach(Part::end);
    }

    /** Becomes whole blocks of deflate, so that another part can follow. */
    private static final class Part {
        private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
        private final byte[] content = new byte[PART_BYTES];

        /** Incompressible data grows, by an eighth with some versions of zlib. */
        private final byte[] blocks = new byte[PART_BYTES + PART_BYTES / 4];

        private int filled;
        private CompletableFuture<Integer> compressed = CompletableFuture.completedFuture(0);

        int fill(byte[] bytes, int from, int most) {
            int count = Math.min(most, content.length - filled);
            System.arraycopy(bytes, from, content, filled, count);
            filled += count;
            return count;
        }

        boolean isFull() {
            return filled == content.length;
        }

        void compressInBackground() {
            compressed = CompletableFuture.supplyAsync(this::compress);
        }

        void compressHere() {
            compressed = CompletableFuture.completedFuture(compress());
        }

        private int compress() {
            deflater.reset();
            deflater.setInput(content, 0, filled);
            int length = deflater.deflate(blocks, 0, blocks.length, Deflater.SYNC_FLUSH);
            if (length == blocks.length) {
                throw new IllegalStateException("zlib made " + filled + " bytes larger than " + length);
            }
            return length;
        }

        void drain(OutputStream to) throws IOException {
            to.write(blocks, 0, compressed.join());
            filled = 0;
        }

        void end() {
            compressed = compressed.whenComplete((length, failure) -> deflater.end());
        }
    }
}
