package io.etcdaws.restore;

import io.etcdaws.model.Address;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** What a restore needs from AWS, the peers and the operator. All methods block. */
public interface Site {
    /** Observes the group, its peers and this node as they are now. */
    Observation observe() throws CommandFailed;

    void writeTag(ClusterTag tag, Observation observation) throws CommandFailed;

    PeerState probe(Address address);

    /** The revision of the data that the member at an address holds; empty if it does not report one. */
    OptionalLong revision(Address address);

    /** The group's snapshots; empty if no location is configured. */
    Optional<Snapshots> snapshots(Observation observation);

    /**
     * Saves a snapshot of a member.
     *
     * @param otherwise the file to save it to if no location is configured; if empty, none is saved then
     */
    void saveSnapshot(Address member, Observation observation, Optional<Path> otherwise)
            throws CommandFailed, IOException;

    void say(String line);

    boolean confirm(String question) throws CommandFailed;

    default Instant now() {
        return Instant.now();
    }

    default void sleep(Duration time) throws InterruptedException {
        Thread.sleep(time.toMillis());
    }
}
