package io.etcdaws.it.life;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.it.life.Application.Write;
import io.etcdaws.model.etcd.PeerUrl;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One story in each {@link SetUp}. A client writes all the time beside the ordinary clients, and periodic mode is never restarted. */
@Tag("life")
class ClusterLifeIT extends WholeProgramTest {
    /** A suite names its line of the set-ups. Without that, all of them run. */
    static List<SetUp> setUps() {
        Integer line = Integer.getInteger("lab.set-up");
        return line == null ? SetUp.all() : List.of(SetUp.all().get(line - 1));
    }

    @ParameterizedTest
    @MethodSource("setUps")
    void aClusterKeepsItsPromisesForItsWholeLife(SetUp setUp) throws IOException {
        LabGroup group = groupOf(3);
        Installation installation = new Installation(setUp, group, directory);
        group.withOrdinaryClients(installation::optionsOfEtcdctl);
        LiveGroup live = live(group, node -> installation.configure(withAutomaticRecovery(node)));
        live.withoutInvariants();
        live.enableHooks();
        group.nodes().forEach(live::switchOn);
        awaitMembers(live, installation);
        group.awaitClients();

        try (Application application = new Application(live::running, installation.turnLoginOn(group.node(0)))) {
            Story story = new Story(live, installation, application);
            story.check("forming");
            story.replaceANode();
            story.check("a replacement");
            story.deleteKeysAndUndo();
            story.check("an undo");
            story.goBackInTime();
            story.check("going back in time");
            story.loseTwoAndRestore();
            story.check("a restore");
            story.loseAllAndRecover();
            story.check("a recovery");
            story.drill();
            story.check("a drill");
        }
        assertEquals(List.of(), live.violations());
        for (LabNode node : group.nodes()) {
            assertEquals(1, node.machine().periodic().starts(), "starts of periodic mode on " + node.id());
        }
    }

    private static LabNode withAutomaticRecovery(LabNode node) {
        return node.with("ETCD_AWS_RECOVERY_AUTOMATIC", "on")
                .with("ETCD_AWS_RECOVERY_AFTER", "1s")
                .with("ETCD_AWS_CHANGES_INTERVAL", "2s")
                .without("ETCD_AWS_METADATA_WATCH_INTERVAL")
                .without("ETCD_AWS_AWS_SCAN_MAX_AGE")
                .with("ETCD_AWS_MEMBERSHIP_CONFIRM_AFTER", "3s")
                .with("ETCD_AWS_RECONCILE_INTERVAL", "4s")
                .with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s")
                .with("ETCD_AWS_LOG_LEVEL", "info");
    }

