package io.etcdaws.platform.etcd.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.platform.files.BulkInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class SnapshotStreamTest {
    /** One frame, whose message has the number 9 in field 2, and the blob "ab". */
    private static final byte[] FRAME = HexFormat.of().parseHex("00" + "00000006" + "1009" + "1a026162");

    @Test
    void joinsTheBlobs() throws IOException {
        InputStream frames = new SequenceInputStream(new ByteArrayInputStream(FRAME), new ByteArrayInputStream(FRAME));

        assertEquals("abab", new String(new SnapshotStream(frames).readAllBytes(), StandardCharsets.UTF_8));
    }

    @Test
    void readsABlobInPartsAndSkipsAllElse() throws IOException {
        String withoutBlob = "00" + "00000004" + "0a020801";
        String withVersion = "00" + "00000008" + "1a03616263" + "220133";
        InputStream stream = new SnapshotStream(
                new ByteArrayInputStream(HexFormat.of().parseHex(withoutBlob + withVersion + withoutBlob)));

        assertEquals('a', stream.read());
        assertEquals("bc", new String(stream.readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(-1, stream.read());
    }

    @Test
    void refusesABlobThatIsLongerThanItsMessage() {
        assertFails(
                "it is no message of etcd",
                new ByteArrayInputStream(HexFormat.of().parseHex("00" + "00000004" + "1a09616263")));
    }

    @Test
    void explainsAConnectionThatBreaks() {
        InputStream reset = new BulkInputStream() {
            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                throw new IOException("Connection reset");
            }
        };

        assertFails("Connection reset", new SequenceInputStream(new ByteArrayInputStream(FRAME), reset));
        assertFails("it ends within a message", new ByteArrayInputStream(FRAME, 0, FRAME.length - 1));
    }

    private static void assertFails(String why, InputStream frames) {
        IOException failure = assertThrows(IOException.class, new SnapshotStream(frames)::readAllBytes);

        assertEquals(
                "etcd stopped sending the snapshot (" + why
                        + "). To fix: check that it runs:\n  systemctl status etcd\nThen try again",
                failure.getMessage());
    }
}
