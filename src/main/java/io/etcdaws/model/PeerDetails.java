package io.etcdaws.model;

import io.etcdaws.model.etcd.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * What a serving peer shows beyond its {@link PeerState}. A round only asks for it if a rule needs it.
 *
 * @param reached the members whose peer port has accepted a connection from another machine
 * @param neverLost the members that the peer's etcd is connected to, without a break since the first connection
 * @param uptime for how long the peer's etcd has run, if it tells
 */
public record PeerDetails(Set<MemberId> reached, Set<MemberId> neverLost, Optional<Duration> uptime) {
    /** For a peer that has not answered. */
    public static final PeerDetails NONE = new PeerDetails(Set.of(), Set.of(), Optional.empty());

    public PeerDetails {
        reached = Set.copyOf(reached);
        neverLost = Set.copyOf(neverLost);
    }
}
