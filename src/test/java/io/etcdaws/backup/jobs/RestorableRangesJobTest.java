package io.etcdaws.backup.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.RecorderState;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.store.MemoryStore;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.startup.wiring.JobBench;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Revision N is made at second N. */
class RestorableRangesJobTest {
    private final MemoryStore store = new MemoryStore();

    private final Observation seen = Scene.running("a").nodes("a leader").observation();
    private final ClusterId cluster = ((PeerState.Serving) seen.ownEtcd()).cluster();
    private final HandClock clock = new HandClock();
    private final JobBench jobs = new JobBench(clock);

    private void snapshot(long revision) {
        store.snapshot(cluster, Samples.T0.plusSeconds(revision), Samples.T0.plusSeconds(revision), revision);
    }

    private ChangeFileName write(long first, long last, boolean gap) {
        return store.changes(cluster, new ChangeFileName(first, last, Samples.T0.plusSeconds(last), 0, gap));
    }

    private void after(long seconds, RecorderState report) {
        clock.forward(Duration.ofSeconds(seconds));
        jobs.facts.publish(new BackupFacts.Recording<>(clock.now(), Optional.of(report), Optional.empty(), false));
        jobs.settle();
    }

    private void reportAfter(long seconds, ChangeFileName newest) {
        after(
                seconds,
                new RecorderState(
                        cluster,
                        cluster,
                        true,
                        Optional.of(newest),
                        Duration.ZERO,
                        Duration.ZERO,
                        Optional.empty(),
                        Optional.empty()));
    }

    private RecordingHealth health() {
        return jobs.recording.orElseThrow();
    }

    private List<String> spans() {
        return health().restorable().orElseThrow().spans().stream()
                .map(it -> it.firstRevision() + "-" + it.lastRevision())
                .toList();
    }

    @BeforeEach
    void start() {
        snapshot(10);
        write(11, 20, false);
        jobs.store = store;
        jobs.start("restorable");
        jobs.round(seen);
    }

    @Test
    void passesPrunedFilesOnlyOnceButFindsANeededOneThatWasPutBack() throws IOException {
        Instant old = Samples.T0.minus(Duration.ofDays(2));
        store.snapshot(cluster, old, old, 5);
        store.delete("@changes/etcd/" + cluster + "/" + write(2, 5, false));
        ChangeFileName newest = write(21, 30, false);
        reportAfter(1800, newest);
        store.passedMarkers = 0;

        write(6, 10, false);
        reportAfter(1800, newest);

        assertEquals(0, store.passedMarkers);
        assertEquals(List.of("5-30"), spans());
    }

    @Test
    void followsTheRecorderWithoutListingForEachFile() {
        for (int revision = 21; revision <= 740; revision++) {
            reportAfter(5, write(revision, revision, false));
            assertEquals(List.of("10-" + revision), spans());
        }
        assertEquals(2 * 13, store.listings, "at the start, and every five minutes of the hour");
    }

    @Test
    void showsAGapAtOnceAndSoonFindsTheSnapshotThatEndsIt() {
        reportAfter(2, write(21, 30, true));
        reportAfter(2, write(31, 40, false));
        assertEquals(
                Optional.of(Finding.Kind.RECORDING_GAP), health().condition().map(Finding::kind));

        snapshot(35);
        reportAfter(15, write(41, 50, false));

        assertEquals(List.of("10-20", "35-50"), spans());
        assertEquals(Optional.empty(), health().condition());
    }

    @Test
    void findsAGapThatWasNotReportedAndAFileThatWasDeleted() {
        write(21, 30, true);
        snapshot(30);
        ChangeFileName newest = write(31, 40, false);
        reportAfter(300, newest);
        assertEquals(List.of("10-20", "30-40"), spans());

        store.files.keySet().removeIf(name -> name.contains("_11_"));
        reportAfter(1800, newest);
        assertEquals(List.of("30-40"), spans());
    }

    @Test
    void showsAtOnceThatFilesHaveVanishedUntilASnapshotEndsTheGap() {
        ChangeFileName newest = write(21, 30, false);
        reportAfter(300, newest);
        store.files.keySet().removeIf(name -> name.contains("_21_"));
        Optional<ChangeFileName> lost = Optional.of(new ChangeFileName(21, 30, clock.instant(), 0, true));
        RecorderState report = new RecorderState(
                cluster, cluster, true, Optional.of(newest), Duration.ZERO, Duration.ZERO, Optional.empty(), lost);

        after(2, report);
        assertEquals(List.of("10-20"), spans());
        assertEquals(
                Optional.of(Finding.Kind.RECORDING_GAP), health().condition().map(Finding::kind));

        snapshot(30);
        after(15, report);
        assertEquals(List.of("10-20", "30-30"), spans());
        assertEquals(Optional.empty(), health().condition());
    }

    @Test
    void ignoresAReportAboutTheClusterBeforeARestore() {
        ChangeFileName gap = new ChangeFileName(21, 30, clock.instant(), 0, true);
        after(
                2,
                new RecorderState(
                        new ClusterId(7),
                        new ClusterId(7),
                        true,
                        Optional.of(gap),
                        Duration.ZERO,
                        Duration.ZERO,
                        Optional.empty(),
                        Optional.empty()));

        assertEquals(Optional.empty(), health().behind());
        assertEquals(Optional.empty(), health().condition());
    }

    @Test
    void reportsARecorderThatNeverAnswers() {
        clock.forward(Duration.ofSeconds(70));
        jobs.round(seen);

        assertEquals(
                Optional.of(Finding.Kind.RECORDING_BEHIND), health().condition().map(Finding::kind));
    }
}
