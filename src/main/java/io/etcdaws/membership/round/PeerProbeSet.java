package io.etcdaws.membership.round;

import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.etcd.ClientUrlCandidates;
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
 * @param otherFamily the instances' addresses that {@code group.ip-family} does not choose. They are only asked if no member answers elsewhere
 */
record PeerProbeSet(
        Map<HostAddress, EtcdEndpoint> asked,
        Map<HostAddress, PeerState> states,
        List<EtcdEndpoint> added,
        List<HostAddress> otherFamily) {
    /** Limits how many addresses a wrong member list can make this node probe. */
    private static final int MOST_ENDPOINTS = 250;

    /** Returns the first probes: this node's own etcd if it is a member, and every instance that is not terminated. */
    static PeerProbeSet of(
            ScalingGroup group, LocalNode self, Role role, Function<HostAddress, EtcdEndpoint> endpoints) {
        Stream<HostAddress> own = role == Role.MEMBER ? Stream.of(self.address()) : Stream.empty();
        List<Instance> instances = group.instances().stream()
                .filter(instance -> !instance.state().terminal())
                .toList();
        List<HostAddress> usual = Stream.concat(
                        own, instances.stream().flatMap(instance -> instance.address().stream()))
                .toList();
        List<HostAddress> otherFamily = instances.stream()
                .flatMap(instance -> instance.addressesOfOtherFamily(self.address()).stream())
                .filter(address -> !usual.contains(address))
                .toList();
        return new PeerProbeSet(Map.of(), Map.of(), List.of(), otherFamily)
                .asking(usual.stream().map(endpoints).toList(), Map.of())
                .withOtherFamily(endpoints);
    }

    /** Records the state of a peer, and adds probes for the members in its list. */
    PeerProbeSet with(
            HostAddress peer,
            PeerState state,
            Set<InstanceId> terminated,
            Function<HostAddress, EtcdEndpoint> endpoints) {
        Map<HostAddress, PeerState> known = new HashMap<>();
        states.forEach(known::put);
        known.put(peer, state);
        List<EtcdEndpoint> listed = new ArrayList<>();
        for (Member member : state.reportedMembers()) {
            boolean isTerminated = InstanceId.fromName(member.name())
                    .filter(terminated::contains)
                    .isPresent();
            for (PeerUrl url : member.peerUrls()) {
                if (!asked.containsKey(url.host()) && isTerminated) {
                    known.put(url.host(), new PeerState.Silent("its instance is terminated"));
                } else if (!asked.containsKey(url.host())) {
                    Stream<String> usual = Stream.of(endpoints.apply(url.host()).clientUrl());
                    listed.add(ClientUrlCandidates.at(url, member, usual)
                            .findFirst()
                            .orElseThrow());
                }
            }
        }
        listed.forEach(it -> known.remove(it.address())); // A later member may have the address of a terminated one.
        return asking(listed, Collections.unmodifiableMap(known)).withOtherFamily(endpoints);
    }

    /** Adds probes in the other IP family if no member has answered. A cluster in that family must not look lost, or a node might form a second one. */
    private PeerProbeSet withOtherFamily(Function<HostAddress, EtcdEndpoint> endpoints) {
        if (otherFamily.isEmpty() || !areAnswered()) {
            return this;
        }
        List<Member> members = states.values().stream()
                .flatMap(state -> state.reportedMembers().stream())
                .toList();
        PeerProbeSet more =
                asking(members.isEmpty() ? otherFamily.stream().map(endpoints).toList() : List.of(), states);
        return more.areAnswered() ? withoutOtherFamilyExceptOf(members) : more;
    }

    /** Drops the addresses of the other IP family at which no member is listed. Silence there may only mean that the firewall allows one family. */
    private PeerProbeSet withoutOtherFamilyExceptOf(List<Member> members) {
        Map<HostAddress, EtcdEndpoint> keptPeers = new HashMap<>(asked);
        Map<HostAddress, PeerState> keptStates = new HashMap<>(states);
        for (HostAddress address : otherFamily) {
            if (members.stream().noneMatch(member -> member.isAt(address))) {
                keptPeers.remove(address);
                keptStates.remove(address);
            }
        }
        return new PeerProbeSet(Map.copyOf(keptPeers), Collections.unmodifiableMap(keptStates), List.of(), List.of());
    }

    private PeerProbeSet asking(List<EtcdEndpoint> peers, Map<HostAddress, PeerState> known) {
        Map<HostAddress, EtcdEndpoint> all = new HashMap<>(asked);
        List<EtcdEndpoint> next = new ArrayList<>();
        for (EtcdEndpoint peer : peers) {
            if (all.size() < MOST_ENDPOINTS && all.putIfAbsent(peer.address(), peer) == null) {
                next.add(peer);
            }
        }
        return new PeerProbeSet(Map.copyOf(all), known, List.copyOf(next), otherFamily);
    }

    /** Returns whether this peer was asked, and has no state yet. */
    boolean awaits(EtcdEndpoint peer) {
        return peer.equals(asked.get(peer.address())) && !states.containsKey(peer.address());
    }

    /** Returns whether this peer is only asked because no member has answered elsewhere. */
    boolean searchesOtherFamilyAt(EtcdEndpoint peer) {
        return otherFamily.contains(peer.address())
                && states.values().stream().allMatch(it -> it.reportedMembers().isEmpty());
    }

    boolean areAnswered() {
        return states.keySet().containsAll(asked.keySet());
    }
}
