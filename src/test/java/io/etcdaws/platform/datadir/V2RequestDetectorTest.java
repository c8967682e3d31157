package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code EtcdUpgradeIT} checks the same with the logs of real etcd. */
final class V2RequestDetectorTest {
    @TempDir
    Path directory;

    private record Logged(int type, ProtobufWriter data) {}

    @ParameterizedTest
    @CsvSource({
        "QGET, '', true",
        "SYNC, '', true",
        "DELETE, /1/app, true",
        "PUT, /1/app, true",
        "PUT, /1/0/version, true",
        "PUT, /0/version, false",
        "PUT, /0/members/91476ec99f5c242/attributes, false"
    })
    void acceptsOnlyTheRequestsThatEtcdMakesForItself(String method, String path, boolean found) throws IOException {
        write(0, entry(1, v2(method, path, "")));

        assertEquals(found, isFound());
    }

    @Test
    void findsARequestThatIsLargerThanTheBuffer() throws IOException {
        write(0, entry(1, v2("PUT", "/1/app", "x".repeat(200_000))));

        assertTrue(isFound());
    }

    @Test
    void ignoresAV3ValueThatLooksLikeARequest() throws IOException {
        ProtobufWriter put = new ProtobufWriter().message(EtcdFieldNumbers.PUT_REQUEST_VALUE, v2("QGET", "", ""));
        write(0, entry(1, new ProtobufWriter().message(4, put)));

        assertFalse(isFound());
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false", "3, false"})
    void onlyRequestsAfterTheLastSnapshotCountAlsoInAnOlderFile(long index, boolean found) throws IOException {
        ProtobufWriter empty = new ProtobufWriter();
        write(0, entry(1, empty), entry(2, v2("QGET", "", "")));
        write(1, entry(3, empty), new Logged(5, new ProtobufWriter().number(EtcdFieldNumbers.SNAPSHOT_INDEX, index)));

        assertEquals(found, isFound());
    }

    private boolean isFound() throws IOException {
        return V2RequestDetector.areReplayedFrom(WalIdReader.in(directory));
    }

    private static ProtobufWriter v2(String method, String path, String value) {
        return new ProtobufWriter()
                .number(1, -1)
                .bytes(2, ByteString.fromString(method))
                .bytes(3, ByteString.fromString(path))
                .bytes(4, ByteString.fromString(value));
    }

    private static Logged entry(long index, ProtobufWriter request) {
        return new Logged(
                2,
                new ProtobufWriter()
                        .number(EtcdFieldNumbers.ENTRY_INDEX, index)
                        .message(EtcdFieldNumbers.ENTRY_DATA, request));
    }

    private void write(int file, Logged... records) throws IOException {
        CRC32C crc = new CRC32C();
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (Logged logged : records) {
            crc.update(logged.data().toBytes());
            ProtobufWriter record = new ProtobufWriter()
                    .number(EtcdFieldNumbers.RECORD_TYPE, logged.type())
                    .number(EtcdFieldNumbers.RECORD_CRC, crc.getValue())
                    .message(EtcdFieldNumbers.RECORD_DATA, logged.data());
            content.writeBytes(ByteBuffer.allocate(Long.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(record.size())
                    .array());
            content.writeBytes(record.toBytes());
        }
        Files.write(directory.resolve(file + ".wal"), content.toByteArray());
    }
}
