package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore of the past was interrupted. Its cluster has served, and has lost its quorum. */
@Tag("thorough")
class LostRestoredClusterTest extends RestoreFixture {
    private static final String PAST = "c1/2026-01-01T000000Z";

    @BeforeEach
    void interruptARestoreAfterItsDataIsInPlace() throws IOException {
        store("etcd", PAST, 8);
        store("etcd", FakePorts.RESTORED + "/2026-01-01T000200Z", 20);
        replace = true;
        fake.unitRuns = false;
        assertThrows(CommandFailedException.class, () -> restore(PAST, false));
        fake.unitRuns = true;
        fake.restoredHasLostQuorum = true;
        fake.said = "";
    }

    private void assertAdvisesLatest(ExitCode expected, String source) {
        CommandFailedException failure = assertThrows(CommandFailedException.class, () -> restore(source, false));

        assertEquals(expected, failure.exitCode(), failure::toString);
        assertTrue(String.valueOf(failure.getMessage()).contains("has lost its quorum"), failure::toString);
        assertEquals(RestoreRequest.LATEST, Advised.by(failure));
    }

    @Test
    void latestPlansARestoreOfThatClustersData() throws Exception {
        replace = false;

        restore("latest", true);

        assertTrue(fake.said.contains("Data to restore: " + FakePorts.RESTORED), fake.said);
    }

    @Test
    void aNodeThatHasConfirmedTheRestoreMayHaveLaterWrites() {
        replace = false;
        acceptsLoss = false;

        CommandFailedException refused = assertThrows(CommandFailedException.class, () -> restore("latest", true));

        assertTrue(
                String.valueOf(refused.getMessage()).contains("cannot read the revision of the data on i-0000000b"),
                refused::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSameCommandIsRefusedAlsoIfANodeHasCompletedTheTag(boolean isCompleted) {
        if (isCompleted) {
            fake.tag = FakePorts.RESTORED + " replaces c1";
        }

        assertAdvisesLatest(ExitCode.REFUSED, PAST);
    }

    @Test
    void theCommandThatStatusHasAdvisedEarlierIsRefusedHoweverLate() {
        fake.sleep(Duration.ofHours(1));
        until = PointInTime.atRevision(8, ClusterId.parseHex("c1"));

        assertAdvisesLatest(ExitCode.REFUSED, "latest");
    }

    @Test
    void otherDataCanStillBeRestored() throws Exception {
        restore(snapshot.toString(), true);

        assertFalse(fake.said.contains("Finishing"), fake.said);
        assertTrue(fake.said.contains("Data to restore: " + snapshot), fake.said);
    }

    @Test
    void aRunThatWaitsForEtcdEndsWhenItSeesTheLoss() {
        fake.unitRuns = false;
        fake.beforeFinishing = () -> fake.unitRuns = true;

        assertAdvisesLatest(ExitCode.TIMED_OUT, PAST);
    }
}
