package io.etcdaws.backup.rules.usage;

/**
 * What some keys hold. The bytes are those of keys and values.
 *
 * @param keys those that exist now
 * @param revisions all stored writes and deletions, including the current values
 */
public record KeyUsageTotals(long keys, long currentBytes, long oldBytes, long revisions) {
    public static final KeyUsageTotals NONE = new KeyUsageTotals(0, 0, 0, 0);

    public KeyUsageTotals plus(KeyUsageTotals more) {
        return new KeyUsageTotals(
                keys + more.keys,
                currentBytes + more.currentBytes,
                oldBytes + more.oldBytes,
                revisions + more.revisions);
    }

    /** The amount of one key after its next revision, which makes the present one old. */
    public KeyUsageTotals followedBy(long size, boolean isDeletion) {
        return isDeletion
                ? new KeyUsageTotals(0, 0, bytes() + size, revisions + 1)
                : new KeyUsageTotals(1, size, bytes(), revisions + 1);
    }

    public long bytes() {
        return currentBytes + oldBytes;
    }
}