    /** Waits until each node lists exactly the running nodes, as voters, and the group's tag names their cluster. */
    private static void awaitMembers(LiveGroup live, Installation installation) {
        Set<String> wanted = live.running().stream()
                .map(node -> "started " + node.id() + " "
                        + PeerUrl.parse(node.peerUrl()).host() + " learner=false")
                .collect(Collectors.toSet());
        for (LabNode node : live.running()) {
            Awaitility.await("the members on " + node.id())
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertEquals(
                            wanted,
                            installation
                                    .etcdctl(node, "member", "list")
                                    .succeeded()
                                    .lines()
                                    .map(line -> line.split(", ", -1))
                                    .map(it -> it[1] + " " + it[2] + " "
                                            + PeerUrl.parse(it[3]).host() + " learner=" + it[5])
                                    .collect(Collectors.toSet())));
        }
        RestoringTest.awaitTag(live.group());
    }

    private record Story(LiveGroup live, Installation installation, Application application) {
        void replaceANode() {
            live.replace(application.awaitNewWrite().member());
        }

        void deleteKeysAndUndo() {
            LabNode node = newestNode();
            JsonObject deleted = json(installation
                    .etcdctl(node, "del", "--prefix", Application.PREFIX, "-w", "json")
                    .succeeded());
            assertTrue(deleted.get("deleted").getAsLong() > 0);
            long before = deleted.getAsJsonObject("header").get("revision").getAsLong() - 1;
            node.run("undo", "--prefix", Application.PREFIX, "--revision", Long.toString(before), "--yes")
                    .succeeded();
        }

        void goBackInTime() {
            Write last = application.awaitNewWrite();
            awaitInBackup(application.awaitNewWrite());
            newestNode()
                    .run(
                            "snapshot",
                            "restore",
                            "latest",
                            "--revision",
                            Long.toString(last.revision()),
                            "--replace",
                            "--yes")
                    .succeeded();

            List<Write> later =
                    application.giveUp(it -> it.cluster().equals(last.cluster()) && it.revision() > last.revision());
            assertFalse(later.isEmpty());
            Set<String> present = keysOn(newestNode());
            assertEquals(
                    List.of(),
                    later.stream().map(Write::key).filter(present::contains).toList(),
                    "later writes");
        }

        /** A member has applied each write that it has acknowledged, and all earlier ones. */
        void loseTwoAndRestore() {
            newestNode().run("pause").succeeded();
            LabNode survivor = application.awaitNewWrite().member();
            lose(live.running().stream().filter(it -> it != survivor).toList());
            Awaitility.await("the advice to restore")
                    .pollInterval(Duration.ofSeconds(3))
                    .untilAsserted(() -> RecordingTest.assertSays(
                            survivor.run("status").stdout(), "etcd-aws snapshot restore latest"));
            Write last = application.promised().stream()
                    .filter(it -> it.member() == survivor)
                    .reduce((_, later) -> later)
                    .orElseThrow();
            application.giveUp(it -> it.at().isAfter(last.at()));

            survivor.run("snapshot", "restore", "latest", "--yes").succeeded();
            survivor.run("resume").succeeded();
        }

        void loseAllAndRecover() {
            Write saved = application.awaitNewWrite();
            awaitSignOfLifeAfter(saved.at().plusSeconds(1));
            awaitInBackup(application.awaitNewWrite());
            lose(live.running());
            awaitMembers(live, installation);

            JsonObject recovery = json(newestNode()
                            .run("status", "--output", "json")
                            .stdout())
                    .getAsJsonObject("recovery");
            Instant completeUntil = Instant.parse(recovery.get("completeUntil").getAsString());
            long revision = recovery.get("revision").getAsLong();
            assertTrue(completeUntil.isAfter(saved.at()) && revision > saved.revision(), recovery::toString);
            application.giveUp(it -> it.cluster().equals(saved.cluster())
                    && it.revision() > revision
                    && it.at().isAfter(completeUntil));
        }

        void drill() {
            RecordingTest.assertSays(
                    newestNode().run("snapshot", "verify").succeeded(), "has the same keys as the cluster");
        }

        /** The promised writes are on each member, a new write reaches the backup, and doctor finds nothing wrong. */
        void check(String step) {
            awaitMembers(live, installation);
            Write fresh = application.awaitNewWrite();
            List<String> promised =
                    application.promised().stream().map(Write::key).toList();
            for (LabNode node : live.running()) {
                Set<String> present = keysOn(node);
                assertEquals(
                        List.of(),
                        promised.stream().filter(key -> !present.contains(key)).toList(),
                        "lost on " + node.id() + " after " + step);
            }
            awaitInBackup(fresh);
            Awaitility.await("doctor after " + step)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(5))
                    .untilAsserted(() -> assertEquals(
                            installation.flaws(),
                            findingsOfDoctor(live.running().getFirst())));
        }

        private static List<String> findingsOfDoctor(LabNode node) {
            Processes.Result result = node.run("doctor", "--output", "json");
            assertTrue(json(result.stdout()).has("checks"), result::toString);
            return EtcdGateway.array(json(result.stdout()), "checks").stream()
                    .map(JsonElement::getAsJsonObject)
                    .filter(check -> !check.get("ok").getAsBoolean())
                    .map(check -> check.get("finding").getAsString().replaceAll("3\\.5\\.\\d+", "3.5"))
                    .toList();
        }

        private void lose(List<LabNode> nodes) {
            nodes.forEach(live::terminate);
            nodes.forEach(_ -> live.join());
        }

        private LabNode newestNode() {
            return live.running().getLast();
        }

        /** The keys that have the value which the application wrote. */
        private Set<String> keysOn(LabNode node) {
            Processes.Result read = Awaitility.await("a read on " + node.id())
                    .until(
                            () -> installation.etcdctl(node, "get", "--prefix", Application.PREFIX, "-w", "json"),
                            it -> it.exitCode() == 0);
            return EtcdGateway.array(json(read.stdout()), "kvs").stream()
                    .filter(pair -> EtcdGateway.decode(pair, "key").equals(EtcdGateway.decode(pair, "value")))
                    .map(pair -> EtcdGateway.decode(pair, "key"))
                    .collect(Collectors.toSet());
        }

        /** A snapshot alone does not count, because it does not show that the changes are recorded. */
        private void awaitInBackup(Write write) {
            ChangeFileDirectory files = SnapshotRepository.of(
                            installation.store(), live.group().name())
                    .changesOf(write.cluster());
            Awaitility.await(write.key() + " in the recorded changes")
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> files.lastAfter(write.revision() - 1, file -> !file.gap())
                            .isPresent());
        }

        /** A sign's name begins with its time. */
        private void awaitSignOfLifeAfter(Instant time) {
            String signs = "@alive/" + live.group().name() + "/";
            Awaitility.await("a sign of life")
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> !installation
                            .store()
                            .listAfter(signs, time.toString().replace(":", ""), 1)
                            .isEmpty());
        }

        private static JsonObject json(String text) {
            return JsonParser.parseString(text).getAsJsonObject();
        }
    }
}
