package io.etcdaws.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A snapshot whose end is checked while it is read: its last 32 bytes must be the SHA-256 of everything before them. Otherwise the
 * read that reaches the end fails.
 */
public final class CheckedSnapshot extends InputStream {
    private static final int HASH_BYTES = 32;

    private final InputStream snapshot;
    private final MessageDigest digest = sha256Digest();

    /** The last bytes read, which may be the hash. */
    private final byte[] last = new byte[HASH_BYTES];

    private final Optional<String> expected;

    private int held;
    private long size;
    private String sha256 = "";

    /**
     * Checks what this stream holds.
     *
     * @param expected the SHA-256 that its database must have, if that is known
     */
    public CheckedSnapshot(InputStream snapshot, Optional<String> expected) {
        this.snapshot = snapshot;
        this.expected = expected;
    }

    static MessageDigest sha256Digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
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
        digest.update(last, 0, settledHeld);
        digest.update(into, from, settled - settledHeld);
        System.arraycopy(last, settledHeld, last, 0, held - settledHeld);
        held -= settledHeld;
        int kept = count - (settled - settledHeld);
        System.arraycopy(into, from + count - kept, last, held, kept);
        held += kept;
        return count;
    }

    private void finish() throws IOException {
        if (!sha256.isEmpty()) {
            return;
        }
        byte[] hash = digest.digest();
        if (held < HASH_BYTES || !MessageDigest.isEqual(hash, last)) {
            throw new IOException(
                    "the snapshot is damaged or incomplete: its checksum does not match after " + size + " bytes");
        }
        sha256 = HexFormat.of().formatHex(hash);
        if (expected.filter(known -> !known.equals(sha256)).isPresent()) {
            throw new IOException(
                    "this is not the snapshot that was saved: its SHA-256 is " + sha256 + ", not " + expected.get());
        }
    }

    @Override
    public void close() throws IOException {
        snapshot.close();
    }

    /** Bytes of the database, without the hash, once it was read to the end. */
    long databaseSize() {
        return size - HASH_BYTES;
    }

    /** The SHA-256 of the database in hexadecimal, once it was read to the end. */
    String sha256() {
        return sha256;
    }
}
