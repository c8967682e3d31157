package io.etcdaws.membership.rules.lifecycle;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.TerminationNotice;
import java.util.Optional;

/** Decides whether the group allows this node to become a member. */
public final class JoinEligibilityRules {
    /** The fix for an instance that is leaving. It promises no replacement, because none comes after a scale-in. */
    public static final Fix FIX_IF_LEAVING = Fix.of(
            "nothing on this instance. If the group needs a replacement, AWS launches it, and it joins by itself");

    private JoinEligibilityRules() {}

    /** Returns a wait or a refusal if the group does not allow this node to become a member, or empty if it does. */
    public static Optional<Decision> ofSelf(Observation observation, Rule rule) {
        InstanceId id = observation.self().id();
        Optional<Instance> self = observation.group().find(id);
        String group = observation.group().name();
        if (self.isEmpty()) {
            return Optional.of(Wait.forOthers(
                    "group " + group + " to list this instance",
                    Rule.IDENTIFY_NODE.because("AWS does not list " + id + " in its group")));
        }
        Optional<TerminationNotice> notice = observation.notice().filter(TerminationNotice::isCertain);
        String inPool = "this instance is in the warm pool of group " + group;
        if (notice.isPresent()) {
            String heard = notice.get().evidence();
            return Optional.of(
                    notice.get().kind() == TerminationNotice.Kind.WARM_POOL
                            ? WarmPoolRules.waitToLeave(rule.because(inPool, heard))
                            : refusal(rule.because("this instance is terminating", heard)));
        }
        if (self.get().expected()) {
            return Optional.empty();
        }
        String evidence = ObservationText.instance(self.get());
        if (self.get().is(LifecycleState.Standing.WARM_POOL)) {
            return Optional.of(WarmPoolRules.waitToLeave(rule.because(inPool, evidence)));
        }
        return Optional.of(
                refusal(rule.because("group " + group + " is terminating or detaching this instance", evidence)));
    }

    private static Refuse refusal(DecisionReason reason) {
        return new Refuse(FIX_IF_LEAVING, reason);
    }
}
