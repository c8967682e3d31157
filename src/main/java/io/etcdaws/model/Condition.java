package io.etcdaws.model;

/** Something that needs an operator's attention, and how to fix it. etcd-aws only reports it. */
public record Condition(Kind kind, String message, String fix) {
    @Override
    public String toString() {
        return message + ". To fix: " + fix;
    }

    public enum Kind {
        /** A cluster without quorum. */
        NO_QUORUM("cluster"),
        /** etcd on this node runs but does not answer. */
        ETCD_HANGS("cluster"),
        /** etcd on this node exits with an error, and its data is not known to be bad. */
        ETCD_EXITS("cluster"),
        /** The data on this node is damaged, or differs from that of the majority. */
        BAD_DATA("data"),
        /** A member that belongs to no instance. */
        FOREIGN_MEMBER("group"),
        /** A member that serves on an instance outside the group. */
        OUTSIDE_GROUP("group"),
        /** Members of more than one cluster in the group. */
        SEVERAL_CLUSTERS("cluster"),
        /** etcd on this node has, or would form, another cluster than the group's. */
        SECOND_CLUSTER("data"),
        /** An operator has paused the group. */
        PAUSED("group"),
        /** Versions of etcd that are not supported in one cluster. */
        VERSION_SKEW("versions"),
        /** etcd refuses writes, because its database is full. */
        NO_SPACE("database"),
        /** etcd refuses writes, because the data of a member differs. */
        CORRUPT("database"),
        /** This node's disk has no room for a defragmentation. */
        DISK_NEARLY_FULL("disk"),
        /** The members have different data. */
        DATA_DIFFERS("same data"),
        /** Fewer than two availability zones. */
        FEW_ZONES("group"),
        /** The loss of one availability zone would cost the quorum. */
        ZONE_HOLDS_QUORUM("group"),
        /** An even number of voters in a complete group. */
        EVEN_VOTERS("group"),
        /** No quorum, because instances have new addresses. */
        MOVED_WITHOUT_QUORUM("cluster"),
        /** etcd on this node waits for a cluster that can no longer form. */
        VOID_BOOTSTRAP("cluster"),
        /** The group's tag names another cluster than the one that serves, or cannot be read. */
        TAG_DIFFERS("tag"),
        /** AWS does not allow the tag to be written. */
        TAG_REFUSED("tag"),
        /** A certificate or its authority expires soon. */
        CERTIFICATE_EXPIRES("certificates"),
        /** No snapshots are saved, because no location is configured. */
        NO_BACKUPS("snapshots"),
        /** The last good snapshot is too old. */
        BACKUPS_FAILING("snapshots"),
        /** The latest changes have not reached the store for too long, or this node keeps failing to record them. */
        RECORDING_BEHIND("changes"),
        /** The latest changes cannot be restored, because no snapshot follows a gap. */
        RECORDING_GAP("changes"),
        /** A snapshot could not be restored. */
        DRILL_FAILED("restore drill"),
        /** A drill is due, and this node cannot complete it. */
        DRILL_SKIPPED("restore drill"),
        /** The last work of a background job has failed. */
        JOB_FAILED("jobs"),
        /** The work of a background job has passed its deadline. */
        JOB_STALLED("jobs");

        private final String check;

        Kind(String check) {
            this.check = check;
        }

        /** The line of {@code doctor} that shows it. For what it cannot see itself, {@code doctor} asks periodic mode. */
        public String check() {
            return check;
        }
    }
}
