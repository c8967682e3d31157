package io.etcdaws.model.etcd;

/**
 * A member's database file.
 *
 * @param size in bytes, or 0 if unknown
 * @param inUse how much of it holds data. etcd reuses the rest, but only a defragmentation makes the file smaller
 * @param noSpace whether etcd refuses writes, because the database of some member has reached its quota
 * @param corrupt whether etcd has found that the data of some member differs from that of the others
 * @param quota of this member in bytes, or 0 if it is off or unknown. Older releases of etcd report it only in their metrics
 */
public record DatabaseStatus(long size, long inUse, boolean noSpace, boolean corrupt, long quota) {
    /** What etcd's v2 API reports. */
    public static final DatabaseStatus UNKNOWN = new DatabaseStatus(0, 0, false, false);

    /** How much of the quota may be in use before space gets short. */
    public static final double SHORT = 0.8;

    public DatabaseStatus(long size, long inUse, boolean noSpace, boolean corrupt) {
        this(size, inUse, noSpace, corrupt, 0);
    }

    public DatabaseStatus withQuota(long bytes) {
        return new DatabaseStatus(size, inUse, noSpace, corrupt, bytes);
    }

    /** The space that a defragmentation reclaims. */
    public long free() {
        return size - inUse;
    }

    /** A number that rises with each change of users and roles. Turning authentication on does not raise etcd's own, but turning it off does. */
    public static long usersVersion(long authRevision, boolean requiresLogin) {
        return 2 * authRevision + (requiresLogin ? 1 : 0);
    }

    /** Whether this {@link #usersVersion} is that of a new database. Its revision is 1, or 0 if etcd does not report it. */
    public static boolean neverHadUsers(long usersVersion) {
        return usersVersion == usersVersion(0, false) || usersVersion == usersVersion(1, false);
    }
}
