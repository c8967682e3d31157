package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Capability;
import io.etcdaws.it.Certificates;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Repeater;
import io.etcdaws.it.Spoiling;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.it.WrongValue;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.os.HangingProgram;
import io.etcdaws.sandbox.machine.ProcessTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Members of a real etcd whose data differs, and others whose data only seems to. */
@Tag("compare")
class CompareIT extends WholeProgramTest {
    private static final String SAME = "ok    same data: 3 of 3 voters were compared";
    private static final String WHOLE_HASHES = "etcd_mvcc_hash_duration_seconds_count";

    private LabNode withStore(LabNode node) {
        directory.resolve("store").toFile().mkdirs();
        return node.with(
                "ETCD_AWS_SNAPSHOT_LOCATION", directory.resolve("store").toUri().toString());
    }

    private LabGroup servingWithStore(LabGroup group) {
        group.serving().nodes().forEach(this::withStore);
        WrongValue.writeRight(group.node(0));
        return group;
    }

    private static void assertSays(String text, Result result) {
        assertTrue(result.stdout().contains(text), result::toString);
    }

    private static boolean hasLogged(LabNode node, String text) {
        return ProgramLogs.messages(node).anyMatch(line -> line.contains(text));
    }

    private static void compact(LabNode node) {
        EtcdGateway.status(node, Duration.ofSeconds(5))
                .join()
                .map(status -> status.getAsJsonObject("header").get("revision").getAsString())
                .ifPresent(revision -> EtcdGateway.ask(
                                node, "kv/compaction", Map.of("revision", revision), Duration.ofSeconds(5))
                        .join());
    }

    /** etcd has a stored hash for the revision of a compaction, which does not show later damage. */
    @ParameterizedTest
    @EnumSource(Etcd.class)
    void doctorNamesTheMemberThatDiffersAlsoRightAfterACompactionAndWithTlsAndAuthentication(Etcd version)
            throws IOException {
        LabGroup group = groupOf(3, version, "--bcrypt-cost=4");
        group.nodes().forEach(Certificates.create(directory, group, "/O=node")::protect);
        servingWithStore(group);
        compact(group.node(0));
        assertSays(SAME, group.node(0).run("doctor"));

        WrongValue.plant(group.node(1));
        requireLogin(group.node(0));
        Result doctor = group.node(0).run("doctor");
        assertEquals(10, doctor.exitCode());
        assertSays("FAIL  same data: the data of " + group.node(1).id() + " differs", doctor);
    }

    @ParameterizedTest
    @EnumSource(Etcd.class)
    void doctorNamesTheMemberThatDiffersAfterACompactionAtRevisionZero(Etcd version) {
        LabGroup group = servingWithStore(groupOf(3, version));
        group.node(0).etcdctl("compact", "0", "--physical").succeeded();
        WrongValue.plant(group.node(1));

        assertSays(
                "the data of " + group.node(1).id() + " differs", group.node(1).run("doctor"));
    }

    @Test
    void aMemberWhoseRevisionIsAheadIsFoundWhileAClientWrites() {
        LabGroup group = servingWithStore(groupOf(3));
        LabNode sick = group.node(1);
        sick.etcdctl("get", WrongValue.KEY).succeeded();
        sick.etcdctl("defrag").succeeded(); // Commits the database.
        sick.killEtcd();
        // The database stores each value under its revision.
        Spoiling.replace(Spoiling.database(sick), "\0\0\0\0\0\0\0\2_", "\0\0\0\0\0\1\0\2_");
        sick.startEtcd();
        LabGroup.awaitHealthy(group.nodes());

        Repeater writes = Repeater.start(
                Duration.ofMillis(50),
                () -> EtcdGateway.put(group.node(0), "other", new byte[1], Duration.ofSeconds(2)));
        try {
            assertSays("the data of " + sick.id() + " differs", sick.run("doctor"));
        } finally {
            writes.stop();
        }
    }

    @Test
    void aNewMemberGetsNoVoteWhileTheLeadersDataIsDisputed() {
        LabGroup group = servingWithStore(groupOf(2));
        LabNode sick = group.node(0);
        WrongValue.plant(sick);
        sick.etcdctl(
                        "move-leader",
                        LabGroup.memberId(sick).toString(),
                        "--endpoints=" + group.node(1).labUrl())
                .succeeded();
        LabNode added = group.launch().knowingItsData();

        assertEnds(0, "a copy of wrong data must not vote", added.run("--once"));
        added.startEtcd();
        live(group).withoutInvariants();
        sick.machine().periodic().enable();
        Awaitility.await("the learner to wait")
                .until(() -> hasLogged(sick, added.id() + " to have the same data as a majority"));
        assertSays(", true\n", sick.etcdctl("member", "list"));

        group.node(1)
                .etcdctlUntilAccepted(
                        "member", "remove", LabGroup.memberId(sick).toString());
        group.node(1).machine().periodic().enable();
        Awaitility.await("the vote").until(() -> hasLogged(group.node(1), "\"kind\":\"promote\""));
    }

