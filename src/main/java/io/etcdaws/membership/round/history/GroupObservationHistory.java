package io.etcdaws.membership.round.history;

import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.GroupStability;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedHistory;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Holds what earlier rounds have seen of the group and its instances, and for how long.
 *
 * @param listed holds the instances that may have data. One that is leaving counts, because an answer of AWS may lack it
 * @param sightings holds what EC2 says about the instance of each member
 * @param clusterSeen is the first cluster with data that was seen in the group
 */
public record GroupObservationHistory(
        List<Listed> listed,
        GroupStability stability,
        Map<MemberId, InstanceSighting> sightings,
        CustomNamePlacements placements,
        Optional<ClusterId> clusterSeen,
        PendingMembershipChanges pending) {
    record Listed(InstanceId id, Optional<HostAddress> address, boolean expected) {}

    public GroupObservationHistory {
        listed = List.copyOf(listed);
        sightings = Map.copyOf(sightings);
    }

    public static GroupObservationHistory blank() {
        return new GroupObservationHistory(
                List.of(),
                new GroupStability(MonotonicTime.LONG_AGO, MonotonicTime.LONG_AGO, 0),
                Map.of(),
                CustomNamePlacements.NONE,
                Optional.empty(),
                PendingMembershipChanges.blank());
    }

    public GroupObservationHistory withScan(ScalingGroup group, MonotonicTime at) {
        if (at.equals(stability.scannedAt())) {
            return this;
        }
        List<Listed> seen = group.mayHoldData().stream()
                .map(instance -> new Listed(instance.id(), instance.address(), instance.expected()))
                .toList();
        GroupStability next = stability.scans() > 0 && seen.equals(listed)
                ? new GroupStability(stability.since(), at, stability.scans() + 1)
                : new GroupStability(at, at, 1);
        return new GroupObservationHistory(seen, next, sightings, placements, clusterSeen, pending);
    }

    /**
     * Restarts the time for which the group has been unchanged, because an etcd with data may run. A machine that refuses
     * connections now may just be booting.
     */
    public GroupObservationHistory notQuiet() {
        return new GroupObservationHistory(
                listed,
                new GroupStability(stability.scannedAt(), stability.scannedAt(), 0),
                sightings,
                placements,
                clusterSeen,
                pending);
    }

    public GroupObservationHistory withoutProofs(Set<MemberId> members) {
        Map<MemberId, InstanceSighting> left = new HashMap<>(sightings);
        left.keySet().removeAll(members);
        return new GroupObservationHistory(listed, stability, left, placements, clusterSeen, pending);
    }

    /** Adds what EC2 says now, and forgets members that are no longer listed. */
    public GroupObservationHistory withReads(Map<MemberId, InstanceSighting> reads) {
        Map<MemberId, InstanceSighting> seen = new HashMap<>(reads);
        seen.replaceAll((member, read) -> Optional.ofNullable(sightings.get(member))
                .map(before -> before.then(read))
                .orElse(read));
        return new GroupObservationHistory(listed, stability, seen, placements, clusterSeen, pending);
    }

    public GroupObservationHistory withClusters(Set<ClusterId> seen) {
        Optional<ClusterId> first = clusterSeen.or(() -> seen.stream().min(Comparator.comparing(ClusterId::toString)));
        return new GroupObservationHistory(listed, stability, sightings, placements, first, pending);
    }

    /** Adopts the placements that an earlier process has stored, unless this process already knows some. */
    public GroupObservationHistory orStored(CustomNamePlacements stored) {
        return placements.equals(CustomNamePlacements.NONE) ? with(stored) : this;
    }

    public GroupObservationHistory with(CustomNamePlacements known) {
        return new GroupObservationHistory(listed, stability, sightings, known, clusterSeen, pending);
    }

    public GroupObservationHistory with(PendingMembershipChanges known) {
        return new GroupObservationHistory(listed, stability, sightings, placements, clusterSeen, known);
    }

    public ObservedHistory forRules(Optional<OperatorPause> pause, DecisionPolicy policy) {
        return new ObservedHistory(stability, sightings, clusterSeen, pause, pending.forRules(policy));
    }

    public GroupObservationHistory after(Observation seen) {
        return with(placements.after(seen));
    }
}
