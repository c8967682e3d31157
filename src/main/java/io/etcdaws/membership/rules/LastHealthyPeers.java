package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Saves requests while nothing changes: only this node's member reads the member list through the quorum, and the
 * others report their status. A status does not prove that a member reaches a quorum. So such a round can only confirm
 * that no change is needed, and any other decision requires full probes.
 *
 * @param group the group in the last round
 * @param healthy the peers that were healthy in the last round
 */
public record LastHealthyPeers(Optional<ScalingGroup> group, Map<HostAddress, Serving> healthy) {
    /** Every peer gets a full probe. */
    public static final LastHealthyPeers NONE = new LastHealthyPeers(Optional.empty(), Map.of());

    /**
     * How often a round probes all peers fully. Only a full probe finds a member that hears the leader but cannot answer it,
     * because its status is normal.
     */
    private static final int ROUNDS_BETWEEN_FULL_PROBES = 10;

    public LastHealthyPeers {
        healthy = Map.copyOf(healthy);
    }

    /** Returns which peers the next round may ask only for their status. */
    public static LastHealthyPeers after(long round, Observation seen, Decision decided) {
        Map<HostAddress, Serving> healthy = new HashMap<>();
        seen.peers().forEach((address, state) -> {
            if (state instanceof Serving serving && serving.healthy()) {
                healthy.put(address, serving);
            }
        });
        Serving own = healthy.get(seen.self().address());
        boolean allowed = decided instanceof Decision.Converged
                && round % ROUNDS_BETWEEN_FULL_PROBES != 0
                && healthy.size() > 1
                && own != null
                // Only this node's member is asked for its list again, so that list must be everybody's.
                && healthy.values().stream().allMatch(peer -> ClusterFinder.sameMembers(peer.members(), own.members()));
        return allowed ? new LastHealthyPeers(Optional.of(seen.group()), healthy) : NONE;
    }

    /** Returns whether this round only needs to know that the status of a peer is unchanged. */
    public boolean isStatusEnough(HostAddress peer, LocalNode self, ScalingGroup now) {
        return !peer.equals(self.address()) && appliesTo(now) && healthy.containsKey(peer);
    }

    /** Returns whether the round may act on its decision. Otherwise it must observe again, with full probes. */
    public boolean allows(Decision decided, Observation seen) {
        return !appliesTo(seen.group())
                || (decided instanceof Decision.Converged
                        && healthy.entrySet().stream()
                                .allMatch(peer -> isUnchanged(
                                        peer.getValue(), seen.peers().get(peer.getKey()))));
    }

    private boolean appliesTo(ScalingGroup now) {
        return group.equals(Optional.of(now));
    }

    /** Returns whether a member's status is unchanged, and it has applied what the others had last round. It falls behind if its disk hangs. */
    private boolean isUnchanged(Serving before, @Nullable PeerState state) {
        return state instanceof Serving now
                && now.equals(before.at(now.position().index(), now.database()))
                && !now.database().corrupt()
                && healthy.values().stream()
                        .allMatch(other ->
                                other.position().index() <= now.position().index());
    }
}
