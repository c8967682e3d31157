package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.S3ObjectVersion;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.S3Server;
import io.etcdaws.it.Tools;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A backup in a real S3 server, read after its group is gone. */
@Tag("s3-server")
@Tag("snapshots")
class BackupAnywhereIT extends WholeProgramTest {

    private LabGroup group;
    private KeyClient etcd;
    private Processes.Running program;
    private SnapshotStore store;
    private String part = "";

    @BeforeEach
    void recordAClusterOfOne() throws IOException {
        S3Server.start();
        group = groupOf(1);
        part = "anywhere-" + group.name();
        store = S3Server.store(part, S3Server.URL);
        LabNode node = backedUp(group.serving().node(0));
        etcd = new KeyClient(node);
        program = node.start();
        Awaitility.await("the recording")
                .until(() -> Files.readString(program.stderr()).contains("recording the changes after"));
        RestoringTest.awaitTag(group);
    }

    private LabNode backedUp(LabNode node) {
        return S3Server.use(node.knowingItsData(), part)
                .with("ETCD_AWS_SNAPSHOT_INTERVAL", "30d")
                .with("ETCD_AWS_CHANGES_INTERVAL", "1s")
                .with("ETCD_AWS_MANAGEMENT_ADDRESS", "off");
    }

    @AfterEach
    void close() {
        endProgram();
        store.close();
    }

    private void endProgram() {
        program.process().destroyForcibly().onExit().join();
    }

    private ChangeFileName writeAndRecord(String key, String value) {
        long revision = etcd.write(key, value);
        ChangeFileDirectory files = SnapshotRepository.of(store, group.name())
                .changesOf(ClusterId.parseHex(LabGroup.clusterId(etcd.node())));
        return Awaitility.await("revision " + revision)
                .until(() -> files.lastAfter(revision - 1, _ -> true), Optional::isPresent)
                .orElseThrow();
    }

    /** It may only read the bucket. Nothing listens for its metadata and the other APIs. */
    private LabNode laptop() {
        return group.outsider("laptop")
                .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1")
                .with("AWS_ENDPOINT_URL", "http://127.0.0.1:1")
                .with("AWS_ENDPOINT_URL_S3", S3Server.URL)
                .with("AWS_ACCESS_KEY_ID", "reader")
                .with("AWS_SECRET_ACCESS_KEY", "reader");
    }

    private String url() {
        return S3Server.location(part) + "/" + group.name();
    }

    private static void assertSays(LabNode machine, String line, String... parts) {
        String output = machine.run(line.split(" ", -1)).succeeded();
        Stream.of(parts).forEach(it -> assertTrue(output.contains(it), () -> "no '" + it + "' in\n" + output));
    }

    /** Keeps all that happens before this call some seconds apart from all that happens after it. */
    private static void quietMoment() {
        Instant moment = Instant.now().plusSeconds(3).truncatedTo(ChronoUnit.SECONDS);
        Awaitility.await().until(() -> Instant.now().isAfter(moment.plusSeconds(3)));
    }

    /** The revision and the keys at a moment, and the revision that follows it. */
    private record Mistake(long good, Map<String, String> before, Instant moment, long revision) {}

    private Mistake recordAMistake() {
        long good = writeAndRecord("/config/color", "blue").last();
        Map<String, String> before = KeyClient.keysIn(etcd.all());
        Instant moment = Instant.now();
        return new Mistake(
                good, before, moment, writeAndRecord("/config/color", "red").last());
    }

