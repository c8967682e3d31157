package io.etcdaws.simulation;

import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A raft log entry. It links to the previous entry, so the last entry represents the whole log.
 *
 * @param before the previous entry; null for the first
 * @param index counted from 1
 * @param term the term of the leader that created it
 * @param state the state after applying it
 */
record Entry(@Nullable Entry before, int index, int term, State state) {
    /**
     * The replicated state of a member.
     *
     * @param members sorted by id
     * @param voters the members that have a vote
     * @param removed the ids of removed members
     * @param lock the lock for membership changes, if held
     */
    record State(
            ClusterId cluster, List<Member> members, List<Member> voters, Set<MemberId> removed, Optional<Held> lock) {
        /** The initial state of a cluster. */
        static State first(ClusterId cluster, Stream<Member> members) {
            return new State(cluster, List.of(), List.of(), Set.of(), Optional.empty()).withMembers(members, Set.of());
        }

        Optional<Member> find(MemberId id) {
            for (Member member : members) {
                if (member.id().equals(id)) {
                    return Optional.of(member);
                }
            }
            return Optional.empty();
        }

        State with(Member member) {
            return withMembers(Stream.concat(others(member.id()), Stream.of(member)), removed);
        }

        State without(MemberId id) {
            return withMembers(
                    others(id), Stream.concat(removed.stream(), Stream.of(id)).collect(Collectors.toSet()));
        }

        private Stream<Member> others(MemberId id) {
            return members.stream().filter(member -> !member.id().equals(id));
        }

        private State withMembers(Stream<Member> changed, Set<MemberId> gone) {
            List<Member> all = changed.sorted(Comparator.comparing(Member::id)).toList();
            return new State(cluster, all, all.stream().filter(Member::voter).toList(), gone, lock);
        }

        State withLock(Optional<Held> held) {
            return new State(cluster, members, voters, removed, held);
        }
    }

    /**
     * A held lock.
     *
     * @param holder the holder's name
     * @param handle identifies the lease
     * @param until when the lease expires, in milliseconds
     */
    record Held(String holder, String handle, long until) {}

    Entry then(int ofTerm, UnaryOperator<State> change) {
        return new Entry(this, index + 1, ofTerm, change.apply(state));
    }

    /** The newest entry that one of these disks knows to be committed. */
    static Optional<Entry> newest(Stream<DataDisk> disks) {
        return disks.flatMap(disk -> Stream.ofNullable(disk.committed))
                .max(Comparator.comparingInt(Entry::term).thenComparingInt(Entry::index));
    }

    boolean holds(Entry other) {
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
}
