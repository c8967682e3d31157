package io.etcdaws.model;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;

/**
 * Says for how long the group and its addresses have been unchanged, without a running etcd that may have data. {@code scans} counts the unchanged
 * answers in a row, the last of which is from {@code scannedAt}.
 */
public record GroupStability(MonotonicTime since, MonotonicTime scannedAt, int scans) {
    public Duration lasting() {
        return since.until(scannedAt);
    }
}
