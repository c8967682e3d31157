package io.etcdaws.it.membership;

import static io.etcdaws.it.RestoringTest.awaitTag;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A data volume is put back from an earlier snapshot of it, or emptied. The root volume, with the peers file, stays unless a test says otherwise. */
@Tag("rollback")
class RolledBackVolumeIT extends WholeProgramTest {
    private static final int WRITES = 10;

    @Test
    void aRolledBackMemberDoesNotVoteForOneThatLacksWrites() {
        LiveGroup live = live(groupOf(3), _ -> {}).formed();
        live.withoutInvariants();
        LabNode intact = live.running().get(0);
        LabNode rolledBack = live.running().get(1);
        LabNode behind = live.running().get(2);
        snapshotVolume(rolledBack);
        behind.machine().powerOff();
        writeAndLosePower(List.of(intact, rolledBack));

        behind.machine().boot();
        bootWithSnapshot(rolledBack);
        awaitHeldBack(rolledBack);
        intact.machine().boot();

        live.running().forEach(node -> assertEquals(WRITES, lateKeysOn(node)));
    }

    @Test
    void aMemberWhoseNotesWentBackWithItsDataDoesNotVoteEither() {
        LiveGroup live = live(groupOf(3), _ -> {}).formed();
        live.withoutInvariants();
        LabNode intact = live.running().get(0);
        LabNode rolledBack = live.running().get(1);
        LabNode behind = live.running().get(2);
        Path notes = directory.resolve("notes");
        Processes.run("mkdir %s && cp -a %s* %1$s".formatted(notes, rolledBack.peersFile()));
        snapshotVolume(rolledBack);
        behind.machine().powerOff();
        write(List.of(intact, rolledBack));
        shutDown(rolledBack);
        intact.machine().powerOff();

        Processes.run("rm %s*; cp -a %s/* %s"
                .formatted(rolledBack.peersFile(), notes, rolledBack.peersFile().getParent()));
        behind.machine().boot();
        bootWithSnapshot(rolledBack);
        awaitHeldBack(rolledBack);
        intact.machine().boot();

        live.running().forEach(node -> assertEquals(WRITES, lateKeysOn(node)));
    }

    /** systemd ends both services at once. */
    private static void shutDown(LabNode node) {
        List<Process> services = Stream.of(node.machine().etcd(), node.machine().periodic())
                .flatMap(service -> service.disable().stream())
                .toList();
        services.forEach(Process::destroy);
        services.forEach(service -> service.onExit().join());
    }

    @Test
    void theClusterReturnsAfterAPowerFailureWhileAwsDoesNotAnswer() {
        LiveGroup live = live(groupOf(3), _ -> {}).formed();
        live.withoutInvariants();
        writeAndLosePower(live.running());
        live.aws().failApis(_ -> EmulatedOutage.GARBAGE);

        live.running().forEach(node -> node.machine().boot());

        live.running().forEach(node -> assertEquals(WRITES, lateKeysOn(node)));
    }

    @Test
    void anEmptiedMemberDoesNotVoteForOneThatMissedItsFirstStart() {
        LiveGroup live = live(groupOf(3), _ -> {});
        live.withoutInvariants();
        LabNode intact = live.group().node(0);
        LabNode behind = live.group().node(1);
        LabNode emptied = live.group().node(2);
        live.switchOn(intact);
        live.switchOn(behind);
        LabGroup.awaitHealthy(List.of(intact, behind));
        awaitTag(live.group());
        behind.machine().powerOff();
        live.switchOn(emptied);
        writeAndLosePower(List.of(intact, emptied));

        emptied.wipeData();
        behind.machine().boot();
        emptied.machine().boot();
        Awaitility.await("--once")
                .until(() -> ProgramLogs.messages(emptied).anyMatch(it -> it.contains("the cluster to regain quorum")));
        intact.machine().boot();

        live.running().forEach(node -> assertEquals(WRITES, lateKeysOn(node)));
    }

    @Test
    void aRestoreOnTheNewestVolumeAcceptsARollbackOfAllVolumes() {
        LiveGroup live = live(groupOf(3), _ -> {}).formed();
        live.withoutInvariants();
        List<LabNode> nodes = live.running();
        for (LabNode node : nodes) {
            node.etcdctl("put", "late/saved-by-" + node.id(), "value").succeeded();
            snapshotVolume(node);
        }
        writeAndLosePower(nodes);
        nodes.forEach(this::bootWithSnapshot);
        nodes.forEach(RolledBackVolumeIT::awaitHeldBack);

        followAdvisedRestore(nodes.getLast());

        nodes.forEach(node -> assertEquals(nodes.size(), lateKeysOn(node)));
    }

    @Test
    void theAdvisedCommandAcceptsARollbackOfTheOnlyMember() {
        LiveGroup live = live(groupOf(1), _ -> {}).formed();
        live.withoutInvariants();
        LabNode node = live.running().get(0);
        node.etcdctl("put", "late/saved", "value").succeeded();
        snapshotVolume(node);
        writeAndLosePower(List.of(node));
        bootWithSnapshot(node);

        followAdvisedRestore(node);

        assertEquals(1, lateKeysOn(node));
    }

    private static void followAdvisedRestore(LabNode node) {
        String advice = Awaitility.await("the advice")
                .until(
                        () -> ProgramLogs.messages(node)
                                .filter(it -> it.contains("rolled back") && it.contains("snapshot restore"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();

        node.run(RestoringTest.adviceIn(advice, "--yes")).succeeded();
    }

    private void snapshotVolume(LabNode node) {
        node.machine().etcd().disable();
        node.killEtcd();
        Processes.run("cp -a --sparse=always " + node.dataDirectory() + " " + directory.resolve("volume-" + node.id()));
        node.machine().etcd().enable();
        LabGroup.awaitHealthy(List.of(node));
    }

    private void bootWithSnapshot(LabNode node) {
        Processes.run(
                "rm -r %s && mv %s %1$s".formatted(node.dataDirectory(), directory.resolve("volume-" + node.id())));
        node.machine().boot();
    }

    private static void write(List<LabNode> nodes) {
        LabGroup.awaitHealthy(nodes);
        for (int key = 0; key < WRITES; key++) {
            nodes.getFirst().etcdctl("put", "late/" + key, "value").succeeded();
        }
    }

    private static void writeAndLosePower(List<LabNode> nodes) {
        write(nodes);
        double written = EtcdGateway.metric(nodes.getFirst(), "etcd_server_proposals_applied_total");
        for (LabNode node : nodes) {
            Path note = Path.of(node.peersFile() + ".entry");
            Awaitility.await("the note")
                    .until(() -> Files.exists(note)
                            && Long.parseLong(Files.readString(note).strip().split(" ", -1)[2]) >= written);
        }
        nodes.forEach(node -> node.machine().powerOff());
    }

    /** Waits until the start of etcd is held back. */
    private static void awaitHeldBack(LabNode node) {
        Pattern held = Pattern.compile("waiting up to .* for the other members to have a quorum");
        Awaitility.await("--once").until(() -> ProgramLogs.messages(node).anyMatch(held.asPredicate()));
    }

    private static long lateKeysOn(LabNode node) {
        return Awaitility.await("a read through a quorum")
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> node.etcdctl("get", "late/", "--prefix", "--print-value-only"),
                        said -> said.exitCode() == 0)
                .stdout()
                .lines()
                .count();
    }
}
