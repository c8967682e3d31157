package io.etcdaws.membership.round.history;

import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.GroupStability;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedHistory;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Holds what earlier rounds have seen of the group and its instances, and for how long.
 *
 * @param listed holds the instances that may have data. One that is leaving counts, because an answer of AWS may lack it
 * @param members holds the record of each member
 * @param clusterSeen is the first cluster with data that was seen in the group
 */
public record GroupObservationHistory(
        List<Listed> listed,
        GroupStability stability,
        Map<MemberId, MemberRecord> members,
        CustomNamePlacements placements,
        Optional<ClusterId> clusterSeen,
        PendingMembershipChanges pending) {
    record Listed(InstanceId id, Optional<HostAddress> address, boolean expected) {}

    public GroupObservationHistory {
        listed = List.copyOf(listed);
        members = Map.copyOf(members);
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
        return new GroupObservationHistory(seen, next, members, placements, clusterSeen, pending);
    }

    /**
     * Restarts the time for which the group has been unchanged, because an etcd with data may run. A machine that refuses
     * connections now may just be booting.
     */
    public GroupObservationHistory notQuiet() {
        return new GroupObservationHistory(
                listed,
                new GroupStability(stability.scannedAt(), stability.scannedAt(), 0),
                members,
                placements,
                clusterSeen,
                pending);
    }

    public GroupObservationHistory withMembers(Map<MemberId, MemberRecord> records) {
        return new GroupObservationHistory(listed, stability, records, placements, clusterSeen, pending);
    }

    public GroupObservationHistory withClusters(Set<ClusterId> seen) {
        Optional<ClusterId> first = clusterSeen.or(() -> seen.stream().min(Comparator.comparing(ClusterId::toString)));
        return new GroupObservationHistory(listed, stability, members, placements, first, pending);
    }

    /** Adopts the placements that an earlier process has stored, unless this process already knows some. */
    public GroupObservationHistory orStored(CustomNamePlacements stored) {
        return placements.equals(CustomNamePlacements.NONE) ? with(stored) : this;
    }

    public GroupObservationHistory with(CustomNamePlacements known) {
        return new GroupObservationHistory(listed, stability, members, known, clusterSeen, pending);
    }

    public GroupObservationHistory with(PendingMembershipChanges known) {
        return new GroupObservationHistory(listed, stability, members, placements, clusterSeen, known);
    }

    public ObservedHistory forRules(Optional<OperatorPause> pause) {
        return new ObservedHistory(stability, members, clusterSeen, pause, pending.forRules());
    }

    public GroupObservationHistory after(Observation seen) {
        return with(placements.after(seen));
    }
}
