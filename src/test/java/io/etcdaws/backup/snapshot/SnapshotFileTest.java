package io.etcdaws.backup.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.datadir.DamagedSnapshotException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotFileTest {
    private static final Path RELEASED = Path.of(
            "src/test/resources/released/fb450a68/stored/snapshots/etcd-1/1e8aba2dfc0e331f/2026-12-26T055006Z.db.gz");

    /** The same database with 8 KB of noise, which fills the table of codes, packed by Go's compress/lzw as Gardener calls it. */
    private static final Path LZW = Path.of("src/test/resources/snapshots/gardener.Z");

    private final Path target;
    private final byte[] snapshot;
    private final byte[] database;

    SnapshotFileTest(@TempDir Path directory) throws IOException {
        target = directory.resolve("db");
        try (InputStream data = new GZIPInputStream(Files.newInputStream(RELEASED))) {
            snapshot = data.readAllBytes();
        }
        database = Arrays.copyOf(snapshot, snapshot.length - ChecksumVerifyingStream.HASH_BYTES);
    }

    @Test
    void unpacksASnapshotInEachForm() throws IOException {
        for (byte[] form : forms(snapshot)) {
            assertEquals(new SnapshotFile(target, true, database.length), unpack(form));
            assertArrayEquals(snapshot, Files.readAllBytes(target));
        }
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(target)));
    }

    @Test
    void unpacksACopyOfADatabaseInEachForm() throws IOException {
        byte[] copy = Arrays.copyOf(database, 2 * database.length);
        for (byte[] form : forms(copy)) {
            assertEquals(new SnapshotFile(target, false, copy.length), unpack(form));
            assertArrayEquals(copy, Files.readAllBytes(target));
        }
    }

    @Test
    void unpacksWhatGoPacksWithLzw() throws IOException {
        byte[] packed = Files.readAllBytes(LZW);

        assertEquals(new SnapshotFile(target, true, database.length + 8192), unpack(packed));
        assertDamaged(Arrays.copyOf(packed, packed.length / 2), "cut off");
    }

    @Test
    void callsEachFormDamagedIfItIsCutOrChanged() throws IOException {
        for (byte[] form : forms(snapshot)) {
            assertDamaged(Arrays.copyOf(form, form.length / 2), "cut off");
            byte[] changed = form.clone();
            changed[form.length * 2 / 3] ^= 1;
            assertDamaged(changed, "is damaged");
        }
        assertDamaged(new byte[0], "empty");
    }

    @Test
    void findsDamageWithoutAChecksum() {
        assertDamaged(Arrays.copyOf(database, database.length - 4096), "cut off after");
        database[60] ^= 1;
        database[4096 + 60] ^= 1;
        assertDamaged(database, "first pages");
    }

    @Test
    void stopsAtTheLimit() throws IOException {
        InputStream endless = new SequenceInputStream(new ByteArrayInputStream(database), new InputStream() {
            @Override
            public int read() {
                return 0;
            }
        });

        var refusal =
                assertThrows(SnapshotFile.Refused.class, () -> SnapshotFile.unpack("x", endless, target, 1_000_000));

        assertTrue(String.valueOf(refusal.getMessage()).startsWith("x unpacks to more than the 1 MB"));
        assertFalse(Files.exists(target));
        assertTrue(SnapshotFile.unpack("x", new ByteArrayInputStream(snapshot), target, database.length)
                .hasChecksum());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0   | (\265/\375                | zstd --decompress
            0   | age-encryption.org/v1     | age --decrypt
            0   | Salted__                  | OpenSSL
            0   | \205\1\216\3x             | gpg --output
            0   | 7z\274\257'\34x           | 7z x
            0   | SQLite format 3           | database of SQLite
            0   | [{"etcdEvent":            | delta snapshot of Gardener
            0   | {"format": 1}             | its .db.gz
            257 | ustar                     | tar -xf
            0   | <html>                    | is not a snapshot of etcd
            """)
    void refusesOtherFormsByName(int at, String begin, String advice) throws IOException {
        byte[] content = ("\0".repeat(at) + begin + " ".repeat(600)).getBytes(ISO_8859_1);
        for (byte[] form : List.of(content, gzip(content))) {
            String message = String.valueOf(
                    assertThrows(SnapshotFile.Refused.class, () -> unpack(form)).getMessage());
            assertTrue(message.contains(advice), message);
            assertFalse(Files.exists(target));
        }
    }

    @Test
    void aSourceThatBreaksIsNoDamage() throws IOException {
        IOException broken = new IOException("the bucket does not answer");
        InputStream source =
                new SequenceInputStream(new ByteArrayInputStream(gzip(snapshot), 0, 600), new InputStream() {
                    @Override
                    public int read() throws IOException {
                        throw broken;
                    }

                    @Override
                    public int read(byte[] into, int from, int length) throws IOException {
                        throw broken;
                    }
                });

        assertSame(broken, assertThrows(IOException.class, () -> SnapshotFile.unpack("x", source, target, 1_000_000)));
        assertFalse(Files.exists(target));
    }

    private SnapshotFile unpack(byte[] content) throws IOException {
        return SnapshotFile.unpack("the file", new ByteArrayInputStream(content), target, Long.MAX_VALUE);
    }

    private void assertDamaged(byte[] content, String how) {
        String message = String.valueOf(assertThrows(DamagedSnapshotException.class, () -> unpack(content))
                .getMessage());
        assertTrue(message.startsWith("the file is damaged: ") && message.contains(how), message);
        assertFalse(Files.exists(target));
    }

    private static List<byte[]> forms(byte[] content) throws IOException {
        ByteArrayOutputStream zlib = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(zlib)) {
            out.write(content);
        }
        ByteArrayOutputStream zip = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(zip)) {
            out.putNextEntry(new ZipEntry("backup/"));
            out.putNextEntry(new ZipEntry("backup/on-demand-1"));
            out.write(content);
        }
        ByteArrayOutputStream twoMembers = new ByteArrayOutputStream();
        twoMembers.write(gzip(Arrays.copyOf(content, 100)));
        twoMembers.write(gzip(Arrays.copyOfRange(content, 100, content.length)));
        return List.of(
                content,
                gzip(content),
                gzip(gzip(content)),
                twoMembers.toByteArray(),
                zlib.toByteArray(),
                zip.toByteArray());
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(content);
        }
        return packed.toByteArray();
    }
}
