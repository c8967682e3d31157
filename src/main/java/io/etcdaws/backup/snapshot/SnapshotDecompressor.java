package io.etcdaws.backup.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.etcdaws.platform.files.BboltMetaReader;
import io.etcdaws.platform.files.BulkInputStream;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Recognizes by its first bytes how a snapshot is packed, and takes the packing off. */
final class SnapshotDecompressor {
    private static final int HEAD_BYTES = 512;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int MOST_LAYERS = 3;
    private static final int TAR_MAGIC_AT = 257;
    private static final int ZIP_FLAGS_AT = 6;

    /** A form that cannot be restored as it is. {@code begin} is a regular expression for its first bytes, in hexadecimal. */
    private record Foreign(String begin, String advice) {
        static Foreign text(String begin, String advice) {
            return new Foreign(HexFormat.of().formatHex(begin.getBytes(ISO_8859_1)), advice);
        }

        boolean begins(byte[] head) {
            return Pattern.compile(begin)
                    .matcher(HexFormat.of().formatHex(head))
                    .lookingAt();
        }
    }

    private static final String AGE =
            "is encrypted with age. Decrypt it first: age --decrypt --identity KEY --output NEW_FILE FILE";
    private static final String PGP = "is encrypted with PGP. Decrypt it first: gpg --output NEW_FILE --decrypt FILE";
    private static final String THEN_NAME_DIRECTORY = ", and name the directory that you have unpacked it to";
    private static final Foreign DELTA = Foreign.text(
            "[{\"etcdEvent\"", "is a delta snapshot of Gardener. Name a full one; its name begins with Full-");
    private static final List<Foreign> FOREIGN = List.of(
            new Foreign(
                    "28b52ffd|502a4d18",
                    "is compressed with zstd. Unpack it first: zstd --decompress --stdout FILE >NEW_FILE"),
            new Foreign(
                    "fd377a585a00", "is compressed with xz. Unpack it first: xz --decompress --stdout FILE >NEW_FILE"),
            new Foreign("04224d18", "is compressed with lz4. Unpack it first: lz4 -dc FILE >NEW_FILE"),
            Foreign.text(
                    "BZh", "is compressed with bzip2. Unpack it first: bzip2 --decompress --stdout FILE >NEW_FILE"),
            new Foreign(
                    "1f9d", "is compressed with compress. Unpack it first: gzip --decompress --stdout FILE >NEW_FILE"),
            new Foreign("377abcaf271c", "is a 7z archive. Unpack it with 7z x FILE" + THEN_NAME_DIRECTORY),
            Foreign.text("age-encryption.org/", AGE),
            Foreign.text("-----BEGIN AGE ", AGE),
            Foreign.text("-----BEGIN PGP ", PGP),
            // The packet with the session key, for a password or for a public key.
            new Foreign("(8c|c3)..0[456]|(84..|85....|c1..|c1....)0[36]", PGP),
            Foreign.text("Salted__", "is encrypted with OpenSSL. Decrypt it first with openssl enc -d"),
            DELTA,
            Foreign.text(
                    "static-pod-resources/",
                    "has the static pods of OpenShift. Name the snapshot beside it; its name begins with snapshot_"),
            Foreign.text(
                    "SQLite format 3",
                    "is a database of SQLite, which k3s uses in place of etcd. Name a snapshot of etcd"),
            Foreign.text(
                    "{",
                    "is JSON, such as the description of a snapshot. Name the file with the data, such as its .db.gz or etcd.backup.gz"));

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
            return OnlyDatabase.in(name, new ZipInputStream(packed, ISO_8859_1));
        } else if (Stream.of("7801", "785e", "789c", "78da").anyMatch(begin::startsWith)) {
            return new InflaterInputStream(packed);
        } else if (isLzw(head)) {
            return new LzwDecompressor(packed);
        }
        Optional<Foreign> form = FOREIGN.stream().filter(it -> it.begins(head)).findFirst();
        if (form.isPresent()) {
            throw new SnapshotFile.Refused(name + " " + form.get().advice());
        } else if (new String(head, ISO_8859_1).startsWith("ustar", TAR_MAGIC_AT)) {
            throw new SnapshotFile.Refused(
                    name + " is a tar archive. Unpack it with tar -xf FILE" + THEN_NAME_DIRECTORY);
        }
        throw unknown(name);
    }

    private static SnapshotFile.Refused unknown(String name) {
        return new SnapshotFile.Refused(name + " is not a snapshot of etcd, or it is encrypted, or its beginning is"
                + " damaged. Name a snapshot or a copy of member/snap/db, plain or packed with gzip, zip, zlib or LZW");
    }

    /** LZW has no header, so only what comes out tells. */
    private static boolean isLzw(byte[] head) {
        try {
            byte[] content = new LzwDecompressor(new ByteArrayInputStream(head)).readNBytes(BboltMetaReader.META_BYTES);
            return BboltMetaReader.begins(content) || DELTA.begins(content);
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

    /**
     * The database in a zip file, which may hold other files, too, such as RKE's state. The read that reaches the end of the database fails if the zip
     * file has more of etcd's data, because that data may be newer.
     */
    private static final class OnlyDatabase extends BulkInputStream {
        private final String name;
        private final ZipInputStream archive;
        private InputStream entry = InputStream.nullInputStream();
        private boolean hasLog;

        private OnlyDatabase(String name, ZipInputStream archive) {
            this.name = name;
            this.archive = archive;
        }

        static InputStream in(String name, ZipInputStream archive) throws IOException {
            OnlyDatabase database = new OnlyDatabase(name, archive);
            if (!database.findNext()) {
                throw new SnapshotFile.Refused(name + " is a zip file that is cut off, or holds no snapshot of etcd."
                        + " To see what it holds, run: unzip -l FILE");
            }
            return database;
        }

        private boolean findNext() throws IOException {
            for (ZipEntry next = archive.getNextEntry(); next != null; next = archive.getNextEntry()) {
                hasLog |= next.getName().endsWith(".wal");
                entry = new Peekable(archive);
                if (BboltMetaReader.begins(head(entry))) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            int count = entry.read(into, from, length);
            if (count < 0 && (findNext() || hasLog)) {
                throw new SnapshotFile.Refused(name + " is a zip file with a data directory or several databases."
                        + " Unpack it with unzip FILE" + THEN_NAME_DIRECTORY);
            }
            return count;
        }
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
