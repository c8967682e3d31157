package io.etcdaws.membership.rules.lifecycle;

import static io.etcdaws.model.time.MonotonicTime.LONG_AGO;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeriodicWaits;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Waits if several expected instances disappeared from the group at once (rule {@code confirm-group-loss}), because the
 * answer of AWS may be incomplete. EC2 must confirm each loss: once if the instance is terminated, otherwise for {@code
 * confirm-after}.
 */
public final class VanishedInstancesRules {
    private VanishedInstancesRules() {}

    /** Returns whether EC2 has confirmed the loss of each of these instances. */
    public static boolean confirmed(Map<InstanceId, InstanceSighting> lost, DecisionPolicy policy) {
        return lost.values().stream().allMatch(sighting -> confirmed(sighting, policy));
    }

    private static boolean confirmed(InstanceSighting sighting, DecisionPolicy policy) {
        return sighting.state().terminal()
                || sighting.hasLasted(policy.membership().confirmAfter());
    }

    public static Optional<Decision> decide(Observation observation, DecisionPolicy policy) {
        Map<InstanceId, InstanceSighting> lost =
                new TreeMap<>(observation.history().waits().lost());
        boolean periodic = policy.periodic().isPresent() && observation.isSettled();
        if (!periodic || confirmed(lost, policy)) {
            return Optional.empty();
        }
        List<String> unconfirmed = lost.entrySet().stream()
                .filter(one -> !confirmed(one.getValue(), policy))
                .map(one -> one.getKey().toString())
                .toList();
        return Optional.of(Wait.forTime(
                "EC2 to confirm what happened to " + String.join(", ", unconfirmed),
                Rule.CONFIRM_GROUP_LOSS.because(
                        lost.size() + " instances disappeared from group "
                                + observation.group().name() + " at once, and the answer of AWS may be incomplete",
                        lost.values().stream().map(ObservationText::sighting).toList())));
    }

    /** Returns the expected instances that disappeared. The set is empty if only one did, which is normal. */
    public static Set<InstanceId> lostBy(ScalingGroup group, PeriodicWaits waits) {
        Set<InstanceId> gone = new HashSet<>(waits.confirmed());
        group.expected().forEach(it -> gone.remove(it.id()));
        return gone.size() > 1 ? gone : Set.of();
    }

    /** Adds an answer about the group. An instance that was not looked up yet counts as running. */
    public static PeriodicWaits after(
            PeriodicWaits waits, ScalingGroup group, Map<InstanceId, InstanceSighting> reads, DecisionPolicy policy) {
        Map<InstanceId, InstanceSighting> lost = new HashMap<>();
        for (InstanceId id : lostBy(group, waits)) {
            var unseen = new InstanceSighting(Optional.of(id), InstanceState.RUNNING, false, LONG_AGO, LONG_AGO, 0);
            InstanceSighting before = waits.lost().getOrDefault(id, unseen);
            lost.put(id, Optional.ofNullable(reads.get(id)).map(before::then).orElse(before));
        }
        Set<InstanceId> expected = group.expected().stream().map(Instance::id).collect(Collectors.toSet());
        return confirmed(lost, policy)
                ? new PeriodicWaits(expected, Map.of(), waits.overdue(), waits.untaggedSince())
                : new PeriodicWaits(waits.confirmed(), lost, waits.overdue(), waits.untaggedSince());
    }
}
