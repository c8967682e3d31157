package io.etcdaws.health.page;

/** The status of an item, which determines its colour. */
public enum Severity {
    GOOD,
    /** Something changes, or a failure would stop the cluster. */
    BUSY,
    BAD,
    /** Nothing is known to be wrong, but the checks have not finished. */
    UNCHECKED
}
