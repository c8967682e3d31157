package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.restore.Boot;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.rules.restore.RestoreCall;
import io.etcdaws.model.RevisionLimit;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.datadir.EtcdData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the notes of restores that 75dae59c had begun, so that this version can finish or cancel them. */
class ReleasedRestoreTest {
    private static final Path STORED = Path.of("src/test/resources/released/75dae59c/stored");

    @Test
    void recognizesTheSameRequest() throws IOException {
        Moment until = Moment.at(Instant.parse("2026-12-31T10:07:29Z"));
        Restore.Request request =
                Restore.Request.unattended(RestoreCall.of("latest").at(until).acceptingLoss(true), Duration.ZERO);
        RestoredData data = in(STORED.resolve("going-back"));

        assertEquals(Optional.of(request.call().data()), data.begun());
        assertTrue(data.wasTypedAs(request.typed()));
        assertTrue(data.wentBack(request.call().data()));
    }

    @Test
    void readsTheLimitOfALostClusterAndAnEmptyOne() throws IOException {
        assertEquals(
                Optional.of(new RevisionLimit(ClusterId.parseHex("3f946c3d53ba7e99"), 1798711874939004L)),
                in(STORED.resolve("going-back")).ownLimit());
        assertEquals(Optional.empty(), in(STORED.resolve("replacing")).ownLimit());
    }

    @Test
    void readsTheBoot() throws IOException {
        assertEquals(
                Optional.of(new Boot("87d18f72-8c9b-4ec6-be75-16a958ea4e57", Instant.ofEpochMilli(1798711100202L))),
                Boot.parse(Files.readString(STORED.resolve("going-back/restoring/boot"))));
    }

    @Test
    void putsBackTheDataThatWasSetAsideAndLeavesItsNote(@TempDir Path directory) throws IOException {
        Path notes = Files.createDirectory(directory.resolve("restoring"));
        Files.copy(STORED.resolve("going-back/restoring/kept"), notes.resolve("kept"));
        Files.createDirectories(directory.resolve("member.old-20261231T101243Z/snap"));
        Path origin = Files.writeString(directory.resolve("etcd-aws-instance"), "i-00000002\n");

        in(directory).putBack();

        assertTrue(Files.exists(directory.resolve("member/snap")));
        assertEquals("i-00000002\n", Files.readString(origin));
    }

    private static RestoredData in(Path directory) {
        return new RestoredData(directory, new EtcdData(directory, EtcdData.Origin.SETTING, Optional.empty()));
    }
}