    /** etcd counts the hashes of its whole database, for which it reads all pages without delaying a write. */
    @ParameterizedTest
    @EnumSource(Etcd.class)
    void aMemberReadsALargeDatabaseBeforeItsClientsWaitForItsHash(Etcd version) throws IOException {
        LabGroup group = groupOf(2, version, "--bcrypt-cost=4").serving();
        LabNode node = group.node(0);
        assertSays("2 of 2 voters were compared", node.run("doctor"));
        assertEquals(0, EtcdGateway.metric(node, WHOLE_HASHES));

        for (int megabytes = 0; megabytes < 20; megabytes++) {
            assertTrue(EtcdGateway.put(node, "large/" + megabytes, new byte[1_000_000], Duration.ofSeconds(30)));
        }
        requireLogin(node);
        assertSays("2 of 2 voters were compared", node.run("doctor"));
        group.nodes().forEach(each -> assertEquals(1, EtcdGateway.metric(each, WHOLE_HASHES)));
    }

    @Test
    @Capability
    void theDrillFindsAWrongValueOfTheMemberThatSaved() {
        LabGroup group = servingWithStore(groupOf(3));
        LabNode sick = group.node(0);
        // etcd 3.5 reads the last write from its memory until the next one.
        Repeater writes = Repeater.start(Duration.ofMillis(200), () -> sick.etcdctl("put", "busy", "yes"));
        WrongValue.plant(sick);
        writes.stop();
        // With another member away, no majority can tell who is wrong.
        group.node(2).killEtcd();
        sick.run("snapshot", "save").succeeded();
        assertEnds(8, "the restored keys differ from the cluster's", sick.run("snapshot", "verify"));

        group.node(2).startEtcd();
        LabGroup.awaitHealthy(group.nodes());
        assertEnds(7, "the data of " + sick.id() + " differs", sick.run("snapshot", "save"));
        group.node(1).run("snapshot", "save").succeeded();
        assertSays(
                "has the same keys as the cluster (compared with "
                        + group.node(2).id() + ")",
                sick.run("snapshot", "verify"));
    }

    @Test
    void anInterruptedDrillLeavesNoCopyOfTheDatabase() throws IOException {
        LabNode node = withStore(groupOf(1).serving().node(0));
        node.run("snapshot", "save").succeeded();
        // This etcd never serves, so the drill waits with the restored data.
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Path real = Path.of(Etcd.CURRENT.binary("etcd")).getParent();
        for (String signal : List.of("TERM", "KILL")) {
            HangingProgram etcd = HangingProgram.asEtcd(bin.resolve("etcd"));
            Processes.Running verify =
                    node.with("PATH", bin + ":" + real + ":/usr/bin:/bin").start("snapshot", "verify");
            Path data = Path.of(etcd.awaitArguments().replaceFirst("(?s).*--data-dir=(\\S+).*", "$1"));
            assertTrue(Files.exists(data.resolve("member/snap/db")));
            etcd.awaitGuard(verify.process());

            ProcessTree.signal(signal, List.of(verify.process().pid()));

            Processes.Result result = verify.await(Duration.ofMinutes(1));
            etcd.awaitEnd();
            node.with("PATH", real + ":/usr/bin:/bin");
            if (signal.equals("KILL")) {
                node.run("snapshot", "verify").succeeded();
            } else {
                assertEquals(143, result.exitCode(), result::toString);
                assertFalse(result.stderr().contains("bug"), result::toString);
                assertSays("no snapshot was ever restored in a drill", node.run("doctor"));
            }
            assertFalse(Files.exists(data.resolve("../..").normalize()), signal);
        }
    }

    @Test
    void aDrillThatComparedNothingDoesNotPassAndNamesTheCause() {
        LabNode node = withStore(groupOf(1).serving().node(0));
        WrongValue.writeRight(node);
        node.run("snapshot", "save").succeeded();

        node.with("ETCD_AWS_ETCD_PEER_PORT", "2390");
        assertEnds(8, "gives no hash: ", node.run("snapshot", "verify"));
        node.with("ETCD_AWS_ETCD_PEER_PORT", "2380");
        WrongValue.writeRight(node);
        compact(node);
        assertEnds(7, "the cluster has compacted its history since", node.run("snapshot", "verify"));
        node.killEtcd();
        assertEnds(7, "no member of its cluster", node.run("snapshot", "verify"));
        assertSays("no snapshot was ever restored in a drill", node.run("doctor"));
    }

