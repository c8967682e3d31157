package io.etcdaws.view;

/** The status of an item, which determines its colour. */
public enum Mood {
    GOOD,
    /** Something changes, or a failure would stop the cluster. */
    BUSY,
    BAD,
    /** Neither good nor bad. */
    PLAIN
}
