package io.etcdaws.model.etcd;

import java.util.Optional;

/**
 * How often a member has flushed its log to its disk, since its start or between two readings.
 *
 * @param slow those that took longer than a heartbeat
 */
public record WalFsyncStatistics(long all, long slow) {
    private static final int ENOUGH = 10;
    private static final int FEWEST_SLOW = 3;

    /** The share at which the alert fires. */
    private static final double SLOW = 0.01;

    /** Far below it, so that two disks near the limit do not take turns. */
    private static final double HEALTHY = 0.002;

    /** Empty if etcd has started again since. */
    public Optional<WalFsyncStatistics> since(WalFsyncStatistics earlier) {
        return Optional.of(new WalFsyncStatistics(all - earlier.all, slow - earlier.slow))
                .filter(it -> it.all >= 0 && it.slow >= 0);
    }

    public boolean areEnough() {
        return all >= ENOUGH;
    }

    public boolean showSlowDisk() {
        return slow >= FEWEST_SLOW && slow > SLOW * all;
    }

    public boolean showHealthyDisk() {
        return areEnough() && slow <= HEALTHY * all;
    }

    @Override
    public String toString() {
        return slow + " of " + all + " writes to its log took longer than 128 ms";
    }
}
