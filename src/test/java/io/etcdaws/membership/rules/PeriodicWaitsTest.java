package io.etcdaws.membership.rules;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.M0;
import static io.etcdaws.Samples.group;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.membership.rules.change.ChangeTurnRules.after;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.lifecycle.VanishedInstancesRules;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.PeriodicWaits;
import io.etcdaws.model.PeriodicWaits.Overdue;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeriodicWaitsTest {
    private static final DecisionPolicy POLICY = Samples.policy(Role.MEMBER, true);
    private static final ScalingGroup ONE = group(instance(1));
    private static final ScalingGroup TWO = group(instance(1), instance(2));
    private static final ScalingGroup THREE = group(instance(1), instance(2), instance(3));
    private static final InstanceId SECOND = instance(2).id();
    private static final InstanceId THIRD = instance(3).id();

    private static PeriodicWaits confirming(ScalingGroup group) {
        return VanishedInstancesRules.after(PeriodicWaits.NONE, group, Map.of(), POLICY);
    }

    private static Map<InstanceId, InstanceSighting> reads(InstanceState state, int second) {
        return Map.of(
                SECOND, InstanceSighting.once(Optional.of(SECOND), state, false, M0.plus(Duration.ofSeconds(second))),
                THIRD, InstanceSighting.once(Optional.of(THIRD), state, false, M0.plus(Duration.ofSeconds(second))));
    }

    @Test
    void believesWhatItSeesFirst() {
        assertEquals(Set.of(instance(1).id()), confirming(ONE).confirmed());
        assertEquals(Map.of(), confirming(ONE).lost());
    }

    @Test
    void believesThatOneIsLost() {
        PeriodicWaits waits = VanishedInstancesRules.after(confirming(THREE), TWO, Map.of(), POLICY);
        assertEquals(2, waits.confirmed().size());
        assertEquals(Set.of(), VanishedInstancesRules.lostBy(TWO, waits));
    }

    @Test
    void believesThatTwoAreLostAtOnceOnlyIfTheyStayLostForLongEnough() {
        PeriodicWaits waits =
                VanishedInstancesRules.after(confirming(THREE), ONE, reads(InstanceState.RUNNING, 0), POLICY);
        assertEquals(3, waits.confirmed().size());
        assertEquals(Set.of(SECOND, THIRD), waits.lost().keySet());
        assertEquals(Set.of(SECOND, THIRD), VanishedInstancesRules.lostBy(ONE, waits));
        assertEquals(
                Map.of(),
                VanishedInstancesRules.after(waits, THREE, Map.of(), POLICY).lost(),
                "the group is whole again");

        waits = VanishedInstancesRules.after(waits, ONE, reads(InstanceState.RUNNING, 5), POLICY);
        assertEquals(3, waits.confirmed().size());
        waits = VanishedInstancesRules.after(waits, ONE, reads(InstanceState.RUNNING, 10), POLICY);
        assertEquals(1, waits.confirmed().size());
    }

    @Test
    void believesThatTwoAreLostAtOnceIfTheyAreTerminated() {
        PeriodicWaits waits =
                VanishedInstancesRules.after(confirming(THREE), ONE, reads(InstanceState.TERMINATED, 0), POLICY);
        assertEquals(1, waits.confirmed().size());
        assertEquals(Map.of(), waits.lost());
    }

    @Test
    void doesNotTakeAnInstanceThatNobodyLookedUpForGone() {
        PeriodicWaits waits = VanishedInstancesRules.after(confirming(THREE), ONE, Map.of(), POLICY);
        assertEquals(3, waits.confirmed().size());
        assertEquals(Set.of(SECOND, THIRD), waits.lost().keySet());
    }

    @Test
    void knowsSinceWhenAChangeOfAnotherNodeIsDue() {
        DecisionReason reason = new DecisionReason(Rule.REMOVE_DEAD_MEMBER, "dead", List.of());
        Decision remove = new WaitForOtherNode(new Remove(B), A, reason);
        PeriodicWaits waits = after(after(PeriodicWaits.NONE, remove, M0), remove, M0.plus(Duration.ofSeconds(30)));
        assertEquals(Optional.of(new Overdue(new Remove(B), M0)), waits.overdue());
        waits = after(waits, new WaitForOtherNode(new Promote(B), A, reason), M0.plus(Duration.ofSeconds(60)));
        assertEquals(Optional.of(new Overdue(new Promote(B), M0.plus(Duration.ofSeconds(60)))), waits.overdue());
        assertEquals(
                Optional.empty(),
                after(waits, new Decision.KeepPeersFile(reason), M0).overdue());
    }

    @Test
    void knowsSinceWhenNothingIsLeftToDoButToRecordTheTag() {
        PeriodicWaits waits = PeriodicWaits.NONE.withTag(false);
        assertEquals(Optional.empty(), waits.untaggedSince());
        waits = after(waits, waiting(Rule.NO_CHANGE_NEEDED), M0).withTag(false);
        waits = after(waits, waiting(Rule.NO_CHANGE_NEEDED), M0.plus(Duration.ofSeconds(9)));
        waits = after(waits, waiting(Rule.TAG_GROUP), M0.plus(Duration.ofSeconds(10)));
        assertEquals(Optional.of(M0), waits.untaggedSince());
        assertEquals(Optional.empty(), waits.withTag(true).untaggedSince());
        waits = after(waits, waiting(Rule.REMOVE_DEAD_MEMBER), M0.plus(Duration.ofSeconds(20)));
        assertEquals(Optional.empty(), waits.untaggedSince());
    }

    private static Decision waiting(Rule rule) {
        return new Decision.Wait(
                "something", Decision.Until.OTHERS_ACT, Fix.NONE, new DecisionReason(rule, "so it is", List.of()));
    }
}
