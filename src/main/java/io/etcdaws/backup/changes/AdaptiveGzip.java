package io.etcdaws.backup.changes;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Gzip that searches for repeated text only while that pays. The search takes much of the time of a recording, and finds nothing in
 * values that are encrypted, compressed or random.
 */
final class AdaptiveGzip extends GZIPOutputStream {
    private static final int SAMPLE_BYTES = 16 * 1024;
    private static final int BYTES_BETWEEN_SAMPLES = 1024 * 1024;

    private long nextSample;

    AdaptiveGzip(OutputStream to, int bufferBytes) throws IOException {
        super(to, bufferBytes);
        def.setLevel(Deflater.BEST_SPEED);
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) throws IOException {
        if (length >= SAMPLE_BYTES && def.getBytesRead() >= nextSample) {
            nextSample = def.getBytesRead() + BYTES_BETWEEN_SAMPLES;
            boolean searchPays = sizeOfSample(bytes, from, Deflater.DEFAULT_STRATEGY)
                    < 0.9 * sizeOfSample(bytes, from, Deflater.HUFFMAN_ONLY);
            def.setStrategy(searchPays ? Deflater.DEFAULT_STRATEGY : Deflater.HUFFMAN_ONLY);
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
}
