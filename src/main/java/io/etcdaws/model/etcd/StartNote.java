package io.etcdaws.model.etcd;

import java.util.Optional;

/**
 * What this node remembers about the start of etcd in one cluster. A note counts even if it cannot be read, and ends only on proof.
 *
 * @param cluster empty if the note cannot be read
 * @param detail its meaning depends on the kind; empty if there is none, or it cannot be read
 * @param file where the note is stored
 */
public record StartNote(Optional<ClusterId> cluster, String detail, String file) {
    public enum Kind {
        /** etcd's options had {@code --force-new-cluster} while other voters worked. The detail says where the option stood. */
        FORCED,
        /** This node was let start a voter for the first time, as a founder or after a join. */
        FOUNDED,
        /** The data was refused as that of a second cluster. */
        REFUSED
    }

    /** Returns whether the note may be about this cluster. If either id is unknown, it may. */
    public boolean mayConcern(Optional<ClusterId> other) {
        return cluster.isEmpty() || other.isEmpty() || cluster.equals(other);
    }
}
