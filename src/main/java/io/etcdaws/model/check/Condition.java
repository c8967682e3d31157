package io.etcdaws.model.check;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;

/** Something that needs an operator's attention, and how to fix it. etcd-aws only reports it. */
public record Condition(Kind kind, Problem problem) {
    public Condition(Kind kind, String message, Fix fix) {
        this(kind, new Problem(message, fix));
    }

    /** For a fix that has no command. */
    public Condition(Kind kind, String message, String fix) {
        this(kind, message, Fix.of(fix));
    }

    public String message() {
        return problem.text();
    }

    public Fix fix() {
        return problem.fix();
    }

    @Override
    public String toString() {
        return problem.toString();
    }

    public enum Kind {
        /** A cluster without quorum. */
        NO_QUORUM(CheckName.CLUSTER),
        /** etcd on this node runs but does not answer. */
        ETCD_HANGS(CheckName.CLUSTER),
        /** etcd on this node exits with an error, and its data is not known to be bad. */
        ETCD_EXITS(CheckName.CLUSTER),
        /** The data on this node is damaged, or differs from that of the majority. */
        BAD_DATA(CheckName.DATA),
        /** A member that belongs to no instance. */
        FOREIGN_MEMBER(CheckName.GROUP),
        /** A member that serves on an instance outside the group. */
        OUTSIDE_GROUP(CheckName.GROUP),
        /** Members of more than one cluster in the group. */
        SEVERAL_CLUSTERS(CheckName.CLUSTER),
        /** etcd on this node has, or would form, another cluster than the group's. */
        SECOND_CLUSTER(CheckName.DATA),
        /** An operator has paused the group. */
        PAUSED(CheckName.GROUP),
        /** Versions of etcd that are not supported in one cluster. */
        VERSION_SKEW(CheckName.VERSIONS),
        /** etcd refuses writes, because its database is full. */
        NO_SPACE(CheckName.DATABASE),
        /** etcd refuses writes, because the data of a member differs. */
        CORRUPT(CheckName.DATABASE),
        /** This node's disk has no room for a defragmentation. */
        DISK_NEARLY_FULL(CheckName.DISK),
        /** The members have different data. */
        DATA_DIFFERS(CheckName.SAME_DATA),
        /** Fewer than two availability zones. */
        FEW_ZONES(CheckName.GROUP),
        /** The loss of one availability zone would cost the quorum. */
        ZONE_HOLDS_QUORUM(CheckName.GROUP),
        /** An even number of voters in a complete group. */
        EVEN_VOTERS(CheckName.GROUP),
        /** No quorum, because instances have new addresses. */
        MOVED_WITHOUT_QUORUM(CheckName.CLUSTER),
        /** No other instance can reach a voter at its peer URLs. */
        UNUSABLE_PEER_URL(CheckName.CLUSTER),
        /** etcd on this node waits for a cluster that can no longer form. */
        VOID_BOOTSTRAP(CheckName.CLUSTER),
        /** The group's tag names another cluster than the one that serves, or cannot be read. */
        TAG_DIFFERS(CheckName.TAG),
        /** AWS does not allow the tag to be written. */
        TAG_REFUSED(CheckName.TAG),
        /** A certificate or its authority expires soon. */
        CERTIFICATE_EXPIRES(CheckName.CERTIFICATES),
        /** No snapshots are saved, because no location is configured. */
        NO_BACKUPS(CheckName.SNAPSHOTS),
        /** The last good snapshot is too old. */
        BACKUPS_FAILING(CheckName.SNAPSHOTS),
        /** The latest changes have not reached the store for too long, or this node keeps failing to record them. */
        RECORDING_BEHIND(CheckName.CHANGES),
        /** The latest changes cannot be restored, because no snapshot follows a gap. */
        RECORDING_GAP(CheckName.CHANGES),
        /** A snapshot could not be restored. */
        DRILL_FAILED(CheckName.RESTORE_DRILL),
        /** A drill is due, and this node cannot complete it. */
        DRILL_SKIPPED(CheckName.RESTORE_DRILL),
        /** The cluster is lost, and an automatic recovery is announced or running. */
        RECOVERY_BEGINS(CheckName.RECOVERY),
        /** The cluster is down, and something keeps the automatic recovery from restoring it. */
        RECOVERY_WAITS(CheckName.RECOVERY),
        /** The last work of a background job has failed. */
        JOB_FAILED(CheckName.JOBS),
        /** The work of a background job has passed its deadline. */
        JOB_STALLED(CheckName.JOBS);

        private final CheckName check;

        Kind(CheckName check) {
            this.check = check;
        }

        /** The line of {@code doctor} that shows it. For what it cannot see itself, {@code doctor} asks periodic mode. */
        public CheckName check() {
            return check;
        }
    }
}
