package io.etcdaws.model.check;

import java.util.Locale;

/** A line of {@code doctor}. */
public enum HealthCheckName {
    METADATA,
    GROUP,
    PERMISSIONS,
    TAG,
    NODES,
    CLUSTER,
    VERSIONS,
    SETTINGS,
    CERTIFICATES,
    ACCESS,
    CLOCK,
    DISK,
    DATA,
    VOLUMES,
    DATABASE,
    SNAPSHOTS,
    CHANGES,
    RESTORE_DRILL,
    RECOVERY,
    PERIODIC_MODE,
    JOBS,
    BUCKET,
    SAME_DATA,
    V2_KEYS,
    UPGRADE,
    PROXY,
    /** The checks could not run. */
    NODE;

    /** As {@code doctor} and its JSON show it, such as {@code restore drill}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