    @Test
    void aLaptopListsVerifiesAndExportsAMomentThatPlainEtcdutlRestores() throws IOException {
        etcd.call("kv/put", KeyClient.put("/config/leased", "yes", etcd.grant(3000)));
        // S3 tells its time in whole seconds, so the snapshot may be dated a little later than it was saved.
        SnapshotRepository snapshots = SnapshotRepository.of(store, group.name());
        Instant saved = snapshots.catalog().readable().getFirst().readBy();
        Awaitility.await("the time of the snapshot").until(() -> Instant.now().isAfter(saved));
        Mistake mistake = Awaitility.await("a proven time before the mistake")
                .until(this::recordAMistake, it -> RecordingTest.isProven(snapshots, it.moment()));
        assertSays(etcd.node(), "snapshot export latest on-node.db", "on-node.db: revision " + mistake.revision());
        endProgram();
        etcd.node().terminate();

        LabNode laptop = laptop();
        assertSays(
                laptop, "snapshot list --from " + S3Server.location(part), "revision 1 at least,", "restorable from");
        assertSays(laptop, "snapshot verify --from " + url(), "etcd serves it", "up to revision " + mistake.revision());
        assertSays(laptop, "history --prefix /config/ --values --from " + url(), "blue", "red");
        assertSays(
                laptop,
                "snapshot export " + url() + " etcd.db --at " + mistake.moment(),
                "etcd.db: revision " + mistake.good());

        Path file = laptop.directory().resolve("etcd.db");
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        Processes.run(Tools.Etcd.CURRENT.binary("etcdutl") + " snapshot restore " + file + " --data-dir "
                + laptop.dataDirectory());
        laptop.writePeersFile(LabGroup.newClusterFile(laptop, List.of(laptop)));
        laptop.startEtcd();
        try {
            LabGroup.awaitHealthy(List.of(laptop));
            assertEquals(mistake.before(), KeyClient.keysIn(new KeyClient(laptop).all()));
        } finally {
            laptop.close();
        }
    }

    @Test
    void olderDataIsNotTakenForTheLatestIfTheNewestChangesWereDeleted() throws IOException {
        long kept = writeAndRecord("a", "kept").last();
        String newest = writeAndRecord("b", "lost").toString();
        endProgram();
        quietMoment();
        etcd.node().terminate();
        store.delete(store.list("").stream()
                .filter(it -> it.endsWith(newest))
                .findFirst()
                .orElseThrow());
        group.cloud().setDesired(1);
        LabNode next = backedUp(group.launch());

        assertEnds(7, "the newest files of the backup are lost", next.run("snapshot", "restore", "latest", "--yes"));
        Processes.Result refused = next.run("snapshot", "export", url(), "whole.db");
        assertEnds(7, " --as-of ", refused);
        assertTrue(next.run(RestoringTest.adviceIn(refused)).succeeded().contains("whole.db: revision " + (kept + 1)));
        assertSays(next, "snapshot export " + url() + " etcd.db --accept-data-loss", "etcd.db: revision " + kept);
    }

    @Test
    void theAdviceForAnEmptiedBucketGivesAMomentWhoseFilesWereDeletedFirst() throws IOException {
        long wanted = writeAndRecord("a", "wanted").last();
        writeAndRecord("a", "later");
        etcd.node().run("snapshot", "save").succeeded();
        writeAndRecord("a", "newest");
        endProgram();
        etcd.node().terminate();
        quietMoment();
        List<String> names = store.list("@changes/");
        for (String name : names.subList(0, names.size() - 1)) {
            store.delete(name);
        }
        quietMoment();
        S3Server.cli("s3 rm --recursive " + S3Server.location(part) + "/");

        LabNode laptop = laptop();
        Processes.Result refused = laptop.run("snapshot", "export", url(), "etcd.db", "--revision", "" + wanted);

        assertEnds(2, " --as-of ", refused);
        assertTrue(laptop.run(RestoringTest.adviceIn(refused)).succeeded().contains("etcd.db: revision " + wanted));
    }

    @Test
    void filesThatAreUploadedAgainUnchangedAreNotLost() throws IOException {
        writeAndRecord("a", "before");
        for (String name : store.list("")) {
            Path copy = directory.resolve("again").resolve(name);
            Files.createDirectories(copy.getParent());
            try (InputStream content = store.open(name)) {
                Files.copy(content, copy);
            }
        }
        S3Server.cli("s3 cp --recursive " + directory.resolve("again") + " " + S3Server.location(part));
        long last = writeAndRecord("b", "after").last();
        endProgram();
        etcd.node().terminate();
        group.cloud().setDesired(1);

        Processes.Result plan = backedUp(group.launch()).run("snapshot", "restore", "latest", "--yes", "--dry-run");

        assertTrue(plan.succeeded().contains("up to revision " + last), plan::toString);
        assertFalse(plan.stderr().contains("--as-of"), plan::toString);
    }

