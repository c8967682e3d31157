package io.etcdaws.it.backup;

import static io.etcdaws.it.RecordingTest.assertSays;
import static io.etcdaws.it.RestoringTest.awaitTag;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.it.Capability;
import io.etcdaws.it.Certificates;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Repeater;
import io.etcdaws.it.S3Server;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The recording of changes and the restore to a moment, with the packed jar and real etcd. */
@Tag("recording")
class ContinuousBackupIT extends RecordingTest {
    @ParameterizedTest
    @EnumSource(Etcd.class)
    void switchingAuthenticationOffAndOnIsSavedEachTime(Etcd version) throws IOException {
        LabGroup group = groupOf(1, version, "--bcrypt-cost=4").serving();
        LabNode node = backedUp(group.node(0));
        requireLogin(node);
        Processes.Running program = periodicMode(node.with("ETCD_AWS_SNAPSHOT_INTERVAL", "5m"));
        awaitSaid(program, RECORDING);
        awaitSavedUsers(program, 1);
        etcdctl(node, "user add later:secret --user root:secret");
        awaitSavedUsers(program, 2);

        etcdctl(node, "auth disable --user root:secret");
        awaitSavedUsers(program, 3);
        etcdctl(node, "auth enable");
        awaitSavedUsers(program, 4);
        assertEquals(1, store(group).list().size());
    }

    private static void awaitSavedUsers(Processes.Running program, int number) {
        Awaitility.await(number + " files with the users")
                .until(() -> Files.readAllLines(program.stderr()).stream()
                                .filter(line -> line.contains(SAVED_USERS))
                                .count()
                        >= number);
    }

    @ParameterizedTest
    @EnumSource(Etcd.class)
    @Tag("s3-server")
    void afterAllInstancesAreLostOneCommandRestoresTheWritesWithTheirLeasesAndUsers(Etcd version) throws IOException {
        S3Server.start();
        LabGroup group = groupOf(1, version, "--bcrypt-cost=4");
        Certificates certificates = Certificates.create(directory, group, "/O=node");
        Path password = Files.writeString(directory.resolve("password"), "secret");
        Consumer<LabNode> setUp = node -> {
            certificates.protect(S3Server.use(backedUp(node), "continuous"));
        };
        LabNode lost = group.node(0);
        setUp.accept(lost);
        group.serving();
        ClusterId cluster = ClusterId.parseHex(LabGroup.clusterId(lost));
        requireLogin(lost);
        Processes.Running program = periodicMode(lost);
        awaitSaid(program, RECORDING);
        awaitTag(group);
        etcdctl(lost, "user add later:secret --user root:secret");
        awaitSavedUsers(program, 1);

        String lease = etcdctl(lost, "lease grant 3000 --user root:secret").split(" ", -1)[1];
        etcdctl(lost, "put /kept/leased yes --user root:secret --lease " + lease);
        IntStream.range(0, 5).forEach(key -> etcdctl(lost, "put /kept/" + key + " yes --user root:secret"));
        String keys = "get --prefix /kept/ --user root:secret --write-out=fields";
        String before = etcdctl(lost, keys).replaceFirst("(?s).*?\"Key\"", "");
        Repeater writes = Repeater.start(
                Duration.ofMillis(200), () -> lost.etcdctl("put", "busy", "yes", "--user", "root:secret"));
        try (SnapshotStore store = S3Server.store("continuous", S3Server.URL)) {
            SnapshotRepository snapshots = SnapshotRepository.of(store, group.name());
            awaitSaved(snapshots.changesOf(cluster), 10);
            Awaitility.await("a recorded hash").until(() -> hasHash(snapshots, cluster));
        }
        kill(program);
        LabNode next = loseAll(group);
        writes.stop();
        setUp.accept(next);
        next.with("ETCD_AWS_ETCD_USERNAME", "root").with("ETCD_AWS_ETCD_PASSWORD_FILE", password.toString());
        next.machine().boot();
        next.machine().supervise();

        assertSays(
                next.run("snapshot", "restore", "latest", "--yes").succeeded(),
                "Replayed ",
                "The recorded hash proves");

        assertEquals(before, etcdctl(next, keys).replaceFirst("(?s).*?\"Key\"", ""));
        assertSays(etcdctl(next, "lease timetolive --user root:secret " + lease), "granted with TTL(3000s)");
        assertSays(etcdctl(next, "user list --user root:secret"), "later");
        assertNotEquals(0, next.etcdctl("get", "busy").exitCode());
    }

