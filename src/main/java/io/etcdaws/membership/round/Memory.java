package io.etcdaws.membership.round;

import io.etcdaws.model.Group;
import io.etcdaws.model.Placements;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.Sighting;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a round knows from earlier rounds. Immutable.
 *
 * @param listed the instances that may have data; one that is leaving counts, because an answer of AWS may lack it
 * @param groupSince since when they have been unchanged, without a running etcd that may have data
 * @param groupScannedAt when they were last read
 * @param groupScans how many times in a row they were read unchanged
 * @param sightings what EC2 says about the instance of each member
 * @param clusterSeen the first cluster with data that was seen in the group
 */
record Memory(
        List<Listed> listed,
        Instant groupSince,
        Instant groupScannedAt,
        int groupScans,
        Map<MemberId, Sighting> sightings,
        Placements placements,
        Optional<ClusterId> clusterSeen,
        PeriodicMemory periodic) {
    record Listed(InstanceId id, Optional<Address> address, boolean expected) {}

    Memory {
        listed = List.copyOf(listed);
        sightings = Map.copyOf(sightings);
    }

    static Memory blank() {
        return new Memory(
                List.of(),
                Instant.MIN,
                Instant.MIN,
                0,
                Map.of(),
                Placements.NONE,
                Optional.empty(),
                PeriodicMemory.blank());
    }

    Memory withScan(Group group, Instant at) {
        if (at.equals(groupScannedAt)) {
            return this;
        }
        List<Listed> seen = group.mayHoldData().stream()
                .map(instance -> new Listed(instance.id(), instance.address(), instance.expected()))
                .toList();
        boolean same = groupScans > 0 && seen.equals(listed);
        return new Memory(
                seen,
                same ? groupSince : at,
                at,
                same ? groupScans + 1 : 1,
                sightings,
                placements,
                clusterSeen,
                periodic);
    }

    /**
     * Starts the time again, because an etcd with data may run. A machine that refuses connections now may just be
     * booting.
     */
    Memory notQuiet() {
        return new Memory(listed, groupScannedAt, groupScannedAt, 0, sightings, placements, clusterSeen, periodic);
    }

    /** Forgets the proofs that the instances of these members are gone. */
    Memory withoutProofs(Set<MemberId> members) {
        Map<MemberId, Sighting> left = new HashMap<>(sightings);
        left.keySet().removeAll(members);
        return new Memory(listed, groupSince, groupScannedAt, groupScans, left, placements, clusterSeen, periodic);
    }

    /** Adds what EC2 says now, and forgets members that are no longer listed. */
    Memory withReads(Map<MemberId, Sighting> reads) {
        Map<MemberId, Sighting> seen = new HashMap<>(reads);
        seen.replaceAll((member, read) -> Optional.ofNullable(sightings.get(member))
                .map(before -> before.then(read))
                .orElse(read));
        return new Memory(listed, groupSince, groupScannedAt, groupScans, seen, placements, clusterSeen, periodic);
    }

    Memory withClusters(Set<ClusterId> seen) {
        Optional<ClusterId> first = clusterSeen.or(() -> seen.stream().min(Comparator.comparing(ClusterId::toString)));
        return new Memory(listed, groupSince, groupScannedAt, groupScans, sightings, placements, first, periodic);
    }

    /** Begins with the placements that an earlier process has stored, unless this one knows some. */
    Memory orStored(Placements stored) {
        return placements.equals(Placements.NONE) ? with(stored) : this;
    }

    Memory with(Placements known) {
        return new Memory(listed, groupSince, groupScannedAt, groupScans, sightings, known, clusterSeen, periodic);
    }

    Memory with(PeriodicMemory known) {
        return new Memory(listed, groupSince, groupScannedAt, groupScans, sightings, placements, clusterSeen, known);
    }
}
