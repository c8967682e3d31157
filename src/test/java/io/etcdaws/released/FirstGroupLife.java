package io.etcdaws.released;

import static io.etcdaws.it.RecordingTest.awaitSaved;
import static io.etcdaws.it.RecordingTest.etcdctl;
import static io.etcdaws.released.CapturedFiles.copy;
import static io.etcdaws.released.CapturedFiles.expect;
import static io.etcdaws.released.CapturedFiles.path;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.DataDifferenceMarkerFile;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.snapshot.SuspectSnapshotMarkers;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.membership.peersfile.LastEtcdStartFile;
import io.etcdaws.membership.peersfile.RebuildHistory;
import io.etcdaws.membership.peersfile.StartNoteFile;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.options.PeersFileFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** Plays the life of a group of two members, from its first peers file to two restores. {@link StoredFilesCapture} runs it. */
final class FirstGroupLife {
    private static final Instant SAMPLE_TIME = Instant.parse("2026-12-27T15:52:00Z");

    private final LiveGroup live;
    private final LabGroup group;
    private final LabNode first;
    private final LabNode second;
    private final Path store;
    private final SnapshotRepository snapshots;

    FirstGroupLife(LiveGroup live, Path store) {
        this.live = live;
        this.group = live.group();
        this.first = group.node(0);
        this.second = group.node(1);
        this.store = store;
        this.snapshots = SnapshotRepository.of(new DirectoryStore(store), group.name());
    }

    void run() throws IOException {
        capturePeersFiles();
        TagHistory tags = new TagHistory(group);
        group.nodes().forEach(live::switchOn);
        LabGroup.awaitMembers(group.nodes());
        RestoringTest.awaitTag(group);
        List<String> clusters = new ArrayList<>(List.of(LabGroup.clusterId(first)));

        awaitBackup();
        Instant atRevision4 = captureBackup();
        captureSign();
        capturePause();
        captureStoppedMember();
        captureSamples();
        captureReplacingRestore();
        clusters.add(0, LabGroup.clusterId(first));
        captureRestoreThatGoesBack(atRevision4);
        clusters.add(0, LabGroup.clusterId(first));

        for (TagHistory.Line line : tags.capture()) {
            if (!line.isRestore()) {
                int own = clusters.indexOf(line.text().split(" ", -1)[0]);
                String replaced = String.join(" ", clusters.subList(own + 1, clusters.size()));
                expect("tag", line.number(), "serving", clusters.get(own), "", "", replaced);
            }
        }
    }

    private void capturePeersFiles() throws IOException {
        Files.createDirectories(first.dataDirectory());
        first.with("ETCD_AWS_PEERS_FILE_EXTENDED", "true");
        for (PeersFileFormat format : PeersFileFormat.values()) {
            first.with("ETCD_AWS_PEERS_FILE_FORMAT", format.toString()).onceSucceeds();
            Files.move(first.peersFile(), path("stored/peers/extended." + format));
        }
        first.without("ETCD_AWS_PEERS_FILE_EXTENDED")
                .without("ETCD_AWS_PEERS_FILE_FORMAT")
                .onceSucceeds();
        copy(first.peersFile(), "stored/peers/plain.systemd");
        copy(first.dataDirectory().resolve("etcd-aws-instance"), "stored/before-first-start/etcd-aws-instance");
        expect("peers-file", StoredFilesCapture.networkOf(first), first.dataDirectory());
    }

    private void awaitBackup() {
        Awaitility.await("the first drill").until(snapshots.drillNotes()::lastDrilled, Optional::isPresent);
        Awaitility.await("the recording")
                .until(() -> group.nodes().stream()
                        .flatMap(ProgramLogs::messages)
                        .anyMatch(it -> it.contains(RecordingTest.RECORDING)));
    }

