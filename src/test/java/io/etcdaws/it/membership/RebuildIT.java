package io.etcdaws.it.membership;

import static io.etcdaws.it.Rebuilds.awaitRebuilt;
import static io.etcdaws.it.Rebuilds.rebuilds;
import static io.etcdaws.it.Rebuilds.whileStopped;
import static io.etcdaws.it.RestoringTest.awaitTag;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Rebuilds;
import io.etcdaws.it.Spoiling;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.it.WrongValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member with bad data is rebuilt while a client writes, but only with proof and a safe rest. */
@Tag("rebuild")
class RebuildIT extends WholeProgramTest {

    @Test
    void aMemberWithATornLogIsRebuilt() {
        LiveGroup live = formed(groupOf(3, Etcd.V3_5));
        LabNode sick = live.follower();
        live.mayLeave(sick.id());
        Awaitility.await("a long log").until(() -> live.writer().acknowledged() > 50);

        whileStopped(sick, Spoiling::tearLog);

        assertRebuilt(live, sick, "the write-ahead log ends at entry");
    }

    @Test
    void aMemberThatWasRestoredByHandWithItsOldIdsIsRebuilt() {
        LiveGroup live = formed(groupOf(3).serving());
        LabNode sick = live.follower();
        live.mayLeave(sick.id());
        Path snapshot = directory.resolve("snapshot.db");
        Path restored = directory.resolve("restored");
        sick.etcdctl("snapshot", "save", snapshot.toString()).succeeded();
        Processes.run(
                "%s snapshot restore %s --data-dir %s --name %s --initial-cluster %s --initial-advertise-peer-urls %s"
                        .formatted(
                                Etcd.CURRENT.binary("etcdutl"),
                                snapshot,
                                restored,
                                sick.id(),
                                LabGroup.initialCluster(live.running()),
                                sick.peerUrl()));

        whileStopped(
                sick,
                node -> Processes.run(
                        "rm -r %s/member && mv %s/member %1$s".formatted(node.dataDirectory(), restored)));

        assertRebuilt(live, sick, "it had acknowledged later entries");
    }

    @Test
    void aMemberWithAShortLogDoesNotVoteForOneThatLacksWrites() throws IOException {
        LiveGroup live = formed(groupOf(3));
        LabNode intact = live.leader();
        LabNode sick = live.follower();
        loseLateWriteInLog(live, intact, sick);

        intact.machine().boot();

        awaitLateWrite(live);
        assertNothingWasRebuilt(live);
    }

    @Test
    void theStepThatAShortLogNamesBringsTheClusterBackWithTheWritesInItsDatabase() throws IOException {
        LiveGroup live = formed(groupOf(3));
        LabNode intact = live.leader();
        LabNode sick = live.follower();
        loseLateWriteInLog(live, intact, sick);
        live.terminate(intact);
        assertTrue(doctor(sick, "data").endsWith("etcd-aws snapshot restore latest"));

        sick.run("snapshot", "restore", "latest", "--yes").succeeded();

        awaitLateWrite(live);
    }

    @Test
    void twoDamagedMembersOfFiveAreRebuilt() {
        LiveGroup live = formed(groupOf(5));
        live.withoutInvariants();
        List<LabNode> sick = List.copyOf(live.running().subList(0, 2));

        whileStopped(sick.get(0), _ -> whileStopped(sick.get(1), _ -> sick.forEach(Spoiling::damageDatabase)));

        Awaitility.await("both rebuilds").until(() -> sick.stream().allMatch(node -> node.dataSetAside() == 1));
        live.awaitConverged();
        assertEquals(Set.of(), live.writer().lost());
    }

    @Test
    void dataThatIsMovedAwayWhileEtcdIsStoppedKeepsItsMember() {
        LiveGroup live = formed(groupOf(3));
        Path away = directory.resolve("away");

        whileStopped(live.follower(), node -> {
            Path member = node.dataDirectory().resolve("member");
            node.machine().periodic().disable();
            node.machine().periodic().kill();
            Processes.run("mv " + member + " " + away);
            node.machine().periodic().enable();
            awaitSaid(node, "the data may come back");
            Processes.run("mv " + away + " " + member);
        });

        live.awaitConverged();
        assertNothingWasRebuilt(live);
    }

