package io.etcdaws.sandbox.aws;

/** Says how the emulated AWS fails. */
public enum EmulatedOutage {
    NONE,
    THROTTLED,
    SERVER_ERROR,
    /** Another change of the group is under way. */
    RESOURCE_IN_USE,
    /** The role lacks the permission. */
    DENIED,
    NO_ANSWER,
    /** Reports success, but the answer is cut off. */
    GARBAGE,
    /** Reports success, but finds nothing. */
    EMPTY
}
