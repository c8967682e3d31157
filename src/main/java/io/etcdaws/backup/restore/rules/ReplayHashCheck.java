package io.etcdaws.backup.restore.rules;

/** Says whether the recorded hash confirms the keys after a replay. */
public enum ReplayHashCheck {
    NONE,
    SAME_KEYS,
    OTHER_KEYS;

    /**
     * Returns the verdict for a hash that differs from the recorded one. While no key exists, etcd also hashes the history that a compaction has not
     * deleted yet, and it is unknown how much of it the recording member had deleted.
     */
    public static ReplayHashCheck ofOtherHash(long compacted, boolean hasKeys) {
        return hasKeys || compacted <= 0 ? OTHER_KEYS : NONE;
    }
}
