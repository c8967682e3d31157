package io.etcdaws.backup.rules.restore;

import java.util.Optional;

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

    /** Why the replayed keys must not be restored, with the way out; empty if they may. */
    public Optional<String> objection(boolean acceptsLoss) {
        return this == OTHER_KEYS && !acceptsLoss
                ? Optional.of(
                        "after the replay, the keys differ from the recorded hash. The snapshot, or the member that recorded,"
                                + " had wrong data. To restore them anyway, add " + DataChoice.ACCEPT_LOSS)
                : Optional.empty();
    }
}