    /** A new encryption key changes the ETag, and so does an upload in parts. */
    @Test
    void onlyTheContentDecidesWhetherAVersionIsACopy() throws IOException {
        for (String content : List.of("same", "same", "else")) {
            store.delete("file");
            store.writeText("file", content);
        }
        S3Versions versions = store.versions().orElseThrow();
        List<S3ObjectVersion> listed = new ArrayList<>();
        versions.visit(
                "file",
                "",
                it -> listed.add(
                        new S3ObjectVersion(it.name(), it.id(), it.written(), it.ended(), false, it.size(), it.id())));

        assertEquals(
                List.of(listed.get(1).id(), listed.get(0).id()),
                versions.originals(listed).stream().map(S3ObjectVersion::id).toList());
    }

    @Test
    void afterAllFilesAreOverwrittenAndDeletedTheRunbookBringsBackEveryWrite() throws IOException {
        Stream.of("a", "b", "c").forEach(key -> writeAndRecord(key, "kept"));
        Map<String, String> before = KeyClient.keysIn(etcd.all());
        endProgram();
        etcd.node().terminate();
        quietMoment();
        destroyTheBackup();

        group.cloud().setDesired(1);
        LabNode next = backedUp(group.launch());
        Processes.Result refused = next.run("snapshot", "restore", "latest", "--yes");
        assertEnds(2, "  etcd-aws snapshot restore latest --as-of ", refused);
        String asOf = refused.stderr().replaceFirst("(?s).*( --as-of \\S+Z).*", "$1");
        LabNode laptop = laptop();
        assertEnds(2, asOf, laptop.run("snapshot", "list", "--from", S3Server.location(part)));

        plantASnapshotAndAMark(Instant.parse(asOf.substring(" --as-of ".length())));
        assertSays(laptop, "snapshot verify --from " + url() + asOf, "etcd serves it", "Replayed 3 ");
        next.machine().boot();
        next.machine().supervise();
        assertSays(next, "snapshot restore latest --yes" + asOf, "Replayed 3 ", "serves the restored data");
        assertEquals(before, KeyClient.keysIn(new KeyClient(next).all()));
        assertTrue(SnapshotRepository.of(store, group.name())
                .newest(ClusterId.parseHex(LabGroup.clusterId(next)), Instant.MAX)
                .isPresent());
    }

    /** The first file of changes gets more than a page of versions, and hides the later files behind them. */
    private void destroyTheBackup() throws IOException {
        List<String> names = store.list("");
        SnapshotStore rubbish = new DirectoryStore(directory.resolve("rubbish"));
        for (String name : names) {
            rubbish.writeText(name, "overwritten");
        }
        S3Server.cli("s3 cp --recursive " + directory.resolve("rubbish") + " " + S3Server.location(part));
        for (int markers = 0; markers < 1010; markers++) {
            store.delete(names.getFirst());
        }
        S3Server.cli("s3 rm --recursive " + S3Server.location(part) + "/");
        assertEquals(List.of(), store.list(""));
    }

    private void plantASnapshotAndAMark(Instant intact) throws IOException {
        SnapshotId real = SnapshotRepository.of(store.versions().orElseThrow().asOf(intact), group.name())
                .list()
                .getFirst();
        Snapshot planted = new Snapshot(new SnapshotId(real.cluster(), intact), intact, 99, 0, "", "3.6.17", List.of());
        store.writeText(group.name() + "/" + planted.id() + ".json", planted.toJson());
        store.writeText(group.name() + "/" + real.toString().replace("/", "/suspect-") + ".txt", "planted");
    }
}
