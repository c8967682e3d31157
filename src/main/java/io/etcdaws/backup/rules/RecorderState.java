package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.util.Optional;

/**
 * What a node knows about the recording of its cluster's changes.
 *
 * @param history the history of that cluster which the rest is about
 * @param recordsHere whether this node records. Otherwise the rest is as of its last look into the store
 * @param newest the last file in the store, if there is one
 * @param behind how long this node's member has had a change that the store lacks
 * @param revisionAge how long ago the member last told its revision without being isolated. {@code behind} counts no later change
 * @param failure why this node cannot record, or cannot look into the store
 * @param lost the revisions that the store was last found to have lost, as a gap. A snapshot may have ended it since
 */
public record RecorderState(
        ClusterId cluster,
        ClusterId history,
        boolean recordsHere,
        Optional<ChangeFileName> newest,
        Duration behind,
        Duration revisionAge,
        Optional<Failure> failure,
        Optional<ChangeFileName> lost) {
    /** The present reason, and how long all attempts have failed. */
    public record Failure(String reason, Duration lasting) {}
}
