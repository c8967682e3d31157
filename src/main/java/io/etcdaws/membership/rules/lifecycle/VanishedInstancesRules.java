package io.etcdaws.membership.rules.lifecycle;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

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
        boolean periodic =
                policy.periodic().isPresent() && observation.process().actions().settled();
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
}
