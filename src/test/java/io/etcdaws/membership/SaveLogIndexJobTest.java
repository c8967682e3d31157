package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.membership.local.StoppedEtcdExaminer;
import io.etcdaws.membership.peersfile.HighestLogIndexFile;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.MemberStatus;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.startup.wiring.JobBench;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The note that the job writes, and what an examination of the data makes of it. The log on the disk has no entry. */
class SaveLogIndexJobTest {
    private final Path directory;
    private final EtcdData data;
    private final JobBench jobs = new JobBench(new HandClock());
    private final DataDirectory.Identity own;

    SaveLogIndexJobTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        Files.write(
                Files.createDirectories(directory.resolve("member/wal"))
                        .resolve("0000000000000000-0000000000000000.wal"),
                Samples.writeAheadLog(1));
        data = new EtcdData(directory, EtcdData.Origin.SETTING, Optional.empty());
        own = data.inspect().directory().identity().orElseThrow();
        MemberStatus status = new MemberStatus(
                own.cluster(), own.member(), Optional.empty(), false, 2, 42, 7, DatabaseStatus.UNKNOWN, "3.5.16");
        Object answer = CompletableFuture.completedFuture(status);
        jobs.client = JobBench.answering(MaintenanceClient.class, Map.of("status", () -> answer));
        jobs.entries = new HighestLogIndexFile(directory.resolve("etcd-peers"), data.files());
        jobs.start("note-entry");
    }

    @Test
    void aLogThatEndsBeforeTheAppliedEntryIsFoundToBeShort() {
        assertFalse(examine().shortLog());

        jobs.round(Scene.running("a", "a leader").observation());

        assertTrue(examine().shortLog());
        assertEquals(Optional.of(42L), examine().rolledBackFrom().map(StoppedMemberData.Noted::entry));
    }

    @Test
    void aMemberThatHasStartedSinceTheLastRoundIsRememberedWithoutItsData() throws IOException {
        jobs.round(Scene.running("a", "a not-serving").data("empty").observation());
        ScratchDirectory.deleteTree(directory.resolve("member"));

        assertEquals(Optional.of(own), examine().notes().lastMember());
    }

    private StoppedEtcdExamination examine() {
        return new StoppedEtcdExaminer(data, directory.resolve("etcd-peers"), Optional.empty()).examine();
    }
}
