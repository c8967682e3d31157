package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.changes.FetchedChangesTest;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a restore does with the changes 388 to 390, which follow the data of each stored snapshot. */
class ReplayedRestoreTest extends RestoreFixture {
    private static final long RECORDED_HASH = 99;

    @BeforeEach
    void aSnapshotWithChanges() throws IOException {
        storeReleased("etcd", "c1/2026-01-01T000000Z", 387);
        byte[] content = FetchedChangesTest.content(388, 390);
        changes()
                .write(
                        new ChangeFileName(388, 390, Samples.T0.plusSeconds(390), 0, false),
                        file -> file.write(content));
        fake.hashAfterReplay = OptionalLong.of(RECORDED_HASH);
    }

    @Test
    void aDamagedSnapshotCostsNothingIfAnEarlierOneHasTheSameRevision() throws Exception {
        SnapshotId damaged = storeReleased("etcd", "c1/2026-01-01T010000Z", 387);
        Files.writeString(directory.resolve("store/etcd/" + damaged + ".db.gz"), "");

        restore("latest", true);

        assertTrue(fake.said.contains("c1/2026-01-01T000000Z and the changes after it (revision 390"), fake.said);
    }

    @Test
    void theWholeReplayIsAdvisedIfItContradictsItsRecordedHash() {
        fake.hashAfterReplay = OptionalLong.of(RECORDED_HASH + 1);
        acceptsLoss = false;
        until = PointInTime.atRevision(390);

        assertEquals(
                "etcd-aws snapshot restore latest --revision 390@c1 --accept-data-loss",
                Advised.by(refusal()).commandLine().line());
    }

    @Test
    void theLastRevisionBeforeAnUnrecordedOneIsAdvisedWithItsCluster() {
        until = PointInTime.atRevision(400);

        assertEquals(
                PointInTime.atRevision(390, Samples.CLUSTER),
                Advised.by(refusal()).until());
    }

    @Test
    void theLastRevisionBeforeSuspectOnesIsAdvisedWithItsCluster() throws IOException {
        changes().markSuspect(new ChangeFileName(390, 390, Samples.T0.plusSeconds(390), 0, false));
        acceptsLoss = false;
        until = PointInTime.atRevision(390);

        assertEquals(
                PointInTime.atRevision(389, Samples.CLUSTER),
                Advised.by(refusal()).until());
    }

    private ChangeFileDirectory changes() {
        return fake.snapshots.orElseThrow().changesOf(Samples.CLUSTER);
    }

    private CommandFailedException refusal() {
        return assertThrows(CommandFailedException.class, () -> restore("latest", true));
    }
}
