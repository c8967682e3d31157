package io.etcdaws.it.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Procedure;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.sandbox.machine.NodeServices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The steps of docs/operate/upgrades.md before etcd 3.6. {@code test_runbooks_upgrade.py} runs them with the real {@code setup}. */
@Tag("upgrades")
class EtcdUpgradeIT extends WholeProgramTest {
    private static final String V2_FINDING =
            "FAIL  upgrade: the write-ahead log on this node has requests of the v2 API";

    private static final Path PAGE = Path.of("docs/operate/upgrades.md");

    @Test
    void doctorFindsTheV2RequestsThatStop36AndTheProcedureClearsThem() throws IOException {
        LabNode node = groupOf(1, Etcd.V3_4).serving().node(0).knowingItsData();
        node.etcdctl("put", "greeting", "hello").succeeded();
        // The health checks of this command leave the v2 requests.
        assertTrue(doctor(node, "3.5").contains("ok    upgrade: ready for the upgrade"));
        restartWith(Etcd.V3_5, node);

        String before = doctor(node, "3.6");
        assertTrue(before.contains(V2_FINDING), before);
        assertACopyOfTheDataStops36(node);

        new Procedure(PAGE, Map.of()).run(node, "ETCD_SNAPSHOT_COUNT=10");

        String after = doctor(node, "3.6");
        assertFalse(after.contains("write-ahead log"), after);
        // The lab's 3.5 is older than the release that the manual and doctor require.
        assertTrue(after.contains("install " + releaseBefore36() + " on all nodes"), after);
        restartWith(Etcd.V3_6, node);
        assertEquals("greeting\nhello\n", node.etcdctl("get", "greeting").succeeded());
    }

    private static String releaseBefore36() throws IOException {
        return Files.readString(Path.of("docs/start/requirements.md"))
                .replaceFirst("(?s).*to the next minor version\\. \\| \\| (\\S+) \\|.*", "$1 or newer");
    }

    private void assertACopyOfTheDataStops36(LabNode node) {
        Path original = directory.resolve("original");
        node.killEtcd();
        Processes.run("cp -a " + node.dataDirectory() + " " + original);
        node.withEtcd(Etcd.V3_6).startEtcd();
        Awaitility.await("the panic of 3.6")
                .until(() -> Files.readString(node.directory().resolve(NodeServices.ETCD_LOG))
                        .contains("panic: detected disallowed v2 WAL"));
        node.killEtcd();
        node.wipeData();
        Processes.run("mv " + original + " " + node.dataDirectory());
        restartWith(Etcd.V3_5, node);
    }

    private static String doctor(LabNode node, String target) {
        return node.run("doctor", "--upgrade-to", target).stdout();
    }

    private static void restartWith(Etcd version, LabNode node) {
        node.killEtcd();
        node.withEtcd(version).startEtcd();
        LabGroup.awaitHealthy(List.of(node));
    }
}
