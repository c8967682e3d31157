package io.etcdaws.platform.etcd;

/**
 * The hash of a member's keys.
 *
 * @param revision the member's present revision
 * @param compacted the revision up to which its history was deleted, which changes the hash
 * @param hash of everything up to the revision that was asked for
 */
public record KeysHash(long revision, long compacted, long hash) {

    /** The CRC-32C of {@code key}, the name of etcd's bucket. */
    private static final long OF_NO_KEYS = 1_084_519_789;

    /**
     * Whether this is the hash that etcd has stored during {@code etcdctl compact 0}. etcd then gives it for the present revision, too,
     * because that is asked for as 0.
     */
    public boolean isOfRevisionZero() {
        return hash == OF_NO_KEYS && compacted <= 0 && revision > 1;
    }

    /** Whether both would be equal if the keys were. */
    public boolean isComparableTo(KeysHash other) {
        return compacted == other.compacted;
    }
}
