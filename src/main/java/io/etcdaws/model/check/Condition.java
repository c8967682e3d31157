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
        NO_QUORUM(HealthCheckName.CLUSTER),
        /** etcd on this node runs but does not answer. */
        ETCD_HANGS(HealthCheckName.CLUSTER),
        /** etcd on this node exits with an error, and its data is not known to be bad. */
        ETCD_EXITS(HealthCheckName.CLUSTER),
        /** A setting of etcd on this node can cost writes, the quorum or the join. */
        HARMFUL_SETTING(HealthCheckName.SETTINGS),
        /** The data on this node is damaged, or differs from that of the majority. */
        BAD_DATA(HealthCheckName.DATA),
        /** A member that belongs to no instance. */
        FOREIGN_MEMBER(HealthCheckName.GROUP),
        /** A member that serves on an instance outside the group. */
        OUTSIDE_GROUP(HealthCheckName.GROUP),
        /** Members of more than one cluster in the group. */
        SEVERAL_CLUSTERS(HealthCheckName.CLUSTER),
        /** etcd on this node has, or would form, another cluster than the group's. */
        SECOND_CLUSTER(HealthCheckName.DATA),
        /** An operator has paused the group. */
        PAUSED(HealthCheckName.GROUP),
        /** Versions of etcd that are not supported in one cluster. */
        VERSION_SKEW(HealthCheckName.VERSIONS),
        /** etcd refuses writes, because its database is full. */
        NO_SPACE(HealthCheckName.DATABASE),
        /** etcd refuses writes, because the data of a member differs. */
        CORRUPT(HealthCheckName.DATABASE),
        /** This node's disk has no room for a defragmentation. */
        DISK_NEARLY_FULL(HealthCheckName.DISK),
        /** The members have different data. */
        DATA_DIFFERS(HealthCheckName.SAME_DATA),
        /** Fewer than two availability zones. */
        FEW_ZONES(HealthCheckName.GROUP),
        /** The loss of one availability zone would cost the quorum. */
        ZONE_HOLDS_QUORUM(HealthCheckName.GROUP),
        /** An even number of voters in a complete group. */
        EVEN_VOTERS(HealthCheckName.GROUP),
        /** No quorum, because instances have new addresses. */
        MOVED_WITHOUT_QUORUM(HealthCheckName.CLUSTER),
        /** No other instance can reach a voter at its peer URLs. */
        UNUSABLE_PEER_URL(HealthCheckName.CLUSTER),
        /** A new member serves, but no other machine has reached its peer port. */
        UNREACHED_MEMBER(HealthCheckName.CLUSTER),
        /** etcd on this node waits for a cluster that can no longer form. */
        VOID_BOOTSTRAP(HealthCheckName.CLUSTER),
        /** The group's tag names another cluster than the one that serves, or cannot be read. */
        TAG_DIFFERS(HealthCheckName.TAG),
        /** AWS does not allow the tag to be written. */
        TAG_REFUSED(HealthCheckName.TAG),
        /** A certificate or its authority expires soon. */
        CERTIFICATE_EXPIRES(HealthCheckName.CERTIFICATES),
        /** No snapshots are saved, because no location is configured. */
        NO_BACKUPS(HealthCheckName.SNAPSHOTS),
        /** The last good snapshot is too old. */
        BACKUPS_FAILING(HealthCheckName.SNAPSHOTS),
        /** The latest changes have not reached the store for too long, or this node keeps failing to record them. */
        RECORDING_BEHIND(HealthCheckName.CHANGES),
        /** The latest changes cannot be restored, because no snapshot follows a gap. */
        RECORDING_GAP(HealthCheckName.CHANGES),
        /** A snapshot could not be restored. */
        DRILL_FAILED(HealthCheckName.RESTORE_DRILL),
        /** A drill is due, and this node cannot complete it. */
        DRILL_SKIPPED(HealthCheckName.RESTORE_DRILL),
        /** The cluster is lost, and an automatic recovery is announced or running. */
        RECOVERY_BEGINS(HealthCheckName.RECOVERY),
        /** The cluster is down, and something keeps the automatic recovery from restoring it. */
        RECOVERY_WAITS(HealthCheckName.RECOVERY),
        /** The last work of a background job has failed. */
        JOB_FAILED(HealthCheckName.JOBS),
        /** The work of a background job has passed its deadline. */
        JOB_STALLED(HealthCheckName.JOBS);

        private final HealthCheckName check;

        Kind(HealthCheckName check) {
            this.check = check;
        }

        /** The line of {@code doctor} that shows it. For what it cannot see itself, {@code doctor} asks periodic mode. */
        public HealthCheckName check() {
            return check;
        }
    }
}
