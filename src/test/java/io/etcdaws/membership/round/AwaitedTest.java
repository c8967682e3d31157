package io.etcdaws.membership.round;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/** A timeout before the first decision names what the run was waiting for. */
final class AwaitedTest extends ReconcilerFixture {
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
