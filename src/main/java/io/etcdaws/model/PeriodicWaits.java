package io.etcdaws.model;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Holds what periodic mode waits for before it changes the members or the tag.
 *
 * @param confirmed holds the expected instances in the last answer of AWS that counts
 * @param lost holds the instances that disappeared from the group at once and are not confirmed to be gone, with what EC2 says about each
 * @param untaggedSince says since when only the group's tag has been missing
 */
public record PeriodicWaits(
        Set<InstanceId> confirmed,
        Map<InstanceId, InstanceSighting> lost,
        Optional<Overdue> overdue,
        Optional<MonotonicTime> untaggedSince) {

    public static final PeriodicWaits NONE = new PeriodicWaits(Set.of(), Map.of(), Optional.empty(), Optional.empty());

    /** Holds a change that another node should make first, and when it became due. */
    public record Overdue(MembershipChange change, MonotonicTime since) {}

    public PeriodicWaits {
        confirmed = Set.copyOf(confirmed);
        lost = Map.copyOf(lost);
    }

    public PeriodicWaits withTag(boolean tagged) {
        return new PeriodicWaits(confirmed, lost, overdue, tagged ? Optional.empty() : untaggedSince);
    }
}
