package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Lets only its founders form a cluster that the group's tag announces, and each of them only once. Such a cluster may have served. A founder that
 * starts for the first time has never voted, so it cannot take a write back.
 *
 * <p>Limit: a founder whose data directory is unknown can form the cluster again for {@link EarlierStart.Founding#RECENT}, because its etcd may not have
 * started yet. No fact can replace that time: an etcd that exits for a typo leaves the same traces as one that serves, and then loses its data.
 */
record FounderRules(ClusterTag announced, Observation observation, DecisionPolicy policy) {
    /** The founders are searched among the subsets of this many instances. */
    private static final int MOST_SEARCHED = 10;

    /** Returns whether etcd on this node may have voted in the announced cluster. Only the founder's own note can show that it has not. */
    boolean mayHaveVoted() {
        ClusterId cluster = ClusterId.parseHex(announced.cluster());
        boolean hasBegun = observation
                .group()
                .record()
                .markOf(observation.self().id())
                .filter(mark -> mark.cluster().equals(cluster))
                .isPresent();
        return !hasNeverServed()
                && observation
                        .files()
                        .earlier()
                        .founding()
                        .filter(it -> it.note().mayConcern(Optional.of(cluster)))
                        .map(it ->
                                !it.untouched() || !(observation.dataDirectory().isEmpty() || it.recent()))
                        .orElse(hasBegun);
    }

    /** Returns whether this node may start as this founder. An instance that only has its address may, if the cluster has no writes to lose. */
    boolean mayStartAs(Member founder) {
        return InstanceId.fromName(founder.name()).stream().allMatch(observation::isSelf) || hasNeverServed();
    }

    /** Returns whether so many founders wait for their first leader that the others are no quorum. */
    private boolean hasNeverServed() {
        return observation.peers(PeerState.Forming.class).anyMatch(it -> {
            long waiting = observation.group().instances().stream()
                    .flatMap(instance -> observation.etcdOn(instance).stream())
                    .filter(peer -> peer instanceof PeerState.Forming other
                            && other.cluster().equals(it.cluster()))
                    .count();
            return it.members().size() - waiting
                    < ClusterView.quorumOf(it.members().size());
        });
    }

    /**
     * Returns the founders if this node is one of them, and enough of them are left for a quorum. The tag has only their id, so they are searched in
     * the list beside the tag, in this node's peers file, and among the instances of the group.
     */
    Optional<List<Entry>> findFounders() {
        GroupTagRules tags = new GroupTagRules(observation, policy);
        Entry own = entry(observation.self().id(), observation.self().address());
        List<Entry> listed = observation.group().record().founders().founders().stream()
                .map(it -> entry(it.instance(), it.address()))
                .toList();
        Stream<Entry> present =
                observation.otherInstances().flatMap(it -> it.address().map(at -> entry(it.id(), at)).stream());
        List<Entry> others = Stream.concat(present, listed.stream())
                .filter(it -> !it.equals(own))
                .distinct()
                .limit(MOST_SEARCHED)
                .toList();
        Stream<List<Entry>> known = Stream.concat(
                Stream.of(InitialClusterBuilder.ofGroup(observation, policy), listed),
                observation.files().earlier().peersFile().map(InitialCluster::entries).stream());
        Stream<List<Entry>> subsets = IntStream.range(0, 1 << others.size())
                .mapToObj(chosen -> Stream.concat(
                                Stream.of(own),
                                IntStream.range(0, others.size())
                                        .filter(at -> (chosen & (1 << at)) != 0)
                                        .mapToObj(others::get))
                        .toList());
        return Stream.concat(known, subsets)
                .filter(founders -> founders.contains(own) && announced.names(tags.idOf(founders)))
                .findFirst()
                .filter(founders -> FormClusterRules.hasQuorum(founders, this::isExpected));
    }

    private Entry entry(InstanceId instance, HostAddress address) {
        return new Entry(instance.value(), policy.peerUrl(address).text());
    }

    private boolean isExpected(Entry founder) {
        return observation.group().expected().stream()
                .anyMatch(it -> it.id().value().equals(founder.name()));
    }
}
