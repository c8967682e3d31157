package io.etcdaws.membership.rules;

import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.ClusterId;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides whether members with DNS names are in the group while they wait for a quorum. Such an etcd does not tell its id, and its name does
 * not tell its instance. All of them are in the group if at least as many wait there.
 *
 * @param underNames what answers at the DNS names of the cluster's members
 * @param hasOtherMember whether an instance is known to belong to another member
 */
public record DnsMemberPresenceRules(
        ClusterId cluster, List<PeerState> underNames, Predicate<Instance> hasOtherMember, Observation seen) {
    /** Returns whether this answer under a DNS name comes from an etcd that waits in the group. */
    public boolean isInGroup(PeerState answer) {
        long inGroup = seen.group().instances().stream()
                .filter(hasOtherMember.negate())
                .flatMap(instance -> seen.etcdOn(instance).stream())
                .filter(it -> waitsLike(answer, it))
                .count();
        return waitsLike(answer, answer)
                && underNames.stream().filter(it -> waitsLike(answer, it)).count() <= inGroup;
    }

    private boolean waitsLike(PeerState one, PeerState other) {
        return switch (one) {
            case PeerState.Forming _ ->
                other instanceof PeerState.Forming forming && forming.cluster().equals(cluster);
            case PeerState.HoldsData _ ->
                other instanceof PeerState.HoldsData holding
                        && holding.cluster().equals(cluster);
            case PeerState.Serving _, PeerState.NotServing _, PeerState.Silent _, PeerState.Rejected _ -> false;
        };
    }
}
