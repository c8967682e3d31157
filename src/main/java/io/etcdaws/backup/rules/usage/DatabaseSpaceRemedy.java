package io.etcdaws.backup.rules.usage;

import io.etcdaws.model.etcd.DatabaseStatus;
import java.util.OptionalLong;

/** The step that gives a database room. */
public enum DatabaseSpaceRemedy {
    NONE,
    DELETE,
    COMPACT,
    DEFRAGMENT,
    RAISE_QUOTA;

    /** etcd recommends no more. */
    public static final long LARGEST_QUOTA = 8L << 30;

    private static final long DEFAULT_QUOTA = 2L << 30;
    private static final long WORTHWHILE_BYTES = 100_000_000;

    /** A step that leaves more of the quota in use would soon be followed by the next alarm. */
    private static final double ENOUGH = 0.7;

    /** The mildest step that is enough. While there is room, a step must halve the database to be worth it. */
    public static DatabaseSpaceRemedy of(DatabaseContents contents, OptionalLong quota) {
        DatabaseStatus database = contents.database();
        long limit = limit(database, quota);
        boolean isShort = database.noSpace() || database.size() > DatabaseStatus.SHORT * limit;
        double room = isShort ? ENOUGH * limit : (double) limit;
        long needed = contents.inUseAfterCompaction();
        if (needed > room) {
            return contents.dominant().isPresent() || limit >= LARGEST_QUOTA ? DELETE : RAISE_QUOTA;
        }
        if (database.inUse() > room || halves(database, database.inUse() - needed)) {
            return COMPACT;
        }
        return isShort || halves(database, database.free()) ? DEFRAGMENT : NONE;
    }

    /** A backup does not have the quota. A full database has reached it, and otherwise it is taken for etcd's default or maximum. */
    public static long limit(DatabaseStatus database, OptionalLong quota) {
        long usual = database.size() > DEFAULT_QUOTA ? LARGEST_QUOTA : DEFAULT_QUOTA;
        return quota.orElse(database.noSpace() ? database.size() : usual);
    }

    private static boolean halves(DatabaseStatus database, long gain) {
        return (gain >= WORTHWHILE_BYTES || database.noSpace()) && 2 * gain >= database.size();
    }
}
