package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Recorder.Entry;
import io.etcdaws.it.SharedGroupTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests periodic mode on three healthy machines, including monitoring, reloading and stopping. */
@Tag("periodic")
class PeriodicIT extends SharedGroupTest {
    private static final Duration LONGEST_STOP = Duration.ofSeconds(5);

    /** These rounds take longer than confirming that a member is gone. */
    private static final int ROUNDS_TO_REMOVE = 5;

    private final Random moments = new Random(7);

    @Override
    public LiveGroup make() throws IOException {
        configure("");
        return new LiveGroup(
                new LabGroup(3, directory, Etcd.CURRENT),
                node -> node.withArguments("--config", configuration().toString())
                        .with("ETCD_AWS_PEERS_FILE_ON_CHANGE", "cp " + node.peersFile() + " " + copyOfPeers(node)));
    }

    private static Path copyOfPeers(LabNode node) {
        return node.directory().resolve("copy");
    }

    private static Path configuration() {
        return directory.resolve("etcd-aws.conf");
    }

    private static void configure(String text) throws IOException {
        Files.writeString(configuration(), text);
    }

    // Monitoring.

    private static String get(LabNode node, String path) {
        return EtcdGateway.management(node, path)
                .orElseThrow(() -> new AssertionError(node.id() + " does not answer " + path))
                .body();
    }

    private static void awaitStatus(LabNode node, String path, int wanted) {
        Awaitility.await(node.id() + path + " to be " + wanted)
                .until(() -> EtcdGateway.management(node, path)
                        .filter(answer -> answer.statusCode() == wanted)
                        .isPresent());
    }

    private static JsonObject status(LabNode node) {
        return JsonParser.parseString(get(node, "/status")).getAsJsonObject();
    }

    @Test
    void isReadyOnlyWhileItsOwnEtcdServes() {
        LabNode node = live().follower();
        awaitStatus(node, "/health/ready", 200);
        assertTrue(get(node, "/view.json").contains(node.id()));
        assertTrue(get(node, "/metrics").contains("etcd_aws_"));

        node.machine().etcd().signal("STOP");
        awaitStatus(node, "/health/ready", 503);
        awaitStatus(node, "/health/live", 200);
        node.machine().etcd().signal("CONT");
        awaitStatus(node, "/health/ready", 200);
    }

    @Test
    void aConvergedClusterCostsOneCallANodeARoundAndNoMetadata() {
        awaitRounds(1);
        // On a busy machine, a probe may time out, and the next round then makes more calls.
        Awaitility.await("two cheap rounds of each node").untilAsserted(() -> {
            long before = rounds();
            Map<String, Long> requests = requestsInRounds(2);
            long rounds = rounds() - before;

            assertEquals(Set.of("DescribeAutoScalingGroups"), requests.keySet());
            long sum = requests.values().stream().mapToLong(Long::longValue).sum();
            // Each node may have one unfinished round that has already called AWS.
            assertTrue(sum <= rounds + live().running().size(), () -> requests + " in " + rounds + " rounds");
        });
    }

    /** The calls of AWS and the reads of an instance's identity. Notices are read all the time. */
    private Map<String, Long> requestsInRounds(int rounds) {
        Map<String, Long> before = live().aws().requests();
        awaitRounds(rounds);
        Map<String, Long> requests = new HashMap<>(live().aws().requests());
        before.forEach((name, times) -> requests.merge(name, -times, Long::sum));
        requests.values().removeIf(times -> times == 0);
        requests.keySet().removeIf(name -> name.startsWith("/") && !name.contains("instance-identity"));
        return requests;
    }

