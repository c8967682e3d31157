package io.etcdaws.membership.round;

import static io.etcdaws.Samples.address;
import static io.etcdaws.Samples.endpoint;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

/** Tests what comes before and after a change of the members. */
class MemberDecisionExecutorTest extends ActorFixture {
    private final Scene scene = Scene.running("a", "a leader", "b voter", "c voter", "d learner");
    private final ClusterView view = scene.view();
    private final Map<HostAddress, EtcdEndpoint> probed = Map.of(address(1), endpoint(address(1)));

    private ActorRef<MemberDecisionExecutor.Command> executor() {
        return spawn(MemberDecisionExecutor.create(ports(Mode.ONCE), actuators(), writer.ref()));
    }

    private void change(MembershipChange change, Rule rule) {
        var decision = new Decision.ChangeMembership(change, view, rule.because("a reason"));
        executor().tell(new MemberDecisionExecutor.Change(decision, scene.observation(), probed, outcome.ref()));
    }

    private Member member(int index) {
        return view.members().get(index);
    }

    @Test
    void recordsARebuildBeforeTheRemovalAndAuditsIt() {
        change(new MembershipChange.Remove(member(0)), Rule.REBUILD_MEMBER);
        assertEquals(List.of(), files.done);
        var apply = expectCheckAndChange();
        assertEquals(List.of("rebuild of " + member(0).id() + " recorded"), files.done);
        apply.replyTo().tell(new ChangeOutcome.Changed(List.of(), "removed"));
        expectOutcome(Ending.PROGRESS);
        assertEquals(1, audits.size());
    }

    @Test
    void aNodeThatLeavesNeedsNoFileAndAChangeThatWasNotTriedNoAudit() {
        change(new MembershipChange.Remove(member(0)), Rule.LEAVE_CLUSTER);
        expectChange().replyTo().tell(new ChangeOutcome.Locked("another node"));
        expectOutcome(Ending.CONFLICT);
        writer.expectNoMessage(Duration.ZERO);
        assertEquals(List.of(), audits);
    }

    @Test
    void aTransferOfTheLeadershipIsProgress() {
        var move = new Decision.TransferLeadership(member(1), view, Rule.LEAVE_CLUSTER.because("a reason"));
        executor().tell(new MemberDecisionExecutor.Transfer(move, scene.observation(), probed, outcome.ref()));
        var transfer = changer.expectMessageClass(MembershipChanger.TransferLeadership.class);
        outcome.expectNoMessage(Duration.ZERO);
        transfer.replyTo().tell(new ChangeOutcome.Changed(view.members(), "transferred"));
        expectOutcome(Ending.PROGRESS);
    }
}