    /** Returns a time at which the backup proves revision 4. */
    private Instant captureBackup() throws IOException {
        ChangeFileDirectory changes = snapshots.changesOf(ClusterId.parseHex(LabGroup.clusterId(first)));
        int revision = 1;
        for (String change : List.of("put shop/apples 12", "put shop/till open", "put shop/apples 11")) {
            etcdctl(first, change);
            awaitSaved(changes, ++revision);
        }
        Instant atRevision4 = Instant.now().plusSeconds(6).truncatedTo(ChronoUnit.SECONDS);
        Awaitility.await("a quiet time").until(() -> Instant.now().isAfter(atRevision4.plusSeconds(6)));
        etcdctl(first, "del shop/apples");
        Instant deletedAt = awaitSaved(changes, ++revision).at();
        assertTrue(RecordingTest.isProven(snapshots, atRevision4), "the machine was too busy to prove the time");
        Path recent = store.resolve("@recent/changes/etcd-1/" + changes.cluster());
        Awaitility.await("the recent names")
                .until(() -> Files.readString(recent).contains("5_5_"));

        // Both nodes may have saved and drilled a first snapshot.
        SnapshotId id = snapshots.drillNotes().lastDrilled().orElseThrow();
        Snapshot snapshot = snapshots.find(id).orElseThrow();
        copy(store.resolve("@changes"), "stored/snapshots/@changes");
        copy(store.resolve("@recent"), "stored/snapshots/@recent");
        captureSnapshot(snapshot, "snapshots");
        copy(store.resolve("etcd-1/" + id + ".drilled"), "stored/snapshots/etcd-1/" + id + ".drilled");
        expect(
                "backup",
                id,
                snapshot.provenance().member().orElseThrow(),
                deletedAt.toString().substring(11));
        expect("drill", id, snapshots.drillNotes().drilledAt(id));
        expect("restore-at", "--at=" + atRevision4, "--at=" + atRevision4.plusSeconds(40));
        expect(
                "recent-changes",
                Files.readAllLines(path("stored/snapshots/" + store.relativize(recent))).stream()
                        .filter(name -> name.matches("0*[45]_.*"))
                        .sorted()
                        .collect(Collectors.joining(" ")));
        return atRevision4;
    }

    private void captureSnapshot(Snapshot snapshot, String directory) throws IOException {
        for (String ending : List.of(".db.gz", ".json")) {
            String name = "etcd-1/" + snapshot.id() + ending;
            copy(store.resolve(name), "stored/" + directory + "/" + name);
        }
        expect(
                "snapshot",
                directory,
                snapshot.id().toString().replaceFirst(".*/", ""),
                snapshot.beforeRestore(),
                snapshot.provenance().confirmedBy().map(MemberId::toString).orElse(""),
                snapshot.provenance().whyUnconfirmed().orElse(""));
    }

    private void captureOtherSnapshot(Predicate<Snapshot> wanted) throws IOException {
        captureSnapshot(
                snapshots.catalog().readable().stream()
                        .filter(wanted)
                        .findFirst()
                        .orElseThrow(),
                "other-snapshots");
    }

    private void captureSign() throws IOException {
        List<String> names = Awaitility.await("a sign of life")
                .until(() -> new DirectoryStore(store).listAfter("@alive/etcd-1/", "", 1000), it -> !it.isEmpty());
        String name = names.getLast();
        copy(store.resolve("@alive/etcd-1/" + name), "stored/signs/@alive/etcd-1/" + name);
        String[] parts = name.replace(".txt", "").split("_", -1);
        expect("sign", name, parts[0].replaceFirst("T(..)(..)", "T$1:$2:"), parts[2]);
    }

    private void capturePause() throws IOException {
        first.run("pause", "--for", "2h", "--reason", "moving the disks", "--timeout", "2m")
                .succeeded();
        Map<String, String> tags = StoredFilesCapture.captureTags(group, "paused.txt");
        String[] pause = Objects.requireNonNull(tags.get(OperatorPause.TAG)).split(" ", -1);
        String[] seen =
                Objects.requireNonNull(tags.get(OperatorPause.CONFIRMATION_TAG)).split(" ", 2);
        expect("pause", pause[0], pause[1], seen[1]);
        first.run("resume").succeeded();
        StoredFilesCapture.captureTags(group, "resumed.txt");
    }

    private void captureStoppedMember() throws IOException {
        live.awaitWitnesses(first);
        expect("agreement", String.join(" ", StoredFilesCapture.captureBesidePeersFile(first, ".agreement")));
        expect("note", LabGroup.memberId(first), LabGroup.clusterId(first));
        StoredFilesCapture.captureBesidePeersFile(first, ".periodic");

        first.machine().powerOff();
        first.onceSucceeds();
        expect("last-start", (Object[]) StoredFilesCapture.captureBesidePeersFile(first, ".start"));
        expect("last-entry", StoredFilesCapture.captureBesidePeersFile(first, ".entry")[2]);
        StoredFilesCapture.captureData(first, "data");
        assertEquals(7, second.run("snapshot", "save").exitCode(), "a snapshot without quorum");
        captureOtherSnapshot(
                it -> it.revision() == 5 && it.provenance().whyUnconfirmed().isPresent());
        first.machine().boot();
        LabGroup.awaitMembers(group.nodes());
    }

