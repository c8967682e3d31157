package io.etcdaws.model.etcd;

import java.util.Optional;

/**
 * The note that this node has seen {@code --force-new-cluster} among etcd's options while other voters of its cluster worked.
 *
 * @param cluster empty if the note cannot be read
 * @param file where the note is stored
 */
public record ForcedStartNote(Optional<ClusterId> cluster, String file) {
    /** Returns whether the note may be about the data of this cluster. If either id is unknown, it may. */
    public boolean mayConcern(Optional<ClusterId> ofData) {
        return cluster.isEmpty() || ofData.isEmpty() || cluster.equals(ofData);
    }
}
