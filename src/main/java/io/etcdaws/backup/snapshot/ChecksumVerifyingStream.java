package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.files.BackgroundOutputStream;
import io.etcdaws.platform.files.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A snapshot whose end is checked while it is read: its last 32 bytes must be the SHA-256 of everything before them. Otherwise the
 * read that reaches the end throws {@link DamagedSnapshotException}.
 */
public final class ChecksumVerifyingStream extends BulkInputStream {
    static final int HASH_BYTES = 32;

    /** A database is a multiple of this, which is how etcdutl knows whether a hash follows. */
    static final int SECTOR_BYTES = 512;

    private final String name;
    private final boolean mayLackHash;
    private final InputStream snapshot;
    private final MessageDigest digest = SnapshotStore.sha256Digest();
    private OutputStream hashed = new DigestOutputStream(OutputStream.nullOutputStream(), digest);

    /** The last bytes read, which may be the hash. */
    private final byte[] last = new byte[HASH_BYTES];

    private final Optional<String> expected;

    private int held;
    private long size;
    private String sha256 = "";

    /**
     * Checks what this stream holds.
     *
     * @param name of the snapshot, for messages
     * @param expected the SHA-256 that its database must have, if that is known
     */
    ChecksumVerifyingStream(String name, InputStream snapshot, Optional<String> expected) {
        this(name, snapshot, expected, false);
    }

    private ChecksumVerifyingStream(String name, InputStream snapshot, Optional<String> expected, boolean mayLackHash) {
        this.name = name;
        this.snapshot = snapshot;
        this.expected = expected;
        this.mayLackHash = mayLackHash;
    }

    /** Checks what a member streams. */
    public static ChecksumVerifyingStream of(MemberSnapshot member) {
        return new ChecksumVerifyingStream("the snapshot that etcd sent", member.data(), Optional.empty());
    }

    /** Also accepts a copy of a database, which has no hash. */
    static ChecksumVerifyingStream orDatabase(String name, InputStream snapshot) {
        return new ChecksumVerifyingStream(name, snapshot, Optional.empty(), true);
    }

    /** Hashes on another thread, for a reader whose own thread is busy with unpacking. */
    ChecksumVerifyingStream inBackground() {
        hashed = new BackgroundOutputStream("hash", hashed);
        return this;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        int count = snapshot.read(into, from, length);
        if (count < 0) {
            finish();
            return count;
        }
        size += count;
        int settled = Math.max(0, held + count - HASH_BYTES);
        int settledHeld = Math.min(held, settled);
        hashed.write(last, 0, settledHeld);
        hashed.write(into, from, settled - settledHeld);
        System.arraycopy(last, settledHeld, last, 0, held - settledHeld);
        held -= settledHeld;
        int kept = count - (settled - settledHeld);
        System.arraycopy(into, from + count - kept, last, held, kept);
        held += kept;
        return count;
    }

    private void finish() throws IOException {
        if (!sha256.isEmpty() || !hasChecksum()) {
            return;
        }
        hashed.flush();
        byte[] hash = digest.digest();
        if (held < HASH_BYTES || !MessageDigest.isEqual(hash, last)) {
            throw new DamagedSnapshotException(
                    name,
                    size % SECTOR_BYTES == HASH_BYTES
                            ? "its checksum does not match"
                            : "it is cut off after " + size + " bytes");
        }
        sha256 = HexFormat.of().formatHex(hash);
        if (expected.filter(known -> !known.equals(sha256)).isPresent()) {
            throw new DamagedSnapshotException(
                    name,
                    "it is not the snapshot that was saved. Its SHA-256 is " + sha256 + ", not " + expected.get());
        }
    }

    /** Whether a hash follows the database, once it was read to the end. */
    private boolean hasChecksum() {
        return !mayLackHash || size % SECTOR_BYTES != 0;
    }

    @Override
    public void close() throws IOException {
        snapshot.close();
    }

    /** Bytes of the database, without the hash, once it was read to the end. */
    long databaseSize() {
        return hasChecksum() ? size - HASH_BYTES : size;
    }

    /** The SHA-256 of the database in hexadecimal, once it was read to the end. */
    String sha256() {
        return sha256;
    }
}
