package io.etcdaws.it.membership;

import static io.etcdaws.it.RestoringTest.awaitTag;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.WholeProgramTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A data volume is put back from an earlier snapshot of it, or emptied. The root volume, with the peers file, stays. */
@Tag("rollback")
class RolledBackVolumeIT extends WholeProgramTest {
    private static final int WRITES = 10;

    /** What a node with a rolled-back volume tells the operator. */
    private record Advice(LabNode node, long lastEntry, String command) {}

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
        awaitAdvice(rolledBack);
        intact.machine().boot();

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
    void theAdvisedStepsAcceptARollbackOfAllVolumesToDifferentMoments() {
        LiveGroup live = live(groupOf(3), _ -> {}).formed();
        live.withoutInvariants();
        List<LabNode> nodes = live.running();
        for (LabNode node : nodes) {
            node.etcdctl("put", "late/saved-by-" + node.id(), "value").succeeded();
            snapshotVolume(node);
        }
        writeAndLosePower(nodes);
        nodes.forEach(this::bootWithSnapshot);
        List<Advice> byEntry = nodes.stream()
                .map(RolledBackVolumeIT::awaitAdvice)
                .sorted(Comparator.comparingLong(Advice::lastEntry).reversed())
                .toList();

        Processes.run(byEntry.get(0).command());
        Processes.run(byEntry.get(2).command());
        assertEquals(nodes.size(), lateKeysOn(byEntry.get(0).node()));
        Processes.run(byEntry.get(1).command());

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

        Processes.run(
                awaitAdvice(node, "If this is the only member, .* instead").command());

        assertEquals(1, lateKeysOn(node));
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

    private static void writeAndLosePower(List<LabNode> nodes) {
        LabGroup.awaitHealthy(nodes);
        for (int key = 0; key < WRITES; key++) {
            nodes.getFirst().etcdctl("put", "late/" + key, "value").succeeded();
        }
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
    private static Advice awaitAdvice(LabNode node) {
        Pattern held = Pattern.compile("waiting up to .* for the other members to have a quorum");
        Awaitility.await("--once").until(() -> ProgramLogs.messages(node).anyMatch(held.asPredicate()));
        return awaitAdvice(node, "when the cluster serves");
    }

    private static Advice awaitAdvice(LabNode node, String beforeCommand) {
        Pattern advice = Pattern.compile("(?s)log ends at entry (\\d+).*" + beforeCommand + ":\n  (rm \\S+entry)");
        MatchResult found = Awaitility.await("the advice")
                .until(
                        () -> ProgramLogs.messages(node)
                                .flatMap(line -> advice.matcher(line).results())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        return new Advice(node, Long.parseLong(found.group(1)), found.group(2));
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
