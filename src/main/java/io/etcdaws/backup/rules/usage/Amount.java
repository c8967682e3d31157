package io.etcdaws.backup.rules.usage;

/**
 * What some keys hold. The bytes are those of keys and values.
 *
 * @param keys those that exist now
 * @param revisions all stored writes and deletions, including the current values
 */
public record Amount(long keys, long currentBytes, long oldBytes, long revisions) {
    public static final Amount NONE = new Amount(0, 0, 0, 0);

    public Amount plus(Amount more) {
        return new Amount(
                keys + more.keys,
                currentBytes + more.currentBytes,
                oldBytes + more.oldBytes,
                revisions + more.revisions);
    }

    /** The amount of one key after its next revision, which makes the present one old. */
    public Amount followedBy(long size, boolean isDeletion) {
        return isDeletion
                ? new Amount(0, 0, bytes() + size, revisions + 1)
                : new Amount(1, size, bytes(), revisions + 1);
    }

    public long bytes() {
        return currentBytes + oldBytes;
    }
}
