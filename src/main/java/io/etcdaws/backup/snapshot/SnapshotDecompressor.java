package io.etcdaws.backup.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.etcdaws.platform.files.BboltMetaReader;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipInputStream;

/** Recognizes by its first bytes how a snapshot is packed, and takes the packing off. */
final class SnapshotDecompressor {
    private static final int HEAD_BYTES = 512;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int MOST_LAYERS = 3;
    private static final int TAR_MAGIC_AT = 257;
    private static final int ZIP_FLAGS_AT = 6;

    /** The first bytes, in hexadecimal, of a form that needs another tool first. */
    private record Foreign(String begin, String advice) {
        static Foreign text(String begin, String advice) {
            return new Foreign(HexFormat.of().formatHex(begin.getBytes(ISO_8859_1)), advice);
        }
    }

    private static final String AGE =
            "is encrypted with age. Decrypt it first: age --decrypt --identity KEY --output NEW_FILE FILE";
    private static final List<Foreign> FOREIGN = List.of(
            new Foreign(
                    "28b52ffd", "is compressed with zstd. Unpack it first: zstd --decompress --stdout FILE >NEW_FILE"),
            new Foreign(
                    "fd377a585a00", "is compressed with xz. Unpack it first: xz --decompress --stdout FILE >NEW_FILE"),
            new Foreign("04224d18", "is compressed with lz4. Unpack it first: lz4 -dc FILE >NEW_FILE"),
            Foreign.text(
                    "BZh", "is compressed with bzip2. Unpack it first: bzip2 --decompress --stdout FILE >NEW_FILE"),
            Foreign.text("age-encryption.org/", AGE),
            Foreign.text("-----BEGIN AGE ", AGE),
            Foreign.text(
                    "-----BEGIN PGP ", "is encrypted with PGP. Decrypt it first: gpg --output NEW_FILE --decrypt FILE"),
            Foreign.text("Salted__", "is encrypted with OpenSSL. Decrypt it first with openssl enc -d"),
            Foreign.text(
                    "[{\"etcdEvent\"", "is a delta snapshot of Gardener. Name a full one; its name begins with Full-"),
            Foreign.text(
                    "{",
                    "is JSON, such as the description of a snapshot. Name the file with the data, such as its .db.gz"));

    private SnapshotDecompressor() {}

    /** The database in a stream. Damaged packing throws {@link EOFException} or {@link ZipException}, now or while it is read. */
    static InputStream remove(String name, InputStream packed) throws IOException {
        InputStream content = packed;
        for (int layer = 0; layer <= MOST_LAYERS; layer++) {
            InputStream buffered = new Peekable(content);
            byte[] head = head(buffered);
            if (BboltMetaReader.begins(head)) {
                return buffered;
            }
            content = removeLayer(name, buffered, head);
        }
        throw unknown(name);
    }

    private static InputStream removeLayer(String name, InputStream packed, byte[] head) throws IOException {
        String begin = HexFormat.of().formatHex(head);
        if (head.length == 0) {
            throw new EOFException();
        } else if (begin.startsWith("1f8b")) {
            return new GZIPInputStream(packed, BUFFER_BYTES);
        } else if (begin.startsWith("504b0304")) {
            if (head.length > ZIP_FLAGS_AT && (head[ZIP_FLAGS_AT] & 1) != 0) {
                throw new SnapshotFile.Refused(name + " is a zip file with a password. Unpack it first: unzip FILE");
            }
            return databaseIn(name, new ZipInputStream(packed, ISO_8859_1));
        } else if (Stream.of("7801", "785e", "789c", "78da").anyMatch(begin::startsWith)) {
            return new InflaterInputStream(packed);
        } else if (isLzw(head)) {
            return new LzwDecompressor(packed);
        } else if (new String(head, ISO_8859_1).startsWith("ustar", TAR_MAGIC_AT)) {
            throw new SnapshotFile.Refused(name + " is a tar archive. Unpack it with tar -xf FILE, and name the"
                    + " snapshot or the file member/snap/db in it");
        }
        throw FOREIGN.stream()
                .filter(form -> begin.startsWith(form.begin()))
                .findFirst()
                .map(form -> new SnapshotFile.Refused(name + " " + form.advice()))
                .orElseGet(() -> unknown(name));
    }

    private static SnapshotFile.Refused unknown(String name) {
        return new SnapshotFile.Refused(name + " is not a snapshot of etcd, or it is encrypted, or its beginning is"
                + " damaged. Name a snapshot or a copy of member/snap/db, plain or packed with gzip, zip, zlib or LZW");
    }

    /** An archive may hold other files, too, such as RKE's state. */
    private static InputStream databaseIn(String name, ZipInputStream archive) throws IOException {
        while (archive.getNextEntry() != null) {
            InputStream entry = new Peekable(archive);
            if (BboltMetaReader.begins(head(entry))) {
                return entry;
            }
        }
        throw new SnapshotFile.Refused(name + " is a zip file that is cut off, or holds no snapshot of etcd."
                + " To see what it holds, run: unzip -l FILE");
    }

    /** LZW has no header, so only what comes out tells. */
    private static boolean isLzw(byte[] head) {
        try {
            return BboltMetaReader.begins(
                    new LzwDecompressor(new ByteArrayInputStream(head)).readNBytes(BboltMetaReader.META_BYTES));
        } catch (IOException _) {
            return false;
        }
    }

    private static byte[] head(InputStream peekable) throws IOException {
        peekable.mark(HEAD_BYTES);
        byte[] head = peekable.readNBytes(HEAD_BYTES);
        peekable.reset();
        return head;
    }

    private static final class Peekable extends BufferedInputStream {
        Peekable(InputStream content) {
            super(content, BUFFER_BYTES);
        }

        /** Otherwise Java's gzip ends after one of several members, if a pipe is empty just then. */
        @Override
        public synchronized int available() {
            return 1;
        }
    }
}
