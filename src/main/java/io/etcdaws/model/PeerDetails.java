package io.etcdaws.model;

import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a serving peer shows beyond its {@link PeerState}. A round only asks for it if a rule needs it.
 *
 * @param reached the members whose peer port has accepted a connection from another machine
 * @param stability comes from the peer's metrics
 */
public record PeerDetails(Set<MemberId> reached, ReadResult<Stability> stability) {
    /**
     * The signs that an etcd has been started again.
     *
     * @param disconnects says how often the peer's etcd has lost its connection to each member
     * @param snapshotsReceived how many snapshots the peer's etcd has received from a leader since its start
     * @param uptime for how long the peer's etcd has run, if it tells
     */
    public record Stability(Map<MemberId, Integer> disconnects, int snapshotsReceived, Optional<Duration> uptime) {
        public Stability {
            disconnects = Map.copyOf(disconnects);
        }

        public Stability withoutDisconnects() {
            return new Stability(Map.of(), snapshotsReceived, uptime);
        }
    }

    public PeerDetails {
        reached = Set.copyOf(reached);
    }

    public static PeerDetails of(
            Set<MemberId> reached,
            Map<MemberId, Integer> disconnects,
            int snapshotsReceived,
            Optional<Duration> uptime) {
        return new PeerDetails(reached, new Known<>(new Stability(disconnects, snapshotsReceived, uptime)));
    }

    public static PeerDetails unread(String failure) {
        return new PeerDetails(Set.of(), new Unreadable<>(failure));
    }
}
