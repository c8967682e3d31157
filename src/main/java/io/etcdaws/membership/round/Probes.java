package io.etcdaws.membership.round;

import io.etcdaws.model.Group;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.Policy.Role;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.Node;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.Endpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.etcd.ClientUrls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The probes of one observation.
 *
 * @param asked where each peer is asked
 * @param states what the peers that have answered are doing
 * @param added the peers that the last step has added, and which must now be probed
 */
record Probes(Map<Address, Endpoint> asked, Map<Address, PeerState> states, List<Endpoint> added) {
    /** Limits how many addresses a wrong member list can make this node probe. */
    private static final int MOST_ENDPOINTS = 250;

    /** Begins with this node's own etcd, and with every instance that is not terminated. */
    static Probes of(Group group, Node self, Role role, Function<Address, Endpoint> endpoints) {
        Stream<Address> own = role == Role.MEMBER ? Stream.of(self.address()) : Stream.empty();
        Stream<Address> instances = group.instances().stream()
                .filter(instance -> !instance.state().terminal())
                .flatMap(instance -> instance.address().stream());
        return asking(Stream.concat(own, instances).map(endpoints).toList(), Map.of(), Map.of());
    }

    /** Takes the state of a peer, and adds the members in its list. */
    Probes with(Address peer, PeerState state, Set<InstanceId> terminated, Function<Address, Endpoint> endpoints) {
        Map<Address, PeerState> known = new HashMap<>();
        states.forEach(known::put);
        known.put(peer, state);
        List<Endpoint> listed = new ArrayList<>();
        for (Member member : state.reportedMembers()) {
            boolean isTerminated = InstanceId.fromName(member.name())
                    .filter(terminated::contains)
                    .isPresent();
            for (PeerUrl url : member.peerUrls()) {
                if (!asked.containsKey(url.host()) && isTerminated) {
                    known.put(url.host(), new PeerState.Silent("its instance is terminated"));
                } else if (!asked.containsKey(url.host())) {
                    Stream<String> usual = Stream.of(endpoints.apply(url.host()).clientUrl());
                    listed.add(ClientUrls.at(url, member, usual).findFirst().orElseThrow());
                }
            }
        }
        listed.forEach(it -> known.remove(it.address())); // A later member may have the address of a terminated one.
        return asking(listed, asked, Collections.unmodifiableMap(known));
    }

    private static Probes asking(List<Endpoint> peers, Map<Address, Endpoint> before, Map<Address, PeerState> states) {
        Map<Address, Endpoint> asked = new HashMap<>(before);
        List<Endpoint> added = new ArrayList<>();
        for (Endpoint peer : peers) {
            if (asked.size() < MOST_ENDPOINTS && asked.putIfAbsent(peer.address(), peer) == null) {
                added.add(peer);
            }
        }
        return new Probes(Map.copyOf(asked), states, List.copyOf(added));
    }

    /** Whether this peer was asked, and has no state yet. */
    boolean awaits(Endpoint peer) {
        return peer.equals(asked.get(peer.address())) && !states.containsKey(peer.address());
    }

    boolean areAnswered() {
        return states.keySet().containsAll(asked.keySet());
    }
}
