package io.etcdaws.simulation.etcd;

import io.etcdaws.platform.etcd.KeyChange;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A raft log entry. It links to the previous entry, so the last entry represents the whole log.
 *
 * @param before the previous entry; null for the first
 * @param index counted from 1
 * @param term the term of the leader that created it
 * @param state the state after applying it
 */
public record Entry(@Nullable Entry before, int index, int term, ClusterState state) {

    public Entry then(int ofTerm, UnaryOperator<ClusterState> change) {
        return new Entry(this, index + 1, ofTerm, change.apply(state));
    }

    public boolean holds(Entry other) {
        Entry entry = this;
        while (entry != null && entry.index > other.index) {
            entry = entry.before;
        }
        return other.equals(entry);
    }

    /** Whether a member with this log may vote for a candidate with the other log. */
    boolean mayFollow(Entry other) {
        return other.term > term || (other.term == term && other.index >= index);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return 31 * term + index;
    }

    @Override
    public String toString() {
        return index + "@" + term;
    }

    /** The first entry of this log that the other one lacks. */
    public Optional<Entry> firstMissingIn(Entry other) {
        Optional<Entry> first = Optional.empty();
        for (Entry entry = this; entry != null && !other.holds(entry); entry = entry.before) {
            first = Optional.of(entry);
        }
        return first;
    }

    /** What this entry has changed in the keys. */
    public List<KeyChange> changes() {
        long earlier = Objects.requireNonNull(before).state.keys().revision();
        return state.keys().history().stream()
                .filter(it -> it.revision() > earlier)
                .toList();
    }
}