    @Test
    @Tag("s3-server")
    void aPlannedStopSavesTheLastChangesForHistoryUndoAndAnotherGroup() throws IOException {
        S3Server.start();
        LabGroup group = groupOf(1);
        LabNode node = S3Server.use(backedUp(group.node(0)), "stopped").with("ETCD_AWS_CHANGES_INTERVAL", "1h");
        group.serving();
        KeyClient etcd = new KeyClient(node);
        Repeater writes = Repeater.start(Duration.ofMillis(100), () -> etcd.write("busy", "yes"));
        Processes.Running program;
        try (SnapshotStore store = S3Server.store("stopped", S3Server.URL)) {
            // The next file is due in an hour.
            program = startUntilSaved(
                    node,
                    SnapshotRepository.of(store, group.name()).changesOf(ClusterId.parseHex(LabGroup.clusterId(node))));
        }
        writes.stop();
        long good = etcd.write("key", "good");
        long deleted = KeyClient.revisionIn(etcd.call("kv/deleterange", KeyClient.range("key", "kez")));
        etcdctl(node, "compact --physical " + deleted);
        program.process().destroy();
        program.await(LabNode.LIMIT).succeeded();

        JsonArray changes = json(node, "history key --values").getAsJsonArray("changes");
        assertEquals(2, changes.size(), changes::toString);
        assertSays(changes.get(0).toString(), "\"revision\":" + good, "\"value\":\"good\"");
        assertSays(changes.get(1).toString(), "\"at\":", "\"deleted\":1");
        assertSays(
                json(node, "undo key --yes --revision " + good).toString(),
                "and the recorded changes",
                "\"written\":1",
                "--revision " + deleted + " --delete-new");
        assertEquals("key\ngood\n", etcdctl(node, "get key"));

        LabNode next = S3Server.use(loseAll(group), "elsewhere");
        String url = S3Server.location("stopped/" + group.name());
        assertSays(restore(next, url).succeeded(), "recorded revisions, up to revision " + deleted);
        assertSays(restore(next, url + " --revision " + good).succeeded(), "up to revision " + good);
    }

    /** A recorder whose watch has sent nothing by its first save waits a whole interval, so it is started again. */
    private Processes.Running startUntilSaved(LabNode node, ChangeFileDirectory files) {
        return Awaitility.await("a recorder that has saved")
                .ignoreException(ConditionTimeoutException.class)
                .until(
                        () -> {
                            endPrograms();
                            Processes.Running program = periodicMode(node);
                            awaitSaid(program, RECORDING);
                            Awaitility.await("its first file")
                                    .atMost(Duration.ofSeconds(20))
                                    .until(files::exist);
                            return program;
                        },
                        _ -> true);
    }

    private static JsonObject json(LabNode node, String arguments) {
        return JsonParser.parseString(
                        node.run((arguments + " --output json").split(" ", -1)).succeeded())
                .getAsJsonObject();
    }

    @Test
    @Capability
    void restoresTheMomentBeforeAMistake() {
        Recorded cluster = recorded();
        SnapshotRepository store = store(cluster.group());
        writeUntilHashed(store, cluster.files(), () -> cluster.etcd().write("key", "old"));
        ChangeFileName good = Awaitility.await("a proven time before the mistake")
                .until(
                        () -> {
                            ChangeFileName before =
                                    awaitSaved(cluster.files(), cluster.etcd().write("key", "good"));
                            awaitSaved(cluster.files(), cluster.etcd().write("key", "mistake"));
                            return before;
                        },
                        it -> isProven(store, it.at()));
        long mistake = good.last() + 1;
        kill(cluster.program());
        LabNode next = backedUp(loseAll(cluster.group()));
        next.machine().boot();
        next.machine().supervise();

        String plan = next.run(
                        "snapshot",
                        "restore",
                        "latest",
                        "--yes",
                        "--at",
                        good.at().toString())
                .succeeded();

        assertSays(
                plan,
                "up to revision " + good.last() + " of " + good.at(),
                "hash proves",
                "will be lost: revisions " + mistake + " to " + mistake);
        assertEquals("key\ngood\n", etcdctl(next, "get key"));
    }

