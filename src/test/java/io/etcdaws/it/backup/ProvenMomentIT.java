package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.changes.UploadSpillBuffer;
import io.etcdaws.backup.record.ChangeRecorder;
import io.etcdaws.backup.rules.RecorderElection;
import io.etcdaws.backup.snapshot.HistoryKeeper;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.datadir.RunningDatabase;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.os.CounterClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code --at} with real etcd after faults of the store and the clocks. The recorder runs in the test, which sets its clocks. */
@Tag("replay")
class ProvenMomentIT extends WholeProgramTest {
    private static final RecorderElection FIRST = new RecorderElection(0, true, false, Optional.empty());

    private volatile Duration recorderAhead = Duration.ZERO;
    private LabNode node;
    private ChangeSource member;
    private FaultyStore store;
    private SnapshotRepository snapshots;
    private ChangeRecorder recorder;

    @BeforeEach
    void startRecording() throws IOException {
        LabGroup group = groupOf(1);
        node = group.node(0)
                .knowingItsData()
                .with(
                        "ETCD_AWS_SNAPSHOT_LOCATION",
                        directory.resolve("store").toUri().toString());
        group.serving();
        EtcdSettings settings =
                Defaults.ETCD.with("timeouts.change", Duration.ofMinutes(1)).build();
        member = new HttpEtcdClient(LabGroup.SYSTEM, settings, Credentials.none())
                .changesOf(settings.endpoint(HostAddress.parse(node.address())));
        store = new FaultyStore(directory.resolve("store"));
        snapshots = SnapshotRepository.of(store, group.name());
        recorder = new ChangeRecorder(
                snapshots,
                saveSnapshot().id().cluster(),
                new ChangeRecorder.Parts(
                        Duration.ZERO,
                        new CounterClock(() -> Instant.now().plus(recorderAhead), System::nanoTime),
                        UploadSpillBuffer.Limits.USUAL,
                        RunningDatabase.HIDDEN));
        recorder.proceed(
                member,
                member.position().revision(),
                FIRST,
                new HistoryKeeper(snapshots, Scene.running("a", "a leader").observation(), _ -> member));
    }

    @AfterEach
    void stopRecording() throws IOException {
        recorder.close();
    }

    private Snapshot saveSnapshot() throws IOException {
        return snapshots
                .writer()
                .saveFrom(member::snapshot, snapshots.now(), snapshots.now())
                .orElseThrow();
    }

    /** Returns a time at which the key had this value, after the recorder has offered it to the store. */
    private Instant write(String value) {
        long revision = new KeyClient(node).write("key", value);
        Awaitility.await("revision " + revision)
                .ignoreException(IOException.class)
                .until(() -> {
                    if (!recorder.waitsForStore()) {
                        recorder.saveIfDue(member, FIRST);
                    }
                    return recorder.waitsForStore()
                            || snapshots
                                    .changesOf(recorder.cluster())
                                    .firstAfter(revision - 1)
                                    .isPresent();
                });
        Instant time = Instant.now();
        Awaitility.await("a quorum").until(() -> recorder.confirm(member).isPresent());
        return time;
    }

    private Result restore(Instant time, String option) {
        return node.run("snapshot", "restore", "latest", "--replace", option, "--at", time.toString());
    }

    private void assertRestores(long revision, Instant time) {
        String plan = restore(time, "--dry-run").succeeded();
        assertTrue(plan.contains("recorded revisions, up to revision " + revision + " "), plan);
    }

    @Test
    void refusesATimeWhoseChangesTheStoreHasRefused() throws IOException {
        write("saved");
        store.create = _ -> {
            throw new IOException("the bucket is down");
        };
        Instant time = write("refused");

        assertEnds(7, "--revision 2", restore(time, "--yes"));

        store.create = _ -> {};
        recorder.saveIfDue(member, FIRST);
        assertRestores(3, time);
    }

    @Test
    void takesNoSnapshotWithTheMistakeIfTheStoresClockIsBehind() throws IOException {
        store.clock = () -> Instant.now().minus(Duration.ofMinutes(2));
        Instant time = write("good");
        write("mistake");
        assertTrue(saveSnapshot().takenAt().isBefore(time));

        assertRestores(2, time);
    }

    @Test
    void undoesToTheRightValueAfterTheRecordersClockWasAhead() {
        write("old");
        recorderAhead = Duration.ofHours(1);
        write("ahead");
        recorderAhead = Duration.ZERO;
        Instant time = write("good");
        write("mistake");

        node.run("undo", "key", "--yes", "--at", time.toString()).succeeded();

        assertEquals("key\ngood\n", node.etcdctl("get", "key").succeeded());
    }
}
