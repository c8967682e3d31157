package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.platform.CommandFailedException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An operator's restore meets another restore, such as an automatic one. */
class ConcurrentRestoresTest extends RestoreFixture {
    @Test
    void goesFirstIfAnAutomaticRestoreTagsTheGroupAtTheSameMoment() throws Exception {
        AutomaticRecoveryRecord automatic = new AutomaticRecoveryRecord(
                Samples.T0, AutomaticRecoveryRecord.Source.BACKUP, 5, Samples.T0, Samples.T0);
        fake.overtakenBy = Optional.of(ClusterTag.parse("restoring c3 on i-0000000b replaces c1")
                .withRecovery(Optional.of(automatic))
                .toString());

        restore("latest", false);

        assertEquals("restored", inPlace());
        assertTrue(fake.said.contains("the automatic recovery on i-0000000b to give way"), fake.said);
        assertFalse(fake.tag.contains("auto"), fake.tag);
    }

    @Test
    void doesNotWriteTheTagOfALostClusterBackOverThatOfAnotherRestore() throws Exception {
        restore("latest", false);

        assertTrue(fake.written.getFirst().startsWith("restoring "), fake.written.toString());
    }

    @Test
    void leavesTheRestoredDataInPlaceIfAnotherRunFinishesWhileThisOneWaitsForTheLock() throws Exception {
        fake.killedAfterSettingAside = true;
        assertThrows(FakePorts.Killed.class, () -> restore("latest", false));
        fake.killedAfterSettingAside = false;
        fake.beforeLock = () -> {
            fake.beforeLock = () -> {};
            assertDoesNotThrow(() -> restore("latest", false));
        };

        CommandFailedException refusal = assertThrows(CommandFailedException.class, () -> restore("latest", false));

        assertTrue(
                String.valueOf(refusal.getMessage()).contains("another run on this node has ended that restore"),
                refusal.getMessage());
        assertEquals("restored", inPlace());
    }
}