    @Test
    void takesNoSuspectRevisionUnlessItIsToldTo() throws IOException {
        Recorded cluster = recorded();
        awaitSaved(cluster.files(), cluster.etcd().write("key", "good"));
        cluster.files().markSuspect(awaitSaved(cluster.files(), cluster.etcd().write("key", "suspect")));
        for (String command : List.of("snapshot list", "snapshot verify", "doctor")) {
            assertSays(cluster.group().node(0).run(command.split(" ", -1)).stdout(), "revisions 3 to 3 are suspect");
        }
        kill(cluster.program());
        LabNode next = backedUp(loseAll(cluster.group()));

        String suspect = "the recorded revisions 3 to 3 are suspect, because the data of the member";
        Processes.Result refused = next.run("snapshot", "restore", "latest", "--yes");
        assertEnds(7, suspect, refused);
        assertEnds(7, "latest --revision 2@", refused);
        assertSays(
                next.run("snapshot", "restore", "latest", "--dry-run", "--yes", "--accept-data-loss")
                        .succeeded(),
                "The recorded revisions 3 to 3 are suspect");
        String before = next.run("snapshot", "restore", "latest", "--dry-run", "--yes", "--revision", "2")
                .succeeded();
        assertFalse(before.contains("suspect"), before);
    }

