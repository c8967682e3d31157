package io.etcdaws.platform.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copies a stream into a scratch file, and tells a failure of the disk from a failure of the source. */
public final class ScratchCopy {
    private static final int BUFFER_BYTES = 64 * SizeLimitedReader.KIB;

    private ScratchCopy() {}

    /** Replaces the file. Throws {@link LocalResourceException} if it cannot be written. */
    public static void write(InputStream source, Path file) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        boolean isReading = false;
        try (OutputStream copy = Files.newOutputStream(file)) {
            for (int count = 0; count >= 0; ) {
                copy.write(buffer, 0, count);
                isReading = true;
                count = source.read(buffer);
                isReading = false;
            }
        } catch (IOException e) {
            throw isReading ? e : new LocalResourceException("cannot write " + file, e);
        }
    }
}
