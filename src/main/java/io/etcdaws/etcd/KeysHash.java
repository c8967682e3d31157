package io.etcdaws.etcd;

/**
 * The hash of a member's keys.
 *
 * @param revision the member's present revision
 * @param compacted the revision up to which its history was deleted, which changes the hash
 * @param hash of everything up to the revision that was asked for
 */
public record KeysHash(long revision, long compacted, long hash) {
    /** Whether both would be equal if the keys were. */
    public boolean isComparableTo(KeysHash other) {
        return compacted == other.compacted;
    }
}
