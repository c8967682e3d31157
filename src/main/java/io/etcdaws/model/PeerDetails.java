package io.etcdaws.model;

import io.etcdaws.model.etcd.MemberId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a serving peer shows beyond its {@link PeerState}. A round only asks for it if a rule needs it.
 *
 * @param reached the members whose peer port has accepted a connection from another machine
 * @param disconnects says for each member that the peer's etcd is connected to how often it has lost that connection
 * @param snapshotsReceived how many snapshots the peer's etcd has received from a leader since its start
 * @param uptime for how long the peer's etcd has run, if it tells
 */
public record PeerDetails(
        Set<MemberId> reached, Map<MemberId, Integer> disconnects, int snapshotsReceived, Optional<Duration> uptime) {
    /** For a peer that has not answered. */
    public static final PeerDetails NONE = new PeerDetails(Set.of(), Map.of(), 0, Optional.empty());

    public PeerDetails {
        reached = Set.copyOf(reached);
        disconnects = Map.copyOf(disconnects);
    }
}
