package io.etcdaws.membership.round;

import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.GroupStability;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.ObservedHistory;
import io.etcdaws.model.PeriodicWaits;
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
        PeriodicWaits waits) {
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
                PeriodicWaits.NONE);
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
        return new GroupObservationHistory(seen, next, members, placements, clusterSeen, waits);
    }

    /**
     * Adds the answers of the peers. If an etcd with data may run, the time for which the group has been unchanged begins again: a machine that refuses
     * connections now may just be booting.
     */
    public GroupObservationHistory withPeers(Map<MemberId, MemberRecord> records, boolean quiet) {
        GroupStability next = quiet ? stability : new GroupStability(stability.scannedAt(), stability.scannedAt(), 0);
        return new GroupObservationHistory(listed, next, records, placements, clusterSeen, waits);
    }

    public GroupObservationHistory withClusters(Set<ClusterId> seen) {
        Optional<ClusterId> first = clusterSeen.or(() -> seen.stream().min(Comparator.comparing(ClusterId::toString)));
        return new GroupObservationHistory(listed, stability, members, placements, first, waits);
    }

    /** Adopts the placements that an earlier process has stored, unless this process already knows some. */
    public GroupObservationHistory orStored(CustomNamePlacements stored) {
        return placements.equals(CustomNamePlacements.NONE) ? with(stored) : this;
    }

    public GroupObservationHistory with(CustomNamePlacements known) {
        return new GroupObservationHistory(listed, stability, members, known, clusterSeen, waits);
    }

    public GroupObservationHistory with(PeriodicWaits known) {
        return new GroupObservationHistory(listed, stability, members, placements, clusterSeen, known);
    }

    public ObservedHistory forRules(Optional<OperatorPause> pause) {
        return new ObservedHistory(stability, members, clusterSeen, pause, waits);
    }
}
