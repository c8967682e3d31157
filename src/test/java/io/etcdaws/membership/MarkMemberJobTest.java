package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.HandClock;
import io.etcdaws.membership.peersfile.HighestLogIndexStore;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.check.Finding;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.jobs.JobRunner;
import io.etcdaws.startup.wiring.JobBench;
import io.etcdaws.startup.wiring.JobEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MarkMemberJobTest {
    private final HandClock clock = new HandClock();
    private final JobBench jobs = new JobBench(clock);
    private final List<String> written = new ArrayList<>();
    private String mark = "";
    private long onDisk;

    @BeforeEach
    void start() {
        Object refused = CompletableFuture.failedFuture(new IOException("refused"));
        jobs.client = JobBench.answering(MaintenanceClient.class, Map.of("status", () -> refused));
        HighestLogIndexStore entries =
                JobBench.answering(HighestLogIndexStore.class, Map.of("lastApplied", () -> onDisk));
        jobs.start(JobEntry.of(
                "mark-member",
                it -> new MarkMemberJob(it, entries, (change, _) -> {
                    mark = change.value().replace("i-0000000a ", "");
                    written.add(mark.replaceFirst(" set=.*", ""));
                    return "tagged";
                })));
    }

    private Scene scene(String etcd) {
        Scene scene = Scene.running("a", "a " + etcd).data("member 1 of c1");
        return mark.isEmpty() ? scene : scene.mark("a", mark);
    }

    private void round(String etcd) {
        clock.forward(Duration.ofMinutes(1));
        jobs.round(scene(etcd).observation());
    }

    @Test
    void aBusyMemberIsMarkedOnceAnHour() {
        for (int minute = 1; minute <= 125; minute++) {
            round("leader index " + minute);
        }

        assertEquals(List.of("c1 1 1 periodic", "c1 1 61 periodic", "c1 1 121 periodic"), written);
    }

    @Test
    void anIdleMemberIsOnlyMarkedAgainIfItsTagIsGone() {
        for (int minute = 1; minute <= 125; minute++) {
            round("leader index 7");
        }
        mark = "";
        round("leader index 7");

        assertEquals(List.of("c1 1 7 periodic", "c1 1 7 periodic"), written);
    }

    @Test
    void aMarkWithoutThisNodesSettingsIsRewrittenOnce() {
        round("leader index 7");
        String withSettings = mark;
        mark = "c1 1 7 periodic";
        for (int minute = 1; minute <= 5; minute++) {
            round("leader index 7");
        }

        assertEquals(2, written.size());
        assertEquals(withSettings, mark);
    }

    @Test
    void aStoppedEtcdAdvancesItsMarkOnceAndNeverLowersIt() {
        round("leader index 7");
        onDisk = 9;
        round("voter not-serving");
        round("voter not-serving");
        round("leader index 9");
        onDisk = 3;
        round("voter not-serving");

        assertEquals(List.of("c1 1 7 periodic", "c1 1 9 periodic"), written);
    }

    @Test
    void theEndOfPeriodicModeIsMarkedWithTheLastEntry() {
        round("leader index 7");
        onDisk = 9;

        jobs.tell(new JobRunner.Stop(new CompletableFuture<>()));

        assertEquals(List.of("c1 1 7 periodic", "c1 1 9"), written);
    }

    @Test
    void aFoundersMarkStaysWhileTheTagOnlyAnnouncesTheCluster() {
        jobs.round(scene("leader").tag("forming f0").observation());

        assertEquals(List.of(), written);
    }

    @Test
    void aGroupWithoutRoomForTheMarkIsReported() {
        jobs.round(Defaults.of(scene("leader").observation())
                .with("group.record.room", 0)
                .build());

        assertEquals(List.of(Finding.Kind.JOB_FAILED), jobs.kinds());
    }
}
