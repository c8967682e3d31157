package io.etcdaws.backup.store;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Gzip that searches for repeated text only while that pays. The search takes much of the time of a recording, and finds nothing in
 * values that are encrypted, compressed or random. Where no shorter codes pay either, it only copies the bytes.
 */
public final class AdaptiveGzip extends GZIPOutputStream {
    private static final int SAMPLE_BYTES = 16 * 1024;
    private static final int BYTES_BETWEEN_SAMPLES = 1024 * 1024;

    private long nextSample;

    public AdaptiveGzip(OutputStream to, int bufferBytes) throws IOException {
        super(to, bufferBytes);
        def.setLevel(Deflater.BEST_SPEED);
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) throws IOException {
        if (length >= SAMPLE_BYTES && def.getBytesRead() >= nextSample) {
            nextSample = def.getBytesRead() + BYTES_BETWEEN_SAMPLES;
            long withoutSearch = sizeOfSample(bytes, from, Deflater.HUFFMAN_ONLY);
            boolean searchPays = sizeOfSample(bytes, from, Deflater.DEFAULT_STRATEGY) < 0.9 * withoutSearch;
            def.setStrategy(searchPays ? Deflater.DEFAULT_STRATEGY : Deflater.HUFFMAN_ONLY);
            def.setLevel(
                    searchPays || withoutSearch < 0.95 * SAMPLE_BYTES ? Deflater.BEST_SPEED : Deflater.NO_COMPRESSION);
        }
        super.write(bytes, from, length);
    }

    private long sizeOfSample(byte[] bytes, int from, int strategy) {
        Deflater trial = new Deflater(Deflater.BEST_SPEED, true);
        try {
            trial.setStrategy(strategy);
            trial.deflate(buf); // The strategy applies only after this call.
            trial.setInput(bytes, from, SAMPLE_BYTES);
            trial.finish();
            while (!trial.finished()) {
                trial.deflate(buf);
            }
            return trial.getBytesWritten();
        } finally {
            trial.end();
        }
    }

    /** Unlike {@link #close}, it neither completes the file after a failure, nor closes the stream below it. */
    public void freeMemory() {
        def.end();
    }
}
