package io.etcdaws.it.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Capability;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.WholeProgramTest;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Databases of 20 MB, whose old history etcd deletes after a while, as Kubernetes does. */
@Tag("upgrades")
class DiskSpaceIT extends WholeProgramTest {
    private static final int QUOTA = 20_000_000;

    @Test
    @Capability
    void aNodeThatIsLostWhileTheDatabaseIsFullIsReplacedAndEtcdAcceptsWritesAgain() {
        LiveGroup live = live(
                        groupOf(3),
                        node -> node.with("ETCD_QUOTA_BACKEND_BYTES", "" + QUOTA)
                                .with("ETCD_AUTO_COMPACTION_MODE", "periodic")
                                .with("ETCD_AUTO_COMPACTION_RETENTION", "10s"))
                .formed();
        LabNode lost = live.leader();
        fill(lost);
        live.replace(lost);

        live.awaitConverged();
        int before = live.writer().acknowledged();
        Awaitility.await("writes").until(() -> live.writer().acknowledged() > before);

        String defragmented = live.running().get(0).run("defrag").succeeded();
        // Leadership transfers are not counted, because periodic mode may have made one at the same time.
        Stream<String> steps = defragmented.lines().filter(line -> line.startsWith("defragment the database of "));
        assertEquals(3, steps.count(), defragmented);

        Result doctor = live.running().get(0).run("doctor");
        assertEquals(10, doctor.exitCode(), doctor::toString);
        assertEquals(
                List.of(
                        "FAIL  group: NAME has no lifecycle hook etcd-aws-launch, so it does not wait until a new node is ready",
                        "FAIL  group: NAME has no lifecycle hook etcd-aws-terminate, so instances are terminated before their members have left",
                        "FAIL  snapshots: there are no backups of etcd's data",
                        "Serving, but needs attention: 3 of 3 voters, one can fail"),
                doctor.stdout()
                        .lines()
                        .filter(line -> !line.startsWith("ok ") && !line.startsWith(" "))
                        .map(line -> line.replaceFirst("\\. To fix: .*", "").replaceFirst("group: \\S+", "group: NAME"))
                        .toList());
        live.verify();
    }

    /** Writes until etcd refuses, and then deletes the keys. Until then, a compaction cannot free their space. */
    private static void fill(LabNode node) {
        byte[] megabyte = new byte[1_000_000];
        int written = 0;
        while (EtcdGateway.put(node, "large/" + written, megabyte, Duration.ofSeconds(10))) {
            written++;
            assertTrue(written < 2 * QUOTA / megabyte.length, "the database is never full");
        }
        Awaitility.await("the deletion")
                .until(() -> node.etcdctl("del", "--prefix", "large/").exitCode() == 0);
    }
}