    /** The program writes these only after damage, so its classes get sample values. */
    private void captureSamples() throws IOException {
        copy(path("stored/data"), "stored/differing");
        EtcdData data = new EtcdData(path("stored/differing"), EtcdData.Origin.SETTING, Optional.empty());
        Identity own = data.inspect().directory().identity().orElseThrow();
        data.keepVerdict(new OwnDataAgreement(
                OwnDataAgreement.Verdict.DIFFERS, Optional.of(own), Optional.empty(), List.of("a sample of evidence")));

        copy(path("stored/snapshots/etcd-1"), "stored/marked/etcd-1");
        SnapshotRepository marked = SnapshotRepository.of(new DirectoryStore(path("stored/marked")), "etcd-1");
        Snapshot snapshot = marked.catalog().readable().getFirst();
        ClusterId cluster = snapshot.id().cluster();
        SuspectSnapshotMarkers.markSuspect(
                marked, new Identity(snapshot.provenance().member().orElseThrow(), cluster), Optional.empty());
        marked.changesOf(cluster).markSuspect(new ChangeFileName(4, 5, SAMPLE_TIME, 0, false));
        marked.changesOf(cluster).writeGap(new ChangeFileName(6, 9, SAMPLE_TIME, 0, true), "etcd has compacted them");
        new DataDifferenceMarkerFile(marked.group(), own).write();
        new StartNoteFile(path("stored/peers/etcd-peers"), StartNote.Kind.REFUSED).write(cluster, "");

        new RebuildHistory(path("stored/peers/etcd-peers")).add(MemberId.parseHex("a1"), SAMPLE_TIME);
        var trial = new TrialStartResult(TrialStartResult.Outcome.FAILS, "3.6.17", "wal: crc mismatch");
        new LastEtcdStartFile(own.member().toString(), 12, 34, Optional.of(trial))
                .write(path("stored/peers/after-trial"));
    }

    private void captureReplacingRestore() throws IOException {
        // The restore waits until this node has confirmed it.
        second.machine().periodic().disable();
        second.machine().periodic().kill();
        String snapshot = first.run("snapshot", "list").succeeded().split(" ", 2)[0];
        Processes.Running restore = first.start("snapshot", "restore", snapshot, "--replace", "--yes");
        Awaitility.await("the tag of the restore")
                .failFast(() -> assertRuns(restore))
                .until(() -> group.cloud().tags().toString().contains("replacing "));
        captureRecord(restore, "claiming", "replacing");
        second.machine().periodic().enable();
        awaitEnd(restore, "replacing");
        expect("confirmed", (Object[]) StoredFilesCapture.captureBesidePeersFile(second, ".confirmed"));
        StoredFilesCapture.captureBesidePeersFile(first, ".restore");
        captureOtherSnapshot(Snapshot::beforeRestore);
    }

    private void captureRestoreThatGoesBack(Instant time) throws IOException {
        live.terminate(second);
        group.cloud().setDesired(1);
        Processes.Running restore =
                first.start("snapshot", "restore", "latest", "--at", time.toString(), "--accept-data-loss", "--yes");
        captureRecord(restore, "placing", "going-back");
        awaitEnd(restore, "going-back");
        expect("going-back", time);
    }

    private void captureRecord(Processes.Running restore, String stage, String name) throws IOException {
        String record = Awaitility.await("the stage " + stage)
                .pollInterval(Duration.ofMillis(10))
                .ignoreException(NoSuchFileException.class)
                .failFast(() -> assertRuns(restore))
                .until(
                        () -> Files.readString(first.dataDirectory().resolve("restoring/record")),
                        it -> it.contains("stage " + stage));
        Files.writeString(path("stored/" + name + "/restoring/record"), record);
    }

    private static void assertRuns(Processes.Running restore) {
        assertTrue(
                restore.process().isAlive(), () -> restore.await(LabNode.LIMIT).toString());
    }

    private void awaitEnd(Processes.Running restore, String name) throws IOException {
        restore.await(LabNode.LIMIT).succeeded();
        LabGroup.awaitMembers(live.running());
        RestoringTest.awaitTag(group);
        expect("restore-record", name, LabGroup.clusterId(first));
    }
}
