package io.etcdaws.backup.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class AdaptiveGzipTest {
    private static final int PART_BYTES = 4 * 1024 * 1024;

    @ParameterizedTest
    @ValueSource(ints = {100, 20_000, 300_000})
    void compressesRepeatedTextBetweenRandomBytes(int bytesPerWrite) throws IOException {
        byte[] data = new byte[3 * PART_BYTES];
        new Random(1).nextBytes(data);
        for (int at = PART_BYTES; at < 2 * PART_BYTES; at++) {
            data[at] = data[at % 500];
        }

        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (AdaptiveGzip gzip = new AdaptiveGzip(file, 32 * 1024)) {
            for (int at = 0; at < data.length; at += bytesPerWrite) {
                gzip.write(data, at, Math.min(bytesPerWrite, data.length - at));
            }
        }

        assertArrayEquals(data, new GZIPInputStream(new ByteArrayInputStream(file.toByteArray())).readAllBytes());
        assertTrue(file.size() < 2.5 * PART_BYTES, file.size() + " bytes");
    }
}
