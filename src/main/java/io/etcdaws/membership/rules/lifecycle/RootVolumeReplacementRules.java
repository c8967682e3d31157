package io.etcdaws.membership.rules.lifecycle;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.etcd.Member;
import java.util.Optional;

/**
 * Lets an instance refresh replace the root volume of this instance (rule {@code replace-root-volume} in docs/reference/rules.md). The instance
 * reboots and may lose etcd's data, so one goes at a time, and only if the others are a quorum.
 */
public record RootVolumeReplacementRules(Member own, ClusterView view, Observation observation, DecisionPolicy policy) {
    private static final Rule RULE = Rule.REPLACE_ROOT_VOLUME;
    private static final Fix TO_FIND_THE_CAUSE = Fix.of("find the cause", EtcdAwsCommand.DOCTOR);

    private static final String WHY = "the group replaces the root volume of this instance, which reboots it";

    public Optional<Decision> decide() {
        if (!isHeld(observation.hooks())) {
            return Optional.empty();
        }
        return Optional.of(waitForQuorum()
                .or(this::waitForLeavingMembers)
                .or(this::waitForTurn)
                .orElseGet(() -> new CompleteLifecycle(
                        LifecycleTransition.TERMINATING,
                        RULE.because(WHY + ", and the other voters keep the quorum", ObservationText.members(view)))));
    }

    static boolean isHeld(LifecycleHookState hooks) {
        return hooks.isOpen(LifecycleTransition.TERMINATING)
                && hooks.state().filter(LifecycleState::replacesRootVolume).isPresent();
    }

    public static boolean wouldCostQuorum(Member rebooting, ClusterView view) {
        return view.marginWhileAway(rebooting.id(), view::healthy) < 0;
    }

    private Optional<Decision> waitForQuorum() {
        if (wouldCostQuorum(own, view)) {
            String fix =
                    "repair the other members, or grow the group to three instances. If etcd's data is on another volume and it"
                            + " may be unavailable for a while, complete the terminate hook yourself";
            return Optional.of(hold("a quorum of healthy voters without this one", Fix.of(fix)));
        }
        return view.whyAllAreNeeded(observation.group().desiredInstances())
                .map(needed -> hold("the other members: " + needed, TO_FIND_THE_CAUSE));
    }

    /** Waits while the instance of a voter is leaving. Without that voter, the others may no longer be a quorum. */
    private Optional<Decision> waitForLeavingMembers() {
        return view.voters().stream()
                .filter(voter -> observation
                        .instanceOf(voter)
                        .filter(Instance::isLeaving)
                        .isPresent())
                .findFirst()
                .map(voter -> hold(voter + " to leave the cluster", TO_FIND_THE_CAUSE));
    }

    /** Returns another instance that may reboot with a new root volume at any moment. No member leaves meanwhile if it can wait. */
    public static Optional<Instance> rebooting(Observation observation) {
        return observation
                .otherInstances()
                .filter(other -> other.lifecycle()
                        .filter(LifecycleState::rebootsWithNewRootVolume)
                        .isPresent())
                .findFirst();
    }

    /**
     * Waits for this instance's turn: of the waiting instances, the lowest id goes first. It always waits a while, until the group's answer shows an
     * instance that has gone just before.
     */
    private Optional<Decision> waitForTurn() {
        Fix fix = Fix.of("wait; the instances go one at a time");
        if (observation.lifecycleSeenFor().compareTo(policy.membership().confirmAfter()) < 0) {
            return Optional.of(hold("the group to show whether another instance goes first", fix));
        }
        return observation
                .otherInstances()
                .filter(this::goesFirst)
                .findFirst()
                .map(other -> hold("the root volume of " + other.id() + " to be replaced", fix));
    }

    private boolean goesFirst(Instance other) {
        return other.lifecycle()
                .filter(LifecycleState::replacesRootVolume)
                .filter(state -> !state.waitsAt(LifecycleTransition.TERMINATING)
                        || other.id().compareTo(observation.self().id()) < 0)
                .isPresent();
    }

    private Decision hold(String waitingFor, Fix fix) {
        return new HoldLifecycle(
                LifecycleTransition.TERMINATING, waitingFor, fix, RULE.because(WHY, ObservationText.members(view)));
    }
}
