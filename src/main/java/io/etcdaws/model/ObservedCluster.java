package io.etcdaws.model;

import io.etcdaws.model.etcd.ClusterId;
import java.util.Optional;
import java.util.Set;

/** The cluster that a round saw, for reports. Without quorum, its member list may be outdated. */
public record ObservedCluster(ClusterView view, boolean hasQuorum) {
    /** Empty if there is no cluster, more than one, or no reliable member list. */
    public static Optional<ObservedCluster> in(Observation observation) {
        return in(observation.clusters());
    }

    private static Optional<ObservedCluster> in(FoundClusters found) {
        return found.view().map(view -> new ObservedCluster(view, found.serves()));
    }

    /**
     * The cluster that is compared and backed up. Of several, that is the tagged one. The tag may be missing or outdated, so a cluster that
     * serves on most instances comes before a tagged one that does not serve.
     */
    public static Optional<ObservedCluster> toBackUp(Observation observation) {
        Set<ClusterId> clusters = ClusterFinder.clustersOfTheGroup(observation);
        if (clusters.size() < 2) {
            return in(observation);
        }
        Optional<FoundClusters> tagged = clusters.stream()
                .filter(id -> observation.tag().filter(tag -> tag.names(id)).isPresent())
                .findFirst()
                .map(id -> ClusterFinder.findOnly(id, observation));
        Optional<FoundClusters> onMostInstances = clusters.stream()
                .filter(id -> isOnMostInstances(id, observation))
                .findFirst()
                .map(id -> ClusterFinder.findOnly(id, observation));
        return in(tagged.filter(FoundClusters::serves)
                .or(() -> onMostInstances.filter(FoundClusters::serves))
                .or(() -> tagged)
                .orElseGet(observation::clusters));
    }

    /** Whether a cluster runs beside the one {@linkplain #toBackUp to back up}. Its files could pass for the group's latest data. */
    public static boolean isSecond(ClusterId cluster, Observation observation) {
        return ClusterFinder.clustersOfTheGroup(observation).contains(cluster)
                && toBackUp(observation)
                        .filter(it -> !it.view().id().equals(cluster))
                        .isPresent();
    }

    private static boolean isOnMostInstances(ClusterId cluster, Observation observation) {
        long running = observation.group().instances().stream()
                .flatMap(instance -> observation.etcdOn(instance).flatMap(PeerState::reportedCluster).stream())
                .filter(cluster::equals)
                .count();
        return running >= ClusterView.quorumOf(observation.group().instances().size());
    }

    /** The cluster if it has quorum. */
    public static Optional<ClusterView> withQuorum(Observation observation) {
        return observation.clusters().withQuorum();
    }
}
