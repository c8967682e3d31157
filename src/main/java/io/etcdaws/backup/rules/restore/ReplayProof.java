package io.etcdaws.backup.rules.restore;

/** What the recorded hash says about the keys after a replay. */
public enum ReplayProof {
    NONE,
    SAME_KEYS,
    OTHER_KEYS;

    /**
     * What a hash means that is not the recorded one. While no key exists, etcd also hashes the history that a compaction has not deleted yet,
     * and nothing tells how far the recording member had come with that.
     */
    public static ReplayProof ofOtherHash(long compacted, boolean hasKeys) {
        return hasKeys || compacted <= 0 ? OTHER_KEYS : NONE;
    }
}
