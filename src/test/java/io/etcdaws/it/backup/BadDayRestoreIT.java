package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.Spoiling;
import io.etcdaws.it.Tools.Etcd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores while something else is broken, too. Where the command gives advice, the test follows it. */
@Tag("restore-bad-day")
class BadDayRestoreIT extends RestoringTest {

    private LabNode aloneWithASnapshot() {
        return withASnapshot(groupOf(1), _ -> {}).running().getFirst();
    }

    private static Result restore(LabNode node, String arguments) {
        return node.run(("snapshot restore --yes --timeout 90s " + arguments).split(" ", -1));
    }

    private static Result followAdvice(LabNode node, Result refusal) {
        return node.run(adviceIn(refusal, "--yes"));
    }

    private static void assertHas(String value, LabNode node) {
        assertEquals("k\n" + value + "\n", node.etcdctl("get", "k").succeeded());
    }

    private static long revision(LabNode node) {
        return Long.parseLong(node.etcdctl("put", "probe", "", "--write-out=json")
                .succeeded()
                .replaceFirst("(?s).*\"revision\":(\\d+).*", "$1"));
    }

    @Test
    void aSnapshotOfALaterEtcdLeavesTheHealthyClusterAlone() throws IOException {
        LabNode later = groupOf(1, Etcd.CURRENT).serving().node(0);
        Path file = directory.resolve("later.db");
        Awaitility.await("the storage version")
                .until(() -> later.etcdctl("endpoint", "status", "-w", "json")
                        .succeeded()
                        .contains("\"storageVersion\":\"3.7"));
        later.etcdctl("snapshot", "save", file.toString()).succeeded();
        later.terminate();
        Files.move(later.directory(), directory.resolve("later"));
        LabNode node = withASnapshot(groupOf(1, Etcd.V3_6), _ -> {}).running().getFirst();

        assertEnds(8, "upgrade it first", restore(node, file + " --replace --dry-run"));
        assertEnds(8, "upgrade it first", restore(node, file + " --replace"));

        assertHas("new", node);
        assertEquals(0, node.dataSetAside());
    }

    @Test
    void theAlarmOfAnOldMemberIsCleared() {
        LabNode node = aloneWithASnapshot();
        String member = node.etcdctl("member", "list", "-w", "json")
                .succeeded()
                .replaceFirst("(?s).*\"member_id\":(\\d+).*", "$1");
        Map<String, String> alarm = Map.of("action", "ACTIVATE", "memberID", member, "alarm", "CORRUPT");
        assertTrue(EtcdGateway.ask(node, "maintenance/alarm", alarm, Duration.ofSeconds(20))
                .join()
                .isPresent());
        Path file = directory.resolve("corrupt.db");
        node.etcdctl("snapshot", "save", file.toString()).succeeded();

        Result result = restore(
                node.with("ETCD_AWS_LOG_LEVEL", "info").with("ETCD_AWS_LOG_FORMAT", "text"), file + " --replace");

        result.succeeded();
        assertHas("new", node);
        assertEquals("", node.etcdctl("alarm", "list").succeeded().strip());
        List<String> lines = result.stderr()
                .lines()
                .map(line -> line.replaceFirst("^\\S+ ", ""))
                .toList();
        assertEquals(lines.stream().distinct().toList(), lines);
    }

    @Test
    void latestNeverTakesAServingClusterBack() {
        LabNode node = aloneWithASnapshot();
        String advice = "name the snapshot, time or revision, and add --replace";

        assertEnds(7, advice, restore(node, "latest"));
        assertEnds(7, advice, restore(node, "latest --replace"));
        assertEnds(7, advice, restore(node, "latest --replace --accept-data-loss"));
        assertHas("new", node);
        assertEquals(0, node.dataSetAside());

        restore(node, lastSnapshot(node) + " --replace").succeeded();
        assertHas("old", node);
    }

    private static String lastSnapshot(LabNode node) {
        return node.run("snapshot", "list").succeeded().split(" ", 2)[0];
    }

    @Test
    void revisionsRiseAlsoIfAnEarlierSnapshotIsRestored() {
        LabNode node = aloneWithASnapshot();
        Path file = directory.resolve("earlier.db");
        node.etcdctl("snapshot", "save", file.toString()).succeeded();
        restore(node, file + " --replace").succeeded();
        long served = revision(node);

        restore(node, file + " --replace").succeeded();

        assertTrue(revision(node) > served + 1);
    }

    @Test
    void aCopyOfTheDatabaseIsRestored() throws IOException {
        LabNode node = aloneWithASnapshot();
        node.etcdctl("defrag").succeeded(); // Commits the database.
        Path copy = Files.copy(Spoiling.database(node), directory.resolve("db"));
        node.etcdctl("put", "k", "unwanted").succeeded();

        restore(node, copy + " --replace").succeeded();

        assertHas("new", node);
    }

