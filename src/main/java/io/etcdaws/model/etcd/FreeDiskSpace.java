package io.etcdaws.model.etcd;

/**
 * The free space on the disk of etcd's data directory.
 *
 * @param hasLog whether the write-ahead log is on that disk, too
 */
public record FreeDiskSpace(long bytes, boolean hasLog) {
    /** etcd reserves two files for its write-ahead log. Without room for the second one, it runs only until the first one is full. */
    private static final long LOG_BYTES = 128_000_000;

    /** Returns the least space that a new member takes on this disk. It takes more if it replays the leader's log instead of copying the database. */
    public long neededFor(long databaseBytes) {
        return databaseBytes + (hasLog ? LOG_BYTES : 0);
    }

    public boolean fits(long databaseBytes) {
        return bytes >= neededFor(databaseBytes);
    }
}
