package io.etcdaws.membership.round.history;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.lifecycle.VanishedInstancesRules;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.PeriodicWaits;
import io.etcdaws.model.PeriodicWaits.Overdue;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.time.MonotonicTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Holds the changes that periodic mode waits for, and since when.
 *
 * @param confirmed holds the expected instances in the last answer that counts
 * @param lost holds the instances that disappeared at once and are not confirmed to be gone
 * @param overdue is a change that another node should make first
 * @param untaggedSince says since when only the group's tag has been missing
 */
public record PendingMembershipChanges(
        Set<InstanceId> confirmed,
        Map<InstanceId, InstanceSighting> lost,

        Optional<Overdue> overdue,
        Optional<MonotonicTime> untaggedSince) {

    public PendingMembershipChanges {
        confirmed = Set.copyOf(confirmed);
        lost = Map.copyOf(lost);
    }

    static PendingMembershipChanges blank() {
        return new PendingMembershipChanges(Set.of(), Map.of(), Optional.empty(), Optional.empty());
    }

    /** Returns the expected instances that disappeared. The set is empty if only one did, which is normal. */
    public Set<InstanceId> lostBy(ScalingGroup group) {
        Set<InstanceId> gone = new HashSet<>(confirmed);
        gone.removeAll(expected(group));
        return gone.size() > 1 ? gone : Set.of();
    }

    public PendingMembershipChanges withGroup(
            ScalingGroup group, Map<InstanceId, InstanceSighting> reads, DecisionPolicy policy) {
        Map<InstanceId, InstanceSighting> missing = new HashMap<>();
        for (InstanceId id : lostBy(group)) {
            missing.put(id, sighting(id, Optional.ofNullable(reads.get(id))));
        }
        return VanishedInstancesRules.confirmed(missing, policy)
                ? new PendingMembershipChanges(expected(group), Map.of(), overdue, untaggedSince)
                : new PendingMembershipChanges(confirmed, missing, overdue, untaggedSince);
    }

    public PendingMembershipChanges withTag(boolean tagged) {
        return new PendingMembershipChanges(confirmed, lost, overdue, tagged ? Optional.empty() : untaggedSince);
    }

    private InstanceSighting sighting(InstanceId id, Optional<InstanceSighting> read) {
        InstanceSighting before = Optional.ofNullable(lost.get(id)).orElseGet(() -> unseen(id));
        return read.map(before::then).orElse(before);
    }

    /** Returns the sighting for an instance that was not looked up yet. Such an instance counts as running. */
    private static InstanceSighting unseen(InstanceId id) {
        return new InstanceSighting(
                Optional.of(id), InstanceState.RUNNING, false, MonotonicTime.LONG_AGO, MonotonicTime.LONG_AGO, 0);
    }

    public PendingMembershipChanges withDecision(Decision decision, MonotonicTime now) {
        return new PendingMembershipChanges(confirmed, lost, overdue(decision, now), untaggedSince(decision, now));
    }

    PeriodicWaits forRules() {
        return new PeriodicWaits(lost, overdue, untaggedSince);
    }

    private Optional<Overdue> overdue(Decision decision, MonotonicTime now) {
        Decision due = decision instanceof Decision.CompareFirst compare ? compare.vote() : decision;
        if (due instanceof Decision.ChangeMembership own && own.change().givesVote()) {
            // The waiting time is kept, because the comparison before a vote must not cost this node its turn.
            return overdue.filter(known -> known.change().equals(own.change()));
        }
        return decision instanceof WaitForOtherNode left
                ? overdue.filter(known -> known.change().equals(left.change()))
                        .or(() -> Optional.of(new Overdue(left.change(), now)))
                : Optional.empty();
    }

    private Optional<MonotonicTime> untaggedSince(Decision decision, MonotonicTime now) {
        return switch (decision.reason().rule()) {
            case NO_CHANGE_NEEDED -> untaggedSince.or(() -> Optional.of(now));
            case TAG_GROUP -> untaggedSince;
            default -> Optional.empty();
        };
    }

    private static Set<InstanceId> expected(ScalingGroup group) {
        return group.expected().stream().map(Instance::id).collect(Collectors.toSet());
    }
}