    /** Waits until each node has completed this many more rounds. */
    private void awaitRounds(int more) {
        Awaitility.await("the first round of each node")
                .untilAsserted(() ->
                        live().running().forEach(node -> assertTrue(status(node).has("round"))));
        Map<LabNode, Long> before =
                live().running().stream().collect(Collectors.toMap(node -> node, PeriodicIT::round));
        before.forEach((node, round) -> Awaitility.await(more + " rounds of " + node.id())
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertTrue(round(node) >= round + more)));
    }

    private long rounds() {
        return live().running().stream().mapToLong(PeriodicIT::round).sum();
    }

    private static long round(LabNode node) {
        return status(node).getAsJsonObject("round").get("number").getAsLong();
    }

    // Reloading.

    @Test
    void aChangedConfigurationIsUsedAndAWrongOneRefused() throws IOException {
        LabNode node = live().follower();
        int starts = node.machine().periodic().starts();
        Path backups = directory.resolve("backups");

        configure("etcd-aws.snapshot { location = \"" + backups.toUri() + "\", interval = 5s }\n");
        SnapshotRepository snapshots = SnapshotRepository.of(
                new DirectoryStore(backups), live().group().name());
        Awaitility.await("two snapshots").until(() -> snapshots.list().size() >= 2);
        assertOneSnapshotInEachInterval(snapshots.list());

        configure("etcd-aws.aws.max-attempt = 3\n");
        Awaitility.await("the refusal").until(() -> status(node).has("configurationProblem"));
        assertTrue(status(node).get("configurationProblem").getAsString().contains("max-attempt"));
        awaitStatus(node, "/health/ready", 200);

        configure("");
        node.machine().periodic().signal("HUP");
        Awaitility.await("the problem to be over").until(() -> !status(node).has("configurationProblem"));
        assertEquals(starts, node.machine().periodic().starts(), "it was not restarted");
    }

    /**
     * There is one excuse, which is counted. The turns of the nodes are half a second apart here, so a slow node is overtaken. If one of
     * the two finds the other's data without its description, it says so and takes another name.
     */
    private void assertOneSnapshotInEachInterval(List<SnapshotId> saved) {
        List<SnapshotId> extra =
                saved.stream().filter(id -> id.at().getEpochSecond() % 5 != 0).toList();
        long collisions = live().running().stream()
                .flatMap(ProgramLogs::messages)
                .filter(it -> it.startsWith("an incomplete snapshot has the name"))
                .count();
        assertTrue(extra.size() <= collisions, () -> extra + " after " + collisions + " collisions");
    }

    // Manual changes.

    private Entry memberAt(String peerUrl) {
        return live().recorder().members().stream()
                .filter(member -> member.peerUrl().equals(peerUrl))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aPeerUrlThatLeadsNowhereIsCorrected() {
        LabNode moved = live().follower();
        String id = memberAt(moved.peerUrl()).id();
        String nowhere = live().group().outsider("stranger").peerUrl();

        live().leader().etcdctlUntilAccepted("member", "update", id, "--peer-urls=" + nowhere);

        Awaitility.await("the change and its correction")
                .until(() -> transitions().size() == 2 && live().isConverged());
    }

    @Test
    void aForeignMemberIsReportedAndStays() {
        LiveGroup live = live();
        LabNode stranger = live().group().outsider("stranger");
        live.leader().etcdctlUntilAccepted("member", "add", "stranger", "--peer-urls=" + stranger.peerUrl());
        List<LabNode> members = new ArrayList<>(live.running());
        members.add(stranger);
        stranger.writePeersFile(LabGroup.existingClusterFile(stranger, members));
        stranger.startEtcd();
        try {
            Awaitility.await("the report")
                    .until(() -> live.running().stream()
                            .flatMap(ProgramLogs::messages)
                            .anyMatch(message -> message.contains("belongs to no instance")));
            awaitRounds(ROUNDS_TO_REMOVE);
            assertEquals(4, live.recorder().members().size());
        } finally {
            stranger.close();
        }
        awaitRounds(ROUNDS_TO_REMOVE);
        assertEquals(4, live.recorder().members().size(), "dead or alive, it is not ours");

        Entry member = memberAt(stranger.peerUrl());
        live.mayBeUnaudited(change -> change.member().equals(member.id()));
        live.leader().etcdctlUntilAccepted("member", "remove", member.id());
    }

    // Termination notices.

    @Test
    void anInterruptedSpotInstanceLeavesAndTheOthersRunTheirCommand() {
        LiveGroup live = live();
        LabNode leaving = live.leader();
        live.mayLeave(leaving.id());
        live.aws().interrupt(leaving.id());

        live.awaitLeft(leaving);
        awaitRounds(2);
        assertEquals(2, live.recorder().members().size(), "it does not come back");

        live.replace(leaving);
        live.awaitConverged();
        for (LabNode node : live.running()) {
            Awaitility.await("the command that runs after a change of the peers file")
                    .ignoreExceptions()
                    .until(() -> node.peers().equals(Files.readString(copyOfPeers(node))));
        }
    }

    @Test
    void theLeaderOnAnInstanceAtRiskTransfersTheLeadershipAndLeavesWhenItsReplacementVotes() {
        LiveGroup live = live();
        LabNode leaving = live.leader();
        live.aws().recommendRebalance(leaving.id());

        Awaitility.await("another leader").until(() -> !live.leader().equals(leaving));
        awaitRounds(2);
        assertEquals(3, live.recorder().members().size(), "without a replacement it stays");

        live.mayLeave(leaving.id());
        live.join();
        live.awaitLeft(leaving);
        live.terminate(leaving);
    }

    // Stopping: takes at most 5 s at any point, and leaves no half-written files.

    @Test
    void stopsWhileItStartsAndWhileItChangesTheMembers() throws InterruptedException {
        LabNode leader = live().leader();
        stopAtAnyMomentWithin(Duration.ofSeconds(1), leader);
        stopAtAnyMomentWithin(Duration.ofSeconds(4), leader);
        stopAtAnyMomentWithin(Duration.ofSeconds(4), leader);
        live().awaitConverged();

        live().replace(live().follower());
        stopAtAnyMomentWithin(Duration.ofSeconds(6), live().leader());
    }

    @Test
    void stopsWhileAwsOrTheMetadataOrItsEtcdHang() throws InterruptedException {
        LiveGroup live = live();
        LabNode node = live.follower();

        live.aws().failApis(_ -> EmulatedOutage.NO_ANSWER);
        stopAtAnyMomentWithin(LONGEST_STOP, node);
        live.aws().failApis(_ -> EmulatedOutage.NONE);

        live.aws().failMetadata(_ -> EmulatedOutage.NO_ANSWER);
        stopAtAnyMomentWithin(LONGEST_STOP, node);
        live.aws().failMetadata(_ -> EmulatedOutage.NONE);

        live.awaitConverged();
        node.machine().etcd().signal("STOP");
        stopAtAnyMomentWithin(LONGEST_STOP, node);
        node.machine().etcd().signal("CONT");
    }

    /** Stops the program and starts it again. */
    private void stopAtAnyMomentWithin(Duration period, LabNode node) throws InterruptedException {
        Thread.sleep(moments.nextLong(period.toMillis()));
        live().recorder().remark("SIGTERM: " + node.id());
        Process stopped = node.machine().periodic().disable().orElseThrow();
        stopped.destroy();
        Awaitility.await("periodic mode to end").atMost(LONGEST_STOP).until(() -> !stopped.isAlive());
        // The JVM exits with 143 if the signal arrives before etcd-aws has started.
        assertTrue(Set.of(0, 143).contains(stopped.exitValue()), stopped::toString);
        assertTrue(node.peers().matches("(?s).*ETCD_INITIAL_CLUSTER_STATE=.*\n"), node::peers);
        String[] files = node.directory()
                .toFile()
                .list((_, name) -> name.contains("etcd-peers")
                        && !name.contains(".agreement")
                        && !name.contains(".start")
                        && !name.contains(".founded")
                        && !name.contains(".entry"));
        assertEquals(Set.of("etcd-peers", "etcd-peers.lock", "etcd-peers.periodic"), Set.of(files));
        node.machine().periodic().enable();
        node.machine().supervise();
    }
}
