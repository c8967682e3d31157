package io.etcdaws.released;

import static io.etcdaws.released.CapturedFiles.copy;
import static io.etcdaws.released.CapturedFiles.expect;
import static io.etcdaws.released.CapturedFiles.path;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.Certificates;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.SecondCluster;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.it.recovery.RecoveringGroup;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.proxy.rules.HaproxyConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Runs the jar of a new release, and captures the files that {@code stored.md} lists. The tests rely on the names and addresses of the
 * groups, which follow from their order.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoredFilesCapture extends WholeProgramTest {
    private static final int BYTES_WITH_THE_IDS = 256;

    @Test
    @Order(1)
    void aGroupServesAndIsRestored() throws IOException {
        // Automatic recovery writes the signs of life. It must not begin here.
        LiveGroup live = live(groupOf(2), node -> recovering(node, "1h"));
        live.withoutInvariants();
        new FirstGroupLife(live, store()).run();
    }

    @Test
    @Order(2)
    void twoClustersOfAGroupBeginWithThatBackup() throws IOException {
        Processes.run("cp -R " + path("stored/snapshots") + " " + directory.resolve("old-backup"));
        LabGroup group = groupOf(1);
        String first = begin(group.node(0), group, "etcd-aws:cluster-id");
        copy(store().resolve("etcd-2/bootstrap.txt"), "stored/begun/etcd-2/bootstrap.txt");
        expect("begun", first);
        LabNode beside = SecondCluster.beside(group.node(0), group, directory);
        try {
            String second = begin(beside, group, SecondCluster.TAG);
            expect("shared", "etcd-aws:cluster-id", first, second);
            expect("shared", SecondCluster.TAG, second, first);
        } finally {
            beside.close();
        }
        group.node(0).close();
        copy(store().resolve("etcd-2"), "stored/shared/etcd-2");
    }

    /** Returns the id of the new cluster. */
    private String begin(LabNode node, LabGroup group, String tagKey) {
        backedUp(node)
                .knowingItsData()
                .with("ETCD_AWS_MANAGEMENT_ADDRESS", "off")
                .with("ETCD_AWS_RECONCILE_INTERVAL", "2s")
                .with("ETCD_AWS_BOOTSTRAP_RESTORE_FROM", "file://" + directory.resolve("old-backup/etcd-1"));
        node.machine().boot();
        node.run("snapshot", "bootstrap").succeeded();
        node.run("snapshot", "save").succeeded();
        return ClusterTag.parse(Objects.requireNonNull(group.cloud().tags().get(tagKey)))
                .cluster();
    }

    @Test
    @Order(3)
    void aMemberHasACustomNameAndAnEtcdIgnoresThePeersFile() throws IOException {
        LabGroup group = groupOf(1);
        LiveGroup live = live(group);
        live.withoutInvariants();
        LabNode custom = group.node(0);
        custom.setUpByHand("etcd1", custom.peerUrl());
        custom.writePeersFile("ETCD_INITIAL_CLUSTER_STATE=new\nETCD_NAME=etcd1\nETCD_INITIAL_CLUSTER=etcd1="
                + custom.peerUrl() + "\n");
        custom.startEtcd();
        LabGroup.awaitHealthy(List.of(custom));
        custom.machine().periodic().enable();
        captureBesidePeersFile(custom, ".instances");
        RestoringTest.awaitTag(group);

        LabNode node = group.launch();
        Path file = Files.writeString(
                directory.resolve("etcd.yaml"),
                "data-dir: %s\nlisten-client-urls: %s\nadvertise-client-urls: %2$s\nlisten-peer-urls: %s\n"
                        .formatted(Files.createDirectories(node.dataDirectory()), node.clientUrl(), node.peerUrl()));
        live.join(node.withEtcdFlag("--config-file=" + file));
        captureBesidePeersFile(node, ".ignored");
        node.machine().powerOff();
        captureData(node, "ignored");
        expect("ignored", file);
    }

    @Test
    @Order(4)
    void aProxyConfiguresHaproxy() throws IOException {
        LabGroup group = groupOf(2);
        Certificates certificates = Certificates.create(directory, group);
        group.nodes().forEach(certificates::protect);
        LabNode proxy = group.serving().outsider("proxy");
        certificates.protect(proxy);
        Path haproxy = Files.createDirectory(directory.resolve("haproxy"));
        proxy.with("PROXY_ASG", group.name())
                .with("ETCD_AWS_PROXY_HAPROXY_DIR", haproxy.toString())
                .with("ETCD_AWS_MANAGEMENT_ADDRESS", "off");
        proxy.machine().periodic().enable();
        try {
            for (String name : List.of(HaproxyConfig.FILE, HaproxyConfig.CERTIFICATE)) {
                Awaitility.await(name).until(() -> Files.exists(haproxy.resolve(name)));
                copy(haproxy.resolve(name), "stored/haproxy/" + name);
            }
        } finally {
            proxy.close();
        }
        expect("haproxy", networkOf(proxy));
    }

    @Test
    @Order(5)
    void aGroupLosesItsInstanceAndRecovers() throws IOException {
        LabGroup lab = groupOf(1);
        TagHistory tags = new TagHistory(lab);
        RecoveringGroup group =
                new RecoveringGroup(live(lab, node -> recovering(node, "1s")), new DirectoryStore(store()));
        LabNode lost = group.node(0);
        String replaced = LabGroup.clusterId(lost);
        Awaitility.await("the recording")
                .until(() -> ProgramLogs.messages(lost).anyMatch(it -> it.contains(RecordingTest.RECORDING)));
        group.writeAndAwaitSign();
        group.replace(List.of(lost));
        group.awaitRestored();

        JsonObject recovery = JsonParser.parseString(
                        group.node(0).run("status", "--output", "json").stdout())
                .getAsJsonObject()
                .getAsJsonObject("recovery");
        Instant completeUntil = Instant.parse(recovery.get("completeUntil").getAsString());
        Duration unproven = Duration.between(
                completeUntil, Instant.parse(recovery.get("lostAt").getAsString()));
        for (TagHistory.Line line : tags.capture()) {
            if (line.text().contains(" auto:")) {
                expect(
                        "recovery",
                        line.number(),
                        line.isRestore(),
                        replaced,
                        recovery.get("revision"),
                        recovery.get("at").getAsString(),
                        completeUntil,
                        unproven.toSeconds());
            }
        }
    }

    @Test
    @Order(6)
    void aFounderNamesASnapshotAndBeginsANewHistory() throws IOException {
        LabGroup group = groupOf(1);
        LabNode node = backedUp(group.node(0)).knowingItsData();
        node.onceSucceeds();
        expect("founded", (Object[]) captureBesidePeersFile(node, ".founded"));
        captureTags(group, "founding.txt");

        Path volume = directory.resolve("volume");
        serve(node);
        node.killEtcd();
        Processes.run("cp -a --sparse=always " + node.dataDirectory() + " " + volume);
        serve(node);
        node.etcdctl("put", "key", "abandoned").succeeded();
        node.run("snapshot", "save", "--name", "kept").succeeded();

        node.killEtcd();
        node.wipeData();
        Files.move(volume, node.dataDirectory());
        serve(node);
        node.run("snapshot", "save").succeeded();
        copy(store(), "stored/histories");
        ClusterId cluster = ClusterId.parseHex(LabGroup.clusterId(node));
        expect("histories", group.name(), cluster, BackupHistories.successorOf(cluster));

        node.with("ETCD_AWS_MANAGEMENT_ADDRESS", "off").machine().periodic().enable();
        Awaitility.await("the tag of the backup")
                .until(() -> group.cloud().tags().containsKey("etcd-aws:backup"));
        captureTags(group, "backed-up.txt");
        node.close();
    }

    private static void serve(LabNode node) {
        node.startEtcd();
        LabGroup.awaitHealthy(List.of(node));
    }

    static Map<String, String> captureTags(LabGroup group, String file) throws IOException {
        Map<String, String> tags = new TreeMap<>(group.cloud().tags());
        Files.write(
                path("stored/" + file),
                tags.entrySet().stream().map(Object::toString).toList());
        return tags;
    }

    private Path store() {
        return directory.resolve("store");
    }

    private LabNode backedUp(LabNode node) {
        return node.with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + store())
                .with("ETCD_AWS_SNAPSHOT_INTERVAL", "30d")
                .with("ETCD_AWS_CHANGES_INTERVAL", "1s");
    }

    private void recovering(LabNode node, String after) {
        backedUp(node).with("ETCD_AWS_RECOVERY_AUTOMATIC", "on").with("ETCD_AWS_RECOVERY_AFTER", after);
    }

    static String networkOf(LabNode node) {
        return node.address().replaceFirst("\\d+$", "");
    }

    /** Waits for the file with this ending, and returns its words. */
    static String[] captureBesidePeersFile(LabNode node, String ending) throws IOException {
        Path file = Path.of(node.peersFile() + ending);
        Awaitility.await(file.toString()).until(() -> Files.exists(file));
        String name = "stored/peers/etcd-peers" + ending;
        copy(file, name);
        return Files.readString(path(name)).strip().split("\\s+", -1);
    }

    /** The note beside the data, and the start of etcd's log. */
    static void captureData(LabNode node, String name) throws IOException {
        String log = "member/wal/0000000000000000-0000000000000000.wal";
        copy(node.dataDirectory().resolve("etcd-aws-instance"), "stored/" + name + "/etcd-aws-instance");
        try (InputStream start = Files.newInputStream(node.dataDirectory().resolve(log))) {
            Files.write(path("stored/" + name + "/" + log), start.readNBytes(BYTES_WITH_THE_IDS));
        }
    }
}
