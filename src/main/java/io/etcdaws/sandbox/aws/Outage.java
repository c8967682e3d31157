package io.etcdaws.sandbox.aws;

/** How the emulated AWS fails. */
public enum Outage {
    NONE,
    THROTTLED,
    SERVER_ERROR,
    NO_ANSWER,
    /** Reports success, but the answer is cut off. */
    GARBAGE,
    /** Reports success, but finds nothing. */
    EMPTY
}
