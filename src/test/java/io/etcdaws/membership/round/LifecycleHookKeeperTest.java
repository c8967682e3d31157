package io.etcdaws.membership.round;

import static io.etcdaws.Samples.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.ReconcilerProcessFacts;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

/** Tests what the hook keeper does without any round, and what it adds to an observation. */
class LifecycleHookKeeperTest extends ActorFixture {
    private static final Optional<TerminationNotice> TERMINATING =
            Optional.of(new TerminationNotice(TerminationNotice.Kind.TERMINATING, "a notice"));

    private final ActorRef<LifecycleHookKeeper.Command> keeper =
            spawn(LifecycleHookKeeper.create(ports(Mode.PERIODIC), actuators(), reconciler.ref(), progress.ref()));

    private void noticed(Optional<TerminationNotice> notice) {
        keeper.tell(new LifecycleHookKeeper.NoticesRead(SELF, new TerminationNoticeWatcher.Noticed(notice)));
        reconciler.expectMessage(new Reconciler.NoticeChanged(notice));
    }

    private ReconcilerProcessFacts reviewed() {
        keeper.tell(new LifecycleHookKeeper.Review(
                Findings.in(Scene.running("a", "a leader, Terminating:Wait").observation()), ActionResults.NONE));
        return reconciler.expectMessageClass(Reconciler.Reviewed.class).seen().process();
    }

    @Test
    void extendsTheTerminateHookAlthoughNoRoundHasEverEnded() {
        keeper.tell(new LifecycleHookKeeper.GroupSeen(THREE));
        noticed(TERMINATING);
        for (int beat = 0; beat < 2; beat++) {
            groupActions.expectNone();
            pass(LifecycleHookKeeper.BETWEEN_HEARTBEATS);
            groupActions.asked("hold TERMINATING").complete("held");
        }
    }

    @Test
    void stopsExtendingOnceARoundHasReleasedTheInstance() {
        noticed(TERMINATING);
        var release = new Decision.CompleteLifecycle(
                LifecycleTransition.TERMINATING, Rule.LEAVE_CLUSTER.because("it has left"));
        keeper.tell(new LifecycleHookKeeper.Decided(THREE, release));
        pass(LifecycleHookKeeper.BETWEEN_HEARTBEATS);
        groupActions.expectNone();
    }

    @Test
    void keepsTheLastNoticeWhileTheMetadataCannotBeRead() {
        noticed(TERMINATING);
        keeper.tell(new LifecycleHookKeeper.NoticesRead(SELF, new TerminationNoticeWatcher.NoticesUnknown("no token")));
        assertEquals(TERMINATING, reviewed().lifecycle().notice());
    }

    @Test
    void aTransferCountsOnlyForItsOwnNotice() {
        noticed(Optional.of(new TerminationNotice(TerminationNotice.Kind.AT_RISK, "a recommendation")));
        keeper.tell(new LifecycleHookKeeper.LeadershipTransferred());
        assertTrue(reviewed().lifecycle().transferred());
        noticed(TERMINATING);
        assertFalse(reviewed().lifecycle().transferred());
    }
}
