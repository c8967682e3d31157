package io.etcdaws.model;

/** The peers file on this node's disk. */
public enum PeersFileState {
    /** There is none, or it belongs to another node. */
    MISSING,
    /** It belongs to this node at an old address. */
    OUTDATED,
    /** It belongs to this node at its present address. */
    CURRENT
}
