package io.etcdaws.backup.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParallelGzipTest {
    /** Compression makes random bytes larger. */
    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "262144, true", "2000003, true", "2000003, false"})
    void canBeReadAgain(int size, boolean random) throws IOException {
        byte[] content = new byte[size];
        if (random) {
            new Random(1).nextBytes(content);
        }
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (ParallelGzip gzip = new ParallelGzip(file)) {
            gzip.write(content, 0, size / 3);
            gzip.write(content, size / 3, size - size / 3);
            gzip.finish();
        }
        assertArrayEquals(content, new GZIPInputStream(new ByteArrayInputStream(file.toByteArray())).readAllBytes());
    }
}
