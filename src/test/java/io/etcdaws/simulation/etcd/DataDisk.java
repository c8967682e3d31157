package io.etcdaws.simulation.etcd;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The contents of etcd's data directory. */
public final class DataDisk {
    public final ClusterId cluster;
    public final MemberId self;

    /** The member list received from peers, used until there is a log. */
    final List<Member> told;

    /** The instance that the program noted beside the data; null if it has noted none. */
    public @Nullable InstanceId writtenOn;

    /** The disk of another machine that this one was copied from. */
    public @Nullable DataDisk original;

    /** Where the log ended before the disk was rolled back. */
    public int rolledBackFrom;

    /** The last entry that a leader has missed in this log, although its member had acknowledged it. */
    int missed;

    /** Whether the files are damaged, so that etcd exits at every start. */
    public boolean damaged;

    /** The last entry in the database when the log became shorter than it. */
    public @Nullable Entry applied;

    /** Whether the member had acknowledged that entry. The program cannot see this. */
    public boolean acknowledgedApplied;

    /** Whether an operator has moved it out of the data directory for a moment. */
    public boolean movedAway;

    public long movedBackAt = VirtualTime.NEVER;

    /** Which wrong values the database has; 0 if none. A member that copies the database gets the same. */
    public int wrongValues;

    /** Whether the program has noted in the data that it differs from that of a majority. */
    public boolean notedAsDiffering;

    /** What a defragmentation would free. */
    public long unusedBytes;

    /** The latest term in which this member has voted or followed. */
    public int term;

    /** The last entry of the log; null until the leader has sent one. */
    public @Nullable Entry last;

    /** The last entry that is known to be committed, and is applied. */
    public @Nullable Entry committed;

    public DataDisk(ClusterId cluster, MemberId self, List<Member> told, @Nullable Entry root) {
        this.cluster = cluster;
        this.self = self;
        this.told = told;
        this.term = root == null ? 0 : root.term();
        this.last = root;
        this.committed = root;
    }

    public DataDisk copy() {
        DataDisk copy = new DataDisk(cluster, self, told, null);
        copy.writtenOn = writtenOn;
        copy.rolledBackFrom = rolledBackFrom;
        copy.damaged = damaged;
        copy.applied = applied;
        copy.acknowledgedApplied = acknowledgedApplied;
        copy.wrongValues = wrongValues;
        copy.notedAsDiffering = notedAsDiffering;
        copy.term = term;
        copy.last = last;
        copy.committed = committed;
        return copy;
    }

    /** The member list as far as this member knows it. */
    public List<Member> members() {
        return committed == null ? told : committed.state().members();
    }

    public boolean lists(MemberId id) {
        return members().stream().anyMatch(member -> member.id().equals(id));
    }

    /** Whether the log still lacks entries that a rollback took. */
    public boolean isRolledBack() {
        return rolledBackFrom > lastIndex();
    }

    /** Of the log or the database. */
    public int highestIndex() {
        return applied == null ? lastIndex() : Math.max(applied.index(), lastIndex());
    }

    public boolean hasShortLog() {
        return applied != null && applied.index() > lastIndex();
    }

    public boolean hasLostEntries() {
        return hasShortLog() && acknowledgedApplied;
    }

    public boolean lacksAcknowledgedEntries() {
        return hasLostEntries() || missed > lastIndex();
    }

    /** Whether the database can be read, and has the entry. */
    public boolean hasApplied(Entry entry) {
        Entry newest = hasShortLog() ? applied : committed;
        return !damaged && newest != null && newest.holds(entry);
    }

    public int lastIndex() {
        return last == null ? 0 : last.index();
    }

    /** Whether this member knows that its cluster has had quorum. If so, the cluster version is decided. */
    public boolean decided() {
        return committed != null && committed.before() != null;
    }

    /** The entries of the log that the database lacks, the oldest first. */
    public List<Entry> tail() {
        List<Entry> tail = new ArrayList<>();
        for (Entry entry = last;
                entry != null && committed != null && !hasShortLog() && entry.index() > committed.index();
                entry = entry.before()) {
            tail.addFirst(entry);
        }
        return tail;
    }

    /** The index of the entry that the tail follows; 0 if there is no tail. */
    public long tailFollows() {
        return tail().isEmpty() ? 0 : Objects.requireNonNull(committed).index();
    }
}
