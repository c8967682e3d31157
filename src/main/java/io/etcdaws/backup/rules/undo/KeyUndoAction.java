package io.etcdaws.backup.rules.undo;

import java.util.Optional;

/** What an undo does with a key that is not as it was. */
public enum KeyUndoAction {
    /** It was deleted since. */
    BRING_BACK,
    /** It has another value now. */
    REVERT,
    /** It was created since, and the operator wants such keys gone. */
    DELETE,
    /** It was created since. */
    KEEP_NEW,
    /** It has a lease, or had one. It stands for a client that lives, so only that client may write it. */
    KEEP_LEASED,
    /** It is the lock on membership changes. */
    KEEP_LOCK;

    /** A key at one moment. */
    public enum State {
        ABSENT,
        PLAIN,
        LEASED;

        public static State ofLease(long lease) {
            return lease == 0 ? PLAIN : LEASED;
        }
    }

    /** Empty if the key is as it was. */
    public static Optional<KeyUndoAction> of(
            State then, State now, boolean sameValue, boolean isLock, boolean deletesNew) {
        if (then == now && (then == State.ABSENT || sameValue)) {
            return Optional.empty();
        }
        if (isLock) {
            return Optional.of(KEEP_LOCK);
        }
        if (then == State.LEASED || now == State.LEASED) {
            return Optional.of(KEEP_LEASED);
        }
        if (then == State.ABSENT) {
            return Optional.of(deletesNew ? DELETE : KEEP_NEW);
        }
        return Optional.of(now == State.ABSENT ? BRING_BACK : REVERT);
    }

    public boolean writes() {
        return this == BRING_BACK || this == REVERT || this == DELETE;
    }
}
