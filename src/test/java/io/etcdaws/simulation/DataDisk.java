package io.etcdaws.simulation;

import io.etcdaws.model.ClusterId;
import io.etcdaws.model.InstanceId;
import io.etcdaws.model.Member;
import io.etcdaws.model.MemberId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The contents of etcd's data directory. */
final class DataDisk {
    final ClusterId cluster;
    final MemberId self;

    /** The member list received from peers, used until there is a log. */
    final List<Member> told;

    /** The instance that the program noted beside the data; null if it has noted none. */
    @Nullable
    InstanceId writtenOn;

    /** The disk of another machine that this one was copied from. */
    @Nullable
    DataDisk original;

    /**
     * Whether the data is older than the writes this member acknowledged. The program cannot detect this from the disk.
     */
    boolean rolledBack;

    /** The last entry that a leader has missed in this log, although its member had acknowledged it. */
    int missed;

    /** Whether the files are damaged, so that etcd exits at every start. */
    boolean damaged;

    /** The last entry in the database when the log became shorter than it. */
    @Nullable
    Entry applied;

    /** Whether the member had acknowledged that entry. The program cannot see this. */
    boolean acknowledgedApplied;

    /** Whether an operator has moved it out of the data directory for a moment. */
    boolean movedAway;

    long movedBackAt = VirtualTime.NEVER;

    /** Which wrong values the database has; 0 if none. A member that copies the database gets the same. */
    int wrongValues;

    /** What a defragmentation would free. */
    long unusedBytes;

    /** The latest term in which this member has voted or followed. */
    int term;

    /** The last entry of the log; null until the leader has sent one. */
    @Nullable
    Entry last;

    /** The last entry that is known to be committed, and is applied. */
    @Nullable
    Entry committed;

    DataDisk(ClusterId cluster, MemberId self, List<Member> told, @Nullable Entry root) {
        this.cluster = cluster;
        this.self = self;
        this.told = told;
        this.term = root == null ? 0 : root.term();
        this.last = root;
        this.committed = root;
    }

    DataDisk copy() {
        DataDisk copy = new DataDisk(cluster, self, told, null);
        copy.writtenOn = writtenOn;
        copy.rolledBack = rolledBack;
        copy.damaged = damaged;
        copy.applied = applied;
        copy.acknowledgedApplied = acknowledgedApplied;
        copy.wrongValues = wrongValues;
        copy.term = term;
        copy.last = last;
        copy.committed = committed;
        return copy;
    }

    /** The member list as far as this member knows it. */
    List<Member> members() {
        return committed == null ? told : committed.state().members();
    }

    boolean lists(MemberId id) {
        return members().stream().anyMatch(member -> member.id().equals(id));
    }

    boolean hasShortLog() {
        return applied != null && applied.index() > lastIndex();
    }

    boolean hasLostEntries() {
        return hasShortLog() && acknowledgedApplied;
    }

    boolean lacksAcknowledgedEntries() {
        return hasLostEntries() || missed > lastIndex();
    }

    int lastIndex() {
        return last == null ? 0 : last.index();
    }

    /** Whether this member knows that its cluster has had quorum. If so, the cluster version is decided. */
    boolean decided() {
        return committed != null && committed.before() != null;
    }
}