    @Test
    void stopsBeforeADamagedOrMissingFileAndTakesAnEarlierSnapshotForADamagedOne() throws IOException {
        LabGroup group = groupOf(1);
        LabNode lost = backedUp(group.node(0));
        group.serving();
        String cluster = LabGroup.clusterId(lost);
        ChangeFileDirectory files = files(group, cluster);
        KeyClient etcd = new KeyClient(lost);
        Processes.Running program = periodicMode(lost);
        awaitSaid(program, RECORDING);
        awaitTag(group);
        long saved = writeUntilHashed(store(group), files, () -> etcd.write("key", "saved"));
        String second = lost.run("snapshot", "save").succeeded().replaceAll("^saved | .*\n$", "");
        long first = awaitSaved(files, etcd.write("key", "first")).last();
        ChangeFileName middle = awaitSaved(files, etcd.write("key", "middle"));
        long last = awaitSaved(files, etcd.write("key", "last")).last();
        assertSays(
                lost.run("snapshot", "verify").succeeded(),
                "Replayed " + (saved - 1) + " recorded revisions",
                "hash proves");
        assertSays(
                restore(lost, second + " --replace").succeeded(), "Data to restore: " + second + " (revision " + saved);
        kill(program);
        LabNode next = backedUp(loseAll(group));

        assertSays(restore(next, second).succeeded(), "(revision " + saved, "To keep those that were recorded");
        assertSays(
                restore(next, "latest --revision " + middle.last()).succeeded(),
                "Replayed 2 recorded revisions, up to revision " + middle.last());
        assertEnds(7, "latest --revision " + last + "@", restore(next, "latest --revision " + (last + 1)));

        Files.writeString(directory.resolve("store/" + group.name() + "/" + second + ".db.gz"), "damaged");
        assertSays(
                restore(next, "latest").succeeded(),
                "Beginning with an earlier snapshot",
                "Replayed " + (last - 1) + " recorded revisions");

        Path file = directory.resolve("store/@changes/" + group.name() + "/" + cluster + "/" + middle);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 30));
        assertEnds(
                7,
                "end at revision " + first + ", because " + files + middle + " is damaged",
                restore(next, "latest --yes"));
        Files.delete(file);
        assertSays(
                restore(next, "latest").succeeded(),
                "up to revision " + first,
                "revisions " + middle.last() + " to " + middle.last() + " is missing");
    }

    @Test
    void anotherNodeTakesOverWithoutAHoleAndYieldsWhenTheFirstIsBack() throws IOException {
        LabGroup group = groupOf(3);
        group.nodes().forEach(this::backedUp);
        group.serving();
        ChangeFileDirectory files = files(group, LabGroup.clusterId(group.node(0)));
        KeyClient etcd = new KeyClient(group.node(0));
        group.nodes().forEach(this::periodicMode);
        Processes.Running first = Awaitility.await("a recorder")
                .until(
                        () -> programs.stream()
                                .filter(it -> hasSaid(it, RECORDING))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        Repeater writes = Repeater.start(Duration.ofMillis(100), () -> etcd.write("key", "value"));
        awaitSaved(files, etcd.write("key", "before"));

        kill(first);
        assertNotEquals(0, awaitSaved(files, etcd.write("key", "meanwhile")).rank());
        periodicMode(group.node(programs.indexOf(first)));
        Awaitility.await("the stand-in to end")
                .until(() -> programs.stream().anyMatch(it -> hasSaid(it, "another node records")));
        writes.stop();

        long last = awaitSaved(files, etcd.write("key", "after")).last();
        FetchedChanges all = FetchedChanges.from(
                files, 1, PointInTime.LATEST, Long.MAX_VALUE, Files.createDirectory(directory.resolve("copies")));
        assertEquals(last, all.revision(), all.stop()::toString);
    }

    @Test
    void recordsACompactionThatItMissedAsAGapWhichASnapshotEnds() throws IOException {
        Recorded cluster = recorded();
        LabNode node = cluster.group().node(0);
        awaitSaved(cluster.files(), cluster.etcd().write("key", "2"));
        kill(cluster.program());
        cluster.etcd().write("key", "3");
        cluster.etcd().call("kv/compaction", "{\"revision\":" + cluster.etcd().write("key", "4") + "}");

        awaitSaid(periodicMode(node), "because the recorded changes have a gap");
        awaitSaved(cluster.files(), cluster.etcd().write("key", "5"));

        assertSays(
                cluster.files()
                        .reasonOf(cluster.files()
                                .lastAfter(0, ChangeFileName::gap)
                                .orElseThrow()),
                "compacted");
        assertEnds(7, "revisions 3 to 4 were not recorded", restore(node, "latest --replace --revision 3"));
        assertSays(restore(node, "latest --replace --revision 5").succeeded(), "Replayed 1 recorded revisions");

        endPrograms();
        DirectoryStore store = new DirectoryStore(directory.resolve("store"));
        SnapshotRepository snapshots =
                SnapshotRepository.of(store, cluster.group().name());
        String afterGap = cluster.group().name() + "/" + snapshots.list().getFirst();
        store.delete(afterGap + ".json");
        store.delete(afterGap + ".db.gz");
        assertEnds(
                7,
                "the snapshot that they need is missing",
                node.run("snapshot", "export", snapshots.toString(), "etcd.db"));
        assertSays(
                node.run("snapshot", "verify", "--from", snapshots.toString()).succeeded(),
                "nothing after revision 2 can be restored");
    }

    @Test
    void recordsAndReplaysOneRevisionThatDeletesAMillionKeys() {
        LabGroup group = groupOf(1, Etcd.CURRENT, "--max-txn-ops=5000");
        LabNode node = backedUp(group.node(0));
        group.serving();
        KeyClient etcd = new KeyClient(node);
        Random random = new Random(1);
        for (int transaction = 0; transaction < 200; transaction++) {
            String puts = random.longs(5_000)
                    .mapToObj(key -> "{\"request_put\":" + KeyClient.put("k" + Long.toHexString(key), "", 0) + "}")
                    .collect(Collectors.joining(","));
            etcd.call("kv/txn", "{\"success\":[" + puts + "]}");
        }
        awaitSaid(periodicMode(node), RECORDING);

        // etcd applies no write while it hashes that many keys.
        long deleted =
                Awaitility.await("a write").ignoreExceptions().until(() -> etcd.write("before", "yes"), _ -> true) + 1;
        // etcd applies it, even if that takes longer than it waits to answer.
        etcd.send("kv/deleterange", KeyClient.range("k", "l"));

        assertFalse(awaitSaved(files(group, LabGroup.clusterId(node)), deleted).gap());
        assertSays(
                restore(node, "latest --replace --revision " + deleted).succeeded(),
                "recorded revisions, up to revision " + deleted);
    }
}
