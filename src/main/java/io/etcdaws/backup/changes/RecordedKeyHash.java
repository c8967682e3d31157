package io.etcdaws.backup.changes;

/**
 * What a member said about its keys up to a revision.
 *
 * @param compacted the revision up to which its history was deleted, which changes the hash
 */
public record RecordedKeyHash(long revision, long compacted, long hash) {}
