package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.OneThread;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/** A timeout names what the run was waiting for. */
final class OneShotTimeLimitTest extends ActorFixture {
    private final TestProbe<RunResult> timeouts = OneThread.KIT.createTestProbe();

    @Test
    void afterADecisionItNamesTheLastActivity() {
        ActorRef<OneShotTimeLimit.Command> limit = spawn(OneShotTimeLimit.create(ports(Mode.ONCE), timeouts.ref()));
        limit.tell(new OneShotTimeLimit.Decided(
                new Decision.KeepPeersFile(Rule.START_WITH_OWN_DATA.because("it has data"))));
        limit.tell(new OneShotTimeLimit.Doing("writing"));
        limit.tell(FirstDecisionBlocker.AWS);
        pass(TIMEOUT.minusMillis(1));
        timeouts.expectNoMessage(Duration.ZERO);
        pass(Duration.ofMillis(1));
        String message = timeouts.receiveMessage().message();
        assertTrue(message.contains("still writing. Last decision: it has data"), message);
    }

    @Test
    void tryingTheLockAgainStillBlamesTheLock() {
        ActorRef<OneShotTimeLimit.Command> limit = spawn(OneShotTimeLimit.create(ports(Mode.ONCE), timeouts.ref()));
        limit.tell(FirstDecisionBlocker.LOCK);
        limit.tell(FirstDecisionBlocker.DISK);
        pass(TIMEOUT);
        timeouts.expectMessage(RunResult.timedOutUndecided(TIMEOUT, FirstDecisionBlocker.LOCK));
    }

    @Test
    void periodicModeHasNone() {
        spawn(OneShotTimeLimit.create(ports(Mode.PERIODIC), timeouts.ref()));
        pass(TIMEOUT.multipliedBy(2));
        timeouts.expectNoMessage(Duration.ZERO);
    }

    // In a whole run.

    @Test
    void theDisk() {
        disk = work -> {};
        spawn(Mode.ONCE);
        assertTimesOut(ExitCode.TIMED_OUT, "check the disk");
    }

    @Test
    void theMetadata() {
        spawn(Mode.ONCE);
        assertTimesOut(ExitCode.METADATA, "metadata cannot be read");
    }

    @Test
    void theNoticesInTheMetadata() {
        readsNotices = false;
        start();
        assertTimesOut(ExitCode.METADATA, "metadata cannot be read");
    }

    @Test
    void theDiskAtTheStartOfARound() {
        spawn(Mode.ONCE);
        disk = work -> {};
        identified();
        assertTimesOut(ExitCode.TIMED_OUT, "check the disk");
    }

    @Test
    void theLock() {
        files.lockedByAnother = true;
        start();
        assertTimesOut(ExitCode.TIMED_OUT, "another etcd-aws process on this node holds the lock");
    }

    @Test
    void aws() {
        start();
        assertTimesOut(ExitCode.AWS, "AWS did not answer");
    }

    @Test
    void thePeers() {
        probers = peer -> Behaviors.ignore();
        start(PAIR);
        assertTimesOut(ExitCode.TIMED_OUT, "still asking etcd");
    }

    private void assertTimesOut(ExitCode exitCode, String message) {
        pass(TIMEOUT);
        assertEnded(exitCode, message);
    }
}
