package io.etcdaws.node.rules.setup;

import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.tag.TlsStage;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides whether a node needs a choice about TLS. One that joins an existing cluster needs none.
 *
 * @param peers by the address of each instance
 */
public record TlsChoiceRules(ScalingGroup group, Map<HostAddress, PeerState> peers) {
    /** Whether the group has had a cluster, or etcd answers on one of its instances, with or without quorum. */
    public boolean showsCluster() {
        return group.clusterTag().isPresent() || peers.values().stream().anyMatch(TlsChoiceRules::answers);
    }

    /** The stage of a cluster that is gone must not leave a new one open. */
    public static Optional<TlsStage> stageToFollow(ScalingGroup group) {
        return group.clusterTag().flatMap(_ -> group.record().tls().ifKnown());
    }

    private static boolean answers(PeerState state) {
        return switch (state) {
            case PeerState.MemberWithData _, PeerState.Forming _, PeerState.Rejected _ -> true;
            case PeerState.NotServing _, PeerState.Silent _ -> false;
        };
    }

    /** Why the group may have a cluster although nothing shows one. */
    public Optional<String> doubt() {
        return new TreeMap<>(peers)
                .entrySet().stream()
                        .filter(peer -> peer.getValue() instanceof PeerState.Silent)
                        .map(peer -> peer.getKey() + " " + peer.getValue().summary())
                        .findFirst();
    }
}
