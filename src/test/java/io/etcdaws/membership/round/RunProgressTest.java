package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/** A timeout names what the run was waiting for. */
final class RunProgressTest extends ActorFixture {
    @Test
    void afterADecisionItNamesTheLastActivity() {
        progress.decided(new Decision.KeepPeersFile(Rule.START_WITH_OWN_DATA.because("it has data")));
        progress.doing("writing");
        progress.waitingFor(FirstDecisionBlocker.AWS);
        String message = progress.timedOutAfter(TIMEOUT).message();
        assertTrue(message.contains("still writing. Last decision: it has data"), message);
    }

    @Test
    void tryingTheLockAgainStillBlamesTheLock() {
        progress.waitingFor(FirstDecisionBlocker.LOCK);
        progress.waitingFor(FirstDecisionBlocker.DISK);
        assertEquals(RunResult.timedOutUndecided(TIMEOUT, FirstDecisionBlocker.LOCK), progress.timedOutAfter(TIMEOUT));
    }

    // The following tests use a whole run.

    @Test
    void periodicModeHasNoTimeLimit() {
        spawn(Mode.PERIODIC);
        pass(TIMEOUT.multipliedBy(2));
        assertEquals(List.of(), outcomes);
    }

    @Test
    void theDisk() {
        disk = _ -> {};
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
        disk = _ -> {};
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
        probers = _ -> Behaviors.ignore();
        start(PAIR);
        assertTimesOut(ExitCode.TIMED_OUT, "still asking etcd");
    }

    private void assertTimesOut(ExitCode exitCode, String message) {
        pass(TIMEOUT.minusMillis(1));
        assertEquals(List.of(), outcomes);
        pass(Duration.ofMillis(1));
        assertEnded(exitCode, message);
    }
}
