package io.etcdaws.model;

import java.time.Duration;

/**
 * For how long the group and its addresses have been unchanged, without a running etcd that may have data.
 *
 * @param scannedAt when the group was last read
 * @param scans how many times in a row it was read unchanged
 */
public record GroupStability(MonotonicTime since, MonotonicTime scannedAt, int scans) {
    /** From the first answer to the last. */
    public Duration lasting() {
        return since.until(scannedAt);
    }
}