    @Test
    void theFollowerThatSavesIsFoundAndItsSnapshotsAreMarked() {
        // Snapshots are more frequent than comparisons, so some have the wrong value.
        LiveGroup live = live(groupOf(3), node -> withStore(node).with("ETCD_AWS_SNAPSHOT_INTERVAL", "2s"))
                .formed();
        WrongValue.writeRight(live.leader());
        Awaitility.await("a snapshot").until(() -> hasLogged(saver(live), "saved snapshot"));
        LabNode sick = saver(live);
        live.mayLeave(sick.id());
        live.awaitWitnesses(sick);
        WrongValue.plant(sick);
        Awaitility.await("the proof").until(() -> hasLogged(sick, "\"kind\":\"distrust\""));
        Awaitility.await("the marks").until(() -> hasLogged(sick, "as suspect") || hasLogged(sick, ", suspect: "));

        LabNode sound =
                live.running().stream().filter(node -> node != sick).findFirst().orElseThrow();
        Awaitility.await("a good snapshot after the suspect ones").until(() -> {
            List<String> lines = listed(sound);
            return !lines.getFirst().contains("suspect")
                    && lines.stream().anyMatch(line -> line.contains(", suspect: "));
        });
        // A snapshot that its confirmation has refuted is suspect before the earlier ones are marked.
        Awaitility.await("a mark on each wrong snapshot")
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    for (String line : listed(sound)) {
                        assertTrue(
                                line.contains("suspect") || !dataOf(live, line).contains(WrongValue.WRONG), line);
                    }
                });
        assertFalse(hasLogged(sound, "\"kind\":\"distrust\""));
        live.verify();
    }

    private static List<String> listed(LabNode node) {
        return node.run("snapshot", "list")
                .succeeded()
                .lines()
                .filter(line -> line.contains("  revision "))
                .toList();
    }

    /** The follower with the lowest id. */
    private static LabNode saver(LiveGroup live) {
        LabNode leader = live.leader();
        return live.running().stream()
                .filter(node -> node != leader)
                .min(Comparator.comparing(LabGroup::memberId))
                .orElseThrow();
    }

    private String dataOf(LiveGroup live, String listed) {
        Path file = directory.resolve("store/" + live.group().name() + "/" + listed.split(" ", 2)[0] + ".db.gz");
        return assertDoesNotThrow(() -> {
            try (InputStream data = new GZIPInputStream(Files.newInputStream(file))) {
                return new String(data.readAllBytes(), StandardCharsets.ISO_8859_1);
            }
        });
    }

    @Test
    void theAlarmOfARemovedMemberEndsAndWritesContinue() {
        LiveGroup live = live(groupOf(3)).formed();
        LabNode leader = live.leader();
        LabNode sick = live.follower();
        MemberId member = LabGroup.memberId(sick);
        live.withoutInvariants();
        Map<String, String> alarm = Map.of("action", "ACTIVATE", "memberID", member.toDecimal(), "alarm", "CORRUPT");
        assertTrue(EtcdGateway.ask(leader, "maintenance/alarm", alarm, Duration.ofSeconds(20))
                .join()
                .isPresent());
        Awaitility.await("the condition").until(() -> hasLogged(leader, "etcd refuses writes"));
        assertNotEquals(0, leader.etcdctl("put", "key", "value").exitCode());
        assertEnds(7, "only the alarm CORRUPT", leader.run("snapshot", "restore", "latest", "--yes"));

        leader.etcdctlUntilAccepted("member", "remove", member.toString());
        WrongValue.writeRight(leader);
        LabGroup.awaitMembers(live.running());
        Awaitility.await("the audit line")
                .until(() ->
                        live.running().stream().anyMatch(node -> hasLogged(node, "\"rule\":\"end-corrupt-alarm\"")));
    }

    @Test
    void findsNoDifferenceUnderWritesCompactionsDefragmentationsAndRestarts() {
        LiveGroup live = live(groupOf(3), node -> node.with("ETCD_AWS_RECONCILE_INTERVAL", "300ms"))
                .formed();
        List<LabNode> nodes = live.running();
        Random random = new Random(1);
        Supplier<LabNode> any = () -> nodes.get(random.nextInt(nodes.size()));
        List<Repeater> load = List.of(
                Repeater.start(Duration.ofMillis(5), () -> change(any.get(), random)),
                Repeater.start(Duration.ofMillis(700), () -> compact(any.get())),
                Repeater.start(
                        Duration.ofMillis(1_500),
                        () -> EtcdGateway.ask(any.get(), "maintenance/defragment", Map.of(), Duration.ofSeconds(10))
                                .join()));
        try {
            for (int times = 1; times <= nodes.size(); times++) {
                long wanted = times * 50L;
                Awaitility.await("comparisons").until(() -> comparisons(nodes) >= wanted);
                nodes.get(times - 1).killEtcd();
                LabGroup.awaitHealthy(nodes);
            }
        } finally {
            load.forEach(Repeater::stop);
        }
        assertEquals(
                List.of(),
                nodes.stream()
                        .flatMap(ProgramLogs::messages)
                        .filter(line -> line.contains("differ"))
                        .toList());
        live.verify();
        assertSays(SAME, nodes.getFirst().run("doctor"));
    }

    private static void change(LabNode node, Random random) {
        String key = "changing/" + random.nextInt(50);
        if (random.nextBoolean()) {
            EtcdGateway.put(node, key, new byte[random.nextInt(20_000)], Duration.ofSeconds(2));
        } else {
            EtcdGateway.ask(node, "kv/deleterange", Map.of("key", EtcdGateway.encode(key)), Duration.ofSeconds(2))
                    .join();
        }
    }

    private static long comparisons(List<LabNode> nodes) {
        return nodes.stream()
                .flatMap(ProgramLogs::messages)
                .filter(line -> line.startsWith("compared the data"))
                .count();
    }
}
