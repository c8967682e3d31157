package io.etcdaws.model;

/** Something that needs an operator's attention, and how to fix it. etcd-aws only reports it. */
public record Condition(Kind kind, String message, String fix) {
    @Override
    public String toString() {
        return message + ". To fix: " + fix;
    }

    public enum Kind {
        /** A cluster without quorum. */
        NO_QUORUM,
        /** etcd on this node runs but does not answer. */
        ETCD_HANGS,
        /** etcd on this node exits with an error, and its data is not known to be bad. */
        ETCD_EXITS,
        /** The data on this node is damaged, or differs from that of the majority. */
        BAD_DATA,
        /** A member that belongs to no instance. */
        FOREIGN_MEMBER,
        /** A member that serves on an instance outside the group. */
        OUTSIDE_GROUP,
        /** Members of more than one cluster in the group. */
        SEVERAL_CLUSTERS,
        /** Versions of etcd that are not supported in one cluster. */
        VERSION_SKEW,
        /** etcd refuses writes, because its database is full. */
        NO_SPACE,
        /** etcd refuses writes, because the data of a member differs. */
        CORRUPT,
        /** This node's disk has no room for a defragmentation. */
        DISK_NEARLY_FULL,
        /** The members have different data. */
        DATA_DIFFERS,
        /** Fewer than two availability zones. */
        FEW_ZONES,
        /** The loss of one availability zone would cost the quorum. */
        ZONE_HOLDS_QUORUM,
        /** An even number of voters in a complete group. */
        EVEN_VOTERS,
        /** No quorum, because instances have new addresses. */
        MOVED_WITHOUT_QUORUM,
        /** etcd on this node waits for a cluster that can no longer form. */
        VOID_BOOTSTRAP,
        /** The group's tag names another cluster than the one that serves, or cannot be read. */
        TAG_DIFFERS,
        /** AWS does not allow the tag to be written. */
        TAG_REFUSED,
        /** A certificate or its authority expires soon. */
        CERTIFICATE_EXPIRES,
        /** No snapshots are saved, because no location is configured. */
        NO_BACKUPS,
        /** The last good snapshot is too old. */
        BACKUPS_FAILING,
        /** The latest changes have not reached the store for too long, or this node keeps failing to record them. */
        RECORDING_BEHIND,
        /** The latest changes cannot be restored, because no snapshot follows a gap. */
        RECORDING_GAP,
        /** A snapshot could not be restored. */
        DRILL_FAILED
    }
}
