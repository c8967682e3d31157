package io.etcdaws.model;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Map;
import java.util.Optional;

/**
 * Holds what periodic mode waits for before it changes the members or the tag.
 *
 * @param lost holds the instances that disappeared from the group at once and are not confirmed to be gone, with what EC2 says about each
 * @param untaggedSince says since when only the group's tag has been missing
 */
public record PeriodicWaits(
        Map<InstanceId, InstanceSighting> lost, Optional<Overdue> overdue, Optional<MonotonicTime> untaggedSince) {

    /** Holds a change that another node should make first, and when it became due. */
    public record Overdue(MembershipChange change, MonotonicTime since) {}

    public PeriodicWaits {
        lost = Map.copyOf(lost);
    }
}
