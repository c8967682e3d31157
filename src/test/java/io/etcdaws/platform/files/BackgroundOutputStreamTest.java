package io.etcdaws.platform.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackgroundOutputStreamTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 1000, 65_536, 700_001})
    void theSinkGetsAllBytesInOrder(int piece) throws IOException {
        byte[] bytes = new byte[2 << 20];
        new Random(1).nextBytes(bytes);
        ByteArrayOutputStream sink = new ByteArrayOutputStream();
        OutputStream stream = new BackgroundOutputStream("test", sink);

        for (int from = 0; from < bytes.length; from += piece) {
            stream.write(bytes, from, Math.min(piece, bytes.length - from));
        }
        stream.flush();

        assertArrayEquals(bytes, sink.toByteArray());
    }

    @Test
    void aFailureOfTheLastBufferReachesTheCaller() throws IOException {
        IOException full = new IOException("No space left on device");
        Thread caller = Thread.currentThread();
        OutputStream stream = new BackgroundOutputStream("test", new OutputStream() {
            @Override
            public void write(int oneByte) throws IOException {
                if (!Thread.currentThread().equals(caller)) {
                    throw full;
                }
            }
        });

        stream.write(new byte[256 << 10]);
        stream.write(new byte[256 << 10]);

        assertSame(full, assertThrows(IOException.class, stream::flush));
    }
}
