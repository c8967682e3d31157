package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real etcd on a disk that is nearly full, or slow. Requires root and strace. */
@Tag("failures")
class BadDiskIT extends WholeProgramTest {
    private static final long MEGABYTE = 1_000_000;

    private final List<Runnable> repairs = new ArrayList<>();

    @AfterEach
    void repairDisks() {
        repairs.forEach(Runnable::run);
    }

    private static boolean hasLogged(LabNode node, String text) {
        return ProgramLogs.messages(node).anyMatch(line -> line.contains(text));
    }

    @Test
    void defragRefusesOnAnyNodeWhileADiskHasNoRoomAndLeavesNoCopy() throws IOException {
        LabGroup group = groupOf(3);
        LabNode full = group.node(0);
        Path disk = Files.createDirectory(full.dataDirectory());
        Processes.run("mount -t tmpfs -o size=300m,mode=700 etcd " + disk);
        repairs.add(() -> Processes.run("umount --lazy " + disk));
        LiveGroup live = live(group).formed();
        for (int key = 0; key < 40; key++) {
            assertTrue(EtcdGateway.put(full, "large/" + key, new byte[(int) MEGABYTE], Duration.ofSeconds(30)));
        }
        Path snap = disk.resolve("member/snap");
        Awaitility.await("the database").until(() -> Files.size(snap.resolve("db")) > 40 * MEGABYTE);
        Path filler = disk.resolve("filler");
        Processes.run("fallocate -l " + (Files.getFileStore(disk).getUsableSpace() - 10 * MEGABYTE) + " " + filler);

        assertEnds(7, "the disk of " + full.id() + " has ", full.run("defrag"));
        Awaitility.await("the condition").until(() -> hasLogged(full, "has no room for a second copy"));
        Awaitility.await("the report").until(() -> !reports(full).isEmpty());
        assertEnds(7, "the node of " + full.id() + " reports", group.node(1).run("defrag"));
        assertTrue(Files.getFileStore(disk).getUsableSpace() > 5 * MEGABYTE);

        Path leftover = Files.writeString(snap.resolve("db.tmp.123"), "of an earlier attempt");
        Files.delete(filler);
        Awaitility.await("the end of the report").until(() -> reports(full).isEmpty());
        group.node(1).run("defrag").succeeded();
        assertFalse(Files.exists(leftover));
        assertEquals("", reports(full));
        live.verify();
    }

    private static String reports(LabNode node) {
        return node.etcdctl("get", "--prefix", "etcd-aws/disk").succeeded();
    }

    /** Each flush then takes 150 ms. */
    private Running slowDown(LabNode node) {
        String etcd = ProcessHandle.current()
                .descendants()
                .filter(it -> it.info().command().orElse("").endsWith("/etcd"))
                .filter(it -> it.info().commandLine().orElse("").contains("--data-dir=" + node.dataDirectory()))
                .map(it -> Long.toString(it.pid()))
                .findFirst()
                .orElseThrow();
        List<String> command = List.of(
                "strace",
                "-fqq",
                "-o",
                "/dev/null",
                "-e",
                "trace=fdatasync",
                "-e",
                "inject=fdatasync:delay_enter=150000",
                "-p",
                etcd);
        Running strace = Processes.start(node.directory(), "strace", Map.of("PATH", "/usr/bin:/bin"), command);
        repairs.add(() -> strace.process().destroy());
        return strace;
    }

    private static long moves(LiveGroup live) {
        return live.running().stream()
                .flatMap(ProgramLogs::messages)
                .filter(line -> line.contains("\"rule\":\"leave-slow-disk\""))
                .count();
    }

    @Test
    void theLeadershipLeavesASlowDiskButNotForAnotherOneAndNeverReturns() {
        LiveGroup live =
                live(groupOf(3, Etcd.CURRENT, "--unsafe-no-fsync=false")).formed();
        LabNode first = live.leader();
        LabNode second = live.follower();
        Map<LabNode, Running> slow = live.running().stream().collect(Collectors.toMap(node -> node, this::slowDown));
        Awaitility.await("a decision").until(() -> hasLogged(first, "no other member is fit to lead"));
        assertEquals(first, live.leader());

        Objects.requireNonNull(slow.get(second)).process().destroy();
        Awaitility.await("the move").until(() -> live.leader() == second);

        Objects.requireNonNull(slow.get(first)).process().destroy();
        slowDown(second);
        Awaitility.await("a decision").until(() -> hasLogged(second, "no other member is fit to lead"));
        assertEquals(second, live.leader());
        assertEquals(1, moves(live));
        live.verify();
    }
}
