package io.etcdaws.model;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The instances on which members with custom names were seen. Only its address leads from such a member to its instance, and EC2 forgets the
 * address of a terminated instance.
 */
public record CustomNamePlacements(Map<Identity, Place> places) {
    public static final CustomNamePlacements NONE = new CustomNamePlacements(Map.of());

    /** The host is that of the member's peer URL, and belonged to the instance. */
    public record Place(InstanceId instance, HostAddress host) {}

    public CustomNamePlacements {
        places = Map.copyOf(places);
    }

    /** Empty if the member has another peer URL by now, because it may have moved out of EC2. */
    public Optional<InstanceId> instanceOf(Member member, ClusterId cluster) {
        return Optional.ofNullable(places.get(new Identity(member.id(), cluster)))
                .filter(place -> member.isAt(place.host()))
                .map(Place::instance);
    }

    /** Adds what a round has seen, and forgets removed members. */
    public CustomNamePlacements after(Observation seen) {
        return seen.clusters().view().map(view -> after(view, seen)).orElse(this);
    }

    private CustomNamePlacements after(ClusterView view, Observation seen) {
        Map<Identity, Place> known = new HashMap<>(places);
        if (seen.clusters().serves()) {
            known.keySet()
                    .removeIf(it -> it.cluster().equals(view.id())
                            && view.find(it.member()).isEmpty());
        }
        for (Member member : view.members()) {
            if (InstanceId.isCustomName(member.name()) && view.stateOf(member) instanceof PeerState.Serving) {
                Identity ids = new Identity(member.id(), view.id());
                if (outlivesItsInstance(member, seen)) {
                    known.remove(ids);
                }
                placeOf(member, view.id(), seen).ifPresent(place -> known.put(ids, place));
            }
        }
        return new CustomNamePlacements(known);
    }

    private static boolean outlivesItsInstance(Member serving, Observation seen) {
        return seen.sightingOf(serving)
                .filter(it -> it.state() == InstanceState.TERMINATED)
                .isPresent();
    }

    /** A DNS name of the operator does not count, because it can lead to any machine later. */
    private static Optional<Place> placeOf(Member member, ClusterId cluster, Observation seen) {
        return member.peerUrls().stream()
                .map(PeerUrl::host)
                .flatMap(host -> seen
                        .group()
                        .findAt(host)
                        .filter(it -> ClusterFinder.isMember(seen.etcdOn(it).orElse(null), member.id(), cluster))
                        .map(it -> new Place(it.id(), host))
                        .stream())
                .findFirst();
    }
}