    private Path newestPackedFile() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("store"))) {
            return files.filter(file -> file.toString().endsWith(".db.gz"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    @Test
    void aPackedFileOfTheStoreIsRestoredByItsPath() throws IOException {
        LabNode node = aloneWithASnapshot();

        restore(node, newestPackedFile() + " --replace").succeeded();

        assertHas("old", node);
    }

    @Test
    void theAdviceForASnapshotThatIsCutInHalfLeadsToItsData() throws IOException {
        LabNode node = aloneWithASnapshot();
        Path newest = newestPackedFile();
        byte[] content = Files.readAllBytes(newest);
        Files.write(newest, Arrays.copyOf(content, content.length / 2));

        String snapshot = lastSnapshot(node);
        assertEnds(8, "is damaged", restore(node, snapshot + " --replace --dry-run"));
        Result refused = Awaitility.await("the recorded changes")
                .until(
                        () -> restore(node, snapshot + " --replace"),
                        it -> it.stderr().contains("and the changes after it"));
        followAdvice(node, refused).succeeded();

        assertHas("old", node);
    }

    @Test
    void aSeparateLogDirectoryGetsTheNewLogAndTheOldOneIsKept() throws IOException {
        Path log = directory.resolve("wal");
        LabNode node = withASnapshot(
                        groupOf(1),
                        it -> it.with("ETCD_AWS_ETCD_WAL_DIR", log.toString()).withEtcdFlag("--wal-dir=" + log))
                .running()
                .getFirst();

        restore(node, lastSnapshot(node) + " --replace").succeeded();

        assertHas("old", node);
        try (Stream<Path> files = Files.walk(node.dataDirectory())) {
            List<Path> logs =
                    files.filter(file -> file.toString().endsWith(".wal")).toList();
            assertEquals(1, logs.size(), logs::toString);
            assertTrue(logs.getFirst().toString().contains("member.old-"), logs::toString);
        }
    }

    @Test
    void zerosInThisNodesDatabaseDoNotBlockAGoodSnapshot() throws IOException {
        LabNode node = withoutRecording(groupOf(1)).running().getFirst();
        node.machine().powerOff();
        try (FileChannel database =
                FileChannel.open(node.dataDirectory().resolve("member/snap/db"), StandardOpenOption.WRITE)) {
            database.write(ByteBuffer.allocate(64 * 1024), 8 * 1024);
        }
        node.machine().boot();

        String said = restore(node, "latest").succeeded();

        assertTrue(said.contains("member/snap/db is damaged"), said);
        assertHas("old", node);
    }

    @Test
    void afterTheAdviceForTwoNodesThatHangNoWriteIsMissing() throws IOException {
        LiveGroup live = withoutRecording(groupOf(3));
        LabNode survivor = live.running().getFirst();
        List<LabNode> hanging = List.copyOf(live.running().subList(1, 3));
        hanging.forEach(node -> node.machine().signal("STOP"));
        Result refused = restore(survivor, "latest");
        assertEnds(7, "most nodes do not answer", refused);
        Processes.Running run = survivor.start(adviceIn(refused, "--yes"));
        Awaitility.await()
                .until(() -> !run.process().isAlive()
                        || Files.readString(run.stdout()).contains("Waiting for"));
        // Its terminal hangs up.
        assertEquals(
                0,
                new ProcessBuilder("sh", "-c", "kill -HUP " + run.process().pid())
                        .start()
                        .onExit()
                        .join()
                        .exitValue());
        hanging.forEach(live::terminate);

        run.await(LabNode.LIMIT).succeeded();
        assertHas("new", survivor);
    }

    @Test
    void theDataOfATerminatingSurvivorIsUsedByARestoreOnANewNode() {
        LiveGroup live = live(groupOf(3)).formed();
        live.withoutInvariants();
        LabNode survivor = live.running().getFirst();
        awaitTag(live.group());
        survivor.etcdctl("put", "k", "new").succeeded();
        List.copyOf(live.running().subList(1, 3)).forEach(live::terminate);
        live.enableHooks();
        live.retire(survivor);
        LabNode fresh = live.join();

        restore(fresh, "latest").succeeded();

        assertHas("new", fresh);
    }

    @Test
    void aTerminatingSurvivorWhoseEtcdHasRestartedRestoresItself() {
        LiveGroup live = withoutRecording(groupOf(3));
        LabNode survivor = live.running().getFirst();
        survivor.etcdctl("defrag").succeeded(); // Commits the database, so that the kill loses nothing.
        List.copyOf(live.running().subList(1, 3)).forEach(live::terminate);
        survivor.machine().etcd().kill();
        live.enableHooks();
        live.retire(survivor);
        LabNode fresh = live.join();
        Awaitility.await("the advice")
                .until(() -> restore(fresh, "latest --dry-run").stderr().contains("Run on " + survivor.id()));

        restore(survivor, "latest").succeeded();

        Awaitility.await("the new node")
                .until(() -> fresh.etcdctl("get", "k").stdout().equals("k\nnew\n"));
    }

    @Test
    void whileTheStoreIsDownTheAdviceLeadsToThisNodesData() {
        LiveGroup live = withASnapshot(groupOf(3), _ -> {});
        LabNode survivor = live.running().getFirst();
        List.copyOf(live.running().subList(1, 3)).forEach(live::terminate);
        live.group().cloud().setDesired(1);
        survivor.with("ETCD_AWS_SNAPSHOT_LOCATION", "s3://bucket/etcd")
                .with("ETCD_AWS_SNAPSHOT_ENDPOINT", "http://" + survivor.address() + ":9");
        Path database = survivor.dataDirectory().resolve("member/snap/db");
        assertTrue(restore(survivor, database + " --dry-run")
                .succeeded()
                .contains("Data to restore: this node's own data"));

        Result refused = restore(survivor, "latest");

        assertEnds(7, "cannot list the snapshots", refused);
        assertEnds(7, "check snapshot.endpoint", refused);
        followAdvice(survivor, refused).succeeded();
        assertHas("new", survivor);
    }
}
