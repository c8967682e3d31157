package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.SnapshotId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the snapshots that may have the same wrong values as one that a drill has refuted. They are from the same member, and nothing shows
 * that this member had the right data between the two.
 */
public final class RefutedSnapshotRules {
    /**
     * Describes a snapshot.
     *
     * @param hadPeers whether its cluster had other members. A single member that differs from its own snapshot has changed after it
     * @param passedDrill whether a drill has found the cluster's keys in it
     */
    public record Saved(
            SnapshotPosition position, SnapshotProvenance provenance, boolean hadPeers, boolean passedDrill) {
        private boolean isConfirmed() {
            return !provenance.suspect()
                    && (passedDrill || provenance.confirmedBy().isPresent());
        }

        private boolean isOfSameMemberAs(Saved other) {
            return provenance.member().isPresent()
                    && provenance.member().equals(other.provenance.member())
                    && position.id().cluster().equals(other.position.id().cluster());
        }

        /** Returns the times at which its member is known to have had the right data. */
        private Stream<Instant> rightAt() {
            return Stream.concat(
                    provenance.agreedAt().stream(),
                    Stream.of(position.takenAt()).filter(_ -> isConfirmed()));
        }
    }

    private RefutedSnapshotRules() {}

    /** Returns each snapshot that becomes suspect, with the refuted one that it may resemble. */
    public static Map<SnapshotId, SnapshotId> suspectsAmong(List<Saved> all) {
        Map<SnapshotId, SnapshotId> suspects = new HashMap<>();
        for (Saved refuted : all.stream()
                .filter(it -> it.provenance.isRefuted() && it.hadPeers)
                .toList()) {
            List<Saved> own = all.stream().filter(refuted::isOfSameMemberAs).toList();
            Instant at = refuted.position.takenAt();
            Instant from = own.stream()
                    .flatMap(Saved::rightAt)
                    .filter(it -> !it.isAfter(at))
                    .max(Instant::compareTo)
                    .orElse(Instant.MIN);
            Instant until = own.stream()
                    .flatMap(Saved::rightAt)
                    .filter(at::isBefore)
                    .min(Instant::compareTo)
                    .orElse(Instant.MAX);
            own.stream()
                    .filter(it -> it.hadPeers && !it.provenance.suspect() && !it.isConfirmed())
                    .map(Saved::position)
                    .filter(it -> !it.takenAt().isBefore(from) && it.takenAt().isBefore(until))
                    .forEach(it -> suspects.putIfAbsent(it.id(), refuted.position.id()));
        }
        return suspects;
    }
}
