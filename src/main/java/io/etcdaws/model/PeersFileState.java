package io.etcdaws.model;

/** The peers file on this node's disk. */
public enum PeersFileState {
    /** There is none, or it belongs to another node. */
    MISSING,
    /** It belongs to this node, but was written for an old address or with other settings. */
    OUTDATED,
    /** It belongs to this node at its present address, and fits the settings. */
    CURRENT
}
