package io.etcdaws.model;

import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Two instances whose etcd have equal ids, although they are not one member, or not one cluster. etcd computes its ids from the peer URLs and
 * the token, so each etcd that starts without options has the same ones. So has a copy of a disk.
 */
public record DuplicateEtcdIds(InstanceId first, Serving onFirst, InstanceId second, Serving onSecond) {

    public static List<DuplicateEtcdIds> in(Observation seen) {
        return in(seen.group(), seen.self(), seen.peers());
    }

    /** Whether another instance runs a separate cluster with the id of the one on this node. */
    public static boolean isSelfSplit(Observation seen) {
        return in(seen).stream()
                .anyMatch(it ->
                        it.areSeparateClusters() && it.twinOf(seen.self().id()).isPresent());
    }

    /** Only one address counts for each instance, because one etcd may also answer at aliases. */
    static List<DuplicateEtcdIds> in(ScalingGroup group, LocalNode self, Map<HostAddress, PeerState> peers) {
        Map<HostAddress, InstanceId> instances = new TreeMap<>();
        for (Instance instance : group.instances()) {
            if (!instance.id().equals(self.id())) {
                instance.address().ifPresent(address -> instances.put(address, instance.id()));
            }
        }
        instances.put(self.address(), self.id());

        List<DuplicateEtcdIds> duplicates = new ArrayList<>();
        Map<InstanceId, Serving> earlier = new TreeMap<>();
        instances.forEach((address, instance) -> {
            if (peers.get(address) instanceof Serving etcd) {
                earlier.forEach((other, there) -> {
                    if (areTwins(there, etcd)) {
                        duplicates.add(new DuplicateEtcdIds(other, there, instance, etcd));
                    }
                });
                earlier.put(instance, etcd);
            }
        });
        return duplicates;
    }

    private static boolean areTwins(Serving one, Serving other) {
        return one.cluster().equals(other.cluster()) && (one.self().equals(other.self()) || shareNoMember(one, other));
    }

    /** Only the list of a member with quorum is up to date. */
    private static boolean shareNoMember(Serving one, Serving other) {
        return Stream.of(one, other)
                        .allMatch(it -> it.healthy() && !it.members().isEmpty())
                && one.members().stream().noneMatch(member -> lists(other, member.id()));
    }

    private static boolean lists(Serving etcd, MemberId id) {
        return etcd.members().stream().anyMatch(member -> member.id().equals(id));
    }

    /** Whether one of them takes writes that the other never gets. Otherwise both compete for one place in the same cluster. */
    boolean areSeparateClusters() {
        return servesAlone(onFirst) || servesAlone(onSecond) || shareNoMember(onFirst, onSecond);
    }

    private static boolean servesAlone(Serving etcd) {
        return etcd.leads() && etcd.members().stream().filter(Member::voter).count() == 1;
    }

    /** Empty if the instance is none of the two. */
    public Optional<InstanceId> twinOf(InstanceId instance) {
        if (instance.equals(first)) {
            return Optional.of(second);
        }
        return instance.equals(second) ? Optional.of(first) : Optional.empty();
    }

    public Problem problem() {
        String finding = areSeparateClusters()
                ? " run separate clusters that both have the id " + onFirst.cluster()
                : " both run member " + onFirst.self() + ", so one of the two disks is a copy";
        return new Problem(
                first + " and " + second + finding,
                Fix.on(
                                "the other instance",
                                "find out which of the two has the data that you need, and stop the other etcd",
                                ExternalCommand.STOP_ETCD)
                        .then(Fix.on(
                                "the same instance",
                                "move etcd's member directory away there, and start etcd, which then joins as a new member",
                                ExternalCommand.START_ETCD)));
    }
}