    private static void awaitLateWrite(LiveGroup live) {
        for (LabNode node : live.running()) {
            Awaitility.await("the late write")
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> node.etcdctl("get", "late").stdout().contains(WrongValue.RIGHT));
        }
    }

    /** The third member misses the write. It and the sick one then boot. */
    private static void loseLateWriteInLog(LiveGroup live, LabNode intact, LabNode sick) throws IOException {
        LabNode behind = live.running().stream()
                .filter(it -> it != intact && it != sick)
                .findFirst()
                .orElseThrow();
        live.withoutInvariants();
        int end = Spoiling.writtenBytes(Spoiling.log(sick));
        behind.machine().powerOff();
        intact.etcdctl("put", "late", WrongValue.RIGHT).succeeded();
        sick.etcdctl("defrag").succeeded(); // Commits the database.
        intact.machine().powerOff();
        sick.machine().powerOff();
        Spoiling.overwrite(Spoiling.log(sick), end, new byte[Spoiling.writtenBytes(Spoiling.log(sick)) - end]);
        // As after a long time without a start.
        try (Stream<Path> files = Files.list(sick.directory())) {
            Files.delete(files.filter(file -> file.toString().endsWith(".lock"))
                    .findFirst()
                    .orElseThrow());
        }

        behind.machine().boot();
        sick.machine().boot();
        awaitSaid(sick, "etcd must not start with this log");
    }

    @Test
    void aFollowerWithAWrongValueIsRebuilt() {
        LiveGroup live = formed(groupOf(3));
        LabNode sick = live.follower();
        live.mayLeave(sick.id());

        changeValue(live, sick);

        assertRebuilt(live, sick, "differs from that of the majority");
    }

    @Test
    void aLeaderWithAWrongValueIsRebuiltAndNoFollowerIs() {
        LiveGroup live = formed(groupOf(3));
        LabNode sick = live.leader();
        live.mayLeave(sick.id());

        changeValue(live, sick);

        assertRebuilt(live, sick, "differs from that of the majority");
    }

    @Test
    void writesContinueAfterEtcdsOwnAlarmIfTheRebuildIsSwitchedOn() {
        LabGroup group = groupOf(3, Etcd.CURRENT, "--corrupt-check-time=3s");
        LiveGroup live = formed(group, node -> node.with("ETCD_AWS_MEMBERSHIP_REBUILD", "false"));
        LabNode sick = live.follower();
        live.mayLeave(sick.id());
        changeValue(live, sick);
        Awaitility.await("the alarm")
                .until(() -> sick.etcdctl("alarm", "list").stdout().contains("CORRUPT"));
        awaitSaid(sick, "It is not rebuilt, because membership.rebuild is off");
        assertEquals(0, sick.dataSetAside());

        sick.with("ETCD_AWS_MEMBERSHIP_REBUILD", "true").machine().periodic().kill();

        // During the alarm no member reports that it is healthy, so the recorder cannot judge the removal.
        awaitRebuilt(live, sick, "differs from that of the majority");
        assertEquals(Set.of(), live.writer().lost());
    }

    @Test
    void oneOfTwoMembersKeepsItsDamagedDataAndSaysWhatToDo() {
        LiveGroup live = formed(groupOf(2));
        LabNode sick = live.follower();
        live.withoutInvariants();

        whileStopped(sick, Spoiling::damageDatabase);

        awaitSaid(sick, "so etcd tries to run with it");
        String data = doctor(sick, "data");
        assertTrue(data.matches("(?s)FAIL  data: the data on this node is damaged .* snapshot restore latest"), data);
        assertNothingWasRebuilt(live);
    }

    @Test
    void anEtcdThatExitsForAnotherReasonKeepsItsDataAndItsErrorIsReported() {
        LiveGroup live = formed(groupOf(3));
        LabNode node = live.follower();

        whileStopped(node, it -> it.withEtcdFlag("--no-such-option"));

        String error = "etcd on this node exits with the error \"flag provided but not defined: -no-such-option\"";
        awaitSaid(node, error);
        assertTrue(doctor(node, "cluster").contains(error));
        assertTrue(doctor(node, "data").startsWith("ok "));
        assertNothingWasRebuilt(live);
    }

    private LiveGroup formed(LabGroup group) {
        return formed(group, _ -> {});
    }

    private LiveGroup formed(LabGroup group, Consumer<LabNode> setUp) {
        LiveGroup live = live(group, setUp.andThen(Rebuilds::showEtcdLog)).formed();
        awaitTag(group);
        live.leader().etcdctl("put", WrongValue.KEY, WrongValue.RIGHT).succeeded();
        return live;
    }

    private static void changeValue(LiveGroup live, LabNode node) {
        live.awaitWitnesses(node);
        WrongValue.plant(node);
    }

    private static void awaitSaid(LabNode node, String text) {
        Awaitility.await(text).until(() -> ProgramLogs.messages(node).anyMatch(line -> line.contains(text)));
    }

    /** The results of a check. An advised command continues its result on an indented line. */
    private static String doctor(LabNode node, String check) {
        return Stream.of(node.run("doctor").stdout().split("\n(?! )"))
                .filter(result -> result.contains("  " + check + ": "))
                .collect(Collectors.joining("\n"));
    }

    private static void assertNothingWasRebuilt(LiveGroup live) {
        assertEquals(List.of(), rebuilds(live));
        live.running().forEach(node -> assertEquals(0, node.dataSetAside()));
    }

    private static void assertRebuilt(LiveGroup live, LabNode sick, String why) {
        awaitRebuilt(live, sick, why);
        live.verify();
    }
}
