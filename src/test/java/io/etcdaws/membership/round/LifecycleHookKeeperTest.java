package io.etcdaws.membership.round;

import static io.etcdaws.Samples.SELF;

import io.etcdaws.OneThread;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

/** Tests what the hook keeper does without any round. */
class LifecycleHookKeeperTest extends ActorFixture {
    private static final Optional<TerminationNotice> TERMINATING =
            Optional.of(new TerminationNotice(TerminationNotice.Kind.TERMINATING, "a notice"));

    private final TestProbe<LifecycleHookKeeper.TerminateHookMissing> missing = OneThread.KIT.createTestProbe();
    private final ActorRef<LifecycleHookKeeper.Command> keeper = spawn(LifecycleHookKeeper.create(
            ports(Mode.PERIODIC),
            groupActions,
            OwnLifecycleTracker.atStart(false).forRules(),
            missing.ref()));

    private void noticed(Optional<TerminationNotice> notice) {
        keeper.tell(new LifecycleHookKeeper.NoticeChanged(SELF, notice));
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
}
