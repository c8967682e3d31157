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
 * @param disconnects says how often the peer's etcd has lost its connection to each member
 * @param snapshotsReceived how many snapshots the peer's etcd has received from a leader since its start
 * @param uptime for how long the peer's etcd has run, if it tells
 * @param failure says why the peer's metrics could not be read. What they would have shown is then unknown
 */
public record PeerDetails(
        Set<MemberId> reached,
        Map<MemberId, Integer> disconnects,
        int snapshotsReceived,
        Optional<Duration> uptime,
        Optional<String> failure) {

    public PeerDetails {
        reached = Set.copyOf(reached);
        disconnects = Map.copyOf(disconnects);
    }

    public static PeerDetails unread(String failure) {
        return new PeerDetails(Set.of(), Map.of(), 0, Optional.empty(), Optional.of(failure));
    }
}
