package io.etcdaws.backup.changes;

/**
 * What a member said about its keys up to a revision.
 *
 * @param compacted the revision up to which its history was deleted, which changes the hash
 */
public record RecordedKeyHash(long revision, long compacted, long hash) {
    /** Returns whether a database with this compaction can have the same hash. etcd reports no compaction as -1, and stores it as 0. */
    public boolean fits(long compactedUpTo) {
        return Math.max(0, compacted) == Math.max(0, compactedUpTo);
    }
}
