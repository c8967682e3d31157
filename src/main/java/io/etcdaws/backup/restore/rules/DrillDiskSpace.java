package io.etcdaws.backup.restore.rules;

/** Computes the free space that a drill needs for a database of this size. A drill holds two copies of the database at a time. */
public record DrillDiskSpace(long size) {

    private static final long SPARE_BYTES = 256L * 1024 * 1024;
    private static final long FOR_ETCDS_LOG = 1024L * 1024 * 1024;

    public long onAnotherDisk() {
        return 2 * size + SPARE_BYTES;
    }

    /**
     * Returns the free space that a drill needs on etcd's disk, where etcd must still be able to defragment its database or receive one from the
     * leader.
     */
    public long onEtcdsDisk() {
        return onAnotherDisk() + size * 10 / 9 + FOR_ETCDS_LOG;
    }
}
