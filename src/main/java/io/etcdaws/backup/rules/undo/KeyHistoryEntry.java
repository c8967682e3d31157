package io.etcdaws.backup.rules.undo;

import io.etcdaws.model.ObservationText;
import java.time.Instant;
import java.util.Optional;

/**
 * One line of a history: what happened to one key, or to many.
 *
 * @param at of the first revision; empty if it was not recorded
 * @param key the one key, or the beginning that all have
 * @param value what was written to the one key
 */
public record KeyHistoryEntry(
        long revision,
        long lastRevision,
        Optional<Instant> at,
        EtcdKey key,
        long written,
        long deleted,
        Optional<Value> value) {
    /** The bytes are only kept if the operator asks for them, and are escaped by {@link TerminalEscaper}. */
    public record Value(boolean created, int size, boolean leased, Optional<String> text) {}

    public static KeyHistoryEntry ofWrite(long revision, Optional<Instant> at, EtcdKey key, Value value) {
        return new KeyHistoryEntry(revision, revision, at, key, 1, 0, Optional.of(value));
    }

    public static KeyHistoryEntry ofDeletion(long revision, Optional<Instant> at, EtcdKey key) {
        return new KeyHistoryEntry(revision, revision, at, key, 0, 1, Optional.empty());
    }

    KeyHistoryEntry followedBy(KeyHistoryEntry next) {
        return new KeyHistoryEntry(
                revision,
                next.lastRevision,
                at,
                key.sharedWith(next.key),
                written + next.written,
                deleted + next.deleted,
                Optional.empty());
    }

    public long keys() {
        return written + deleted;
    }

    /** What happened, without the time and the revision. */
    public String describe() {
        if (keys() > 1) {
            String writes = written == 0 ? "" : "wrote " + written + (deleted == 0 ? "" : " and ");
            return writes + (deleted == 0 ? "" : "deleted " + deleted) + " keys"
                    + (key.bytes().isEmpty() ? "" : " with the prefix " + key.quoted())
                    + (lastRevision == revision ? "" : ", until revision " + lastRevision);
        }
        return value.map(it -> (it.created ? "created " : "changed ") + key.quoted() + " ("
                        + ObservationText.count(it.size, "byte") + (it.leased ? ", with a lease)" : ")")
                        + it.text.map(text -> ": " + text).orElse(""))
                .orElseGet(() -> "deleted " + key.quoted());
    }
}
