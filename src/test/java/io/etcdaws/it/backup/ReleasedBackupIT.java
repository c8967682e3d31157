package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.WholeProgramTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Restores the backup that 5e8e247d wrote, the first release with evidence of times. */
class ReleasedBackupIT extends WholeProgramTest {
    private static final String BACKUP = "file://"
            + Path.of("src/test/resources/released/5e8e247d/stored/snapshots/etcd-1")
                    .toAbsolutePath();
    private static final String AT_REVISION_4 = "--at=2026-12-28T02:12:35Z";
    private static final String AFTER_THE_LAST_FILE = "--at=2026-12-28T02:13:00Z";

    @Test
    void restoresAProvenTimeAndRefusesAnother() {
        LabNode node = groupOf(1).node(0).knowingItsData();
        node.machine().boot();
        node.machine().supervise();
        LabGroup.awaitHealthy(List.of(node));

        assertEnds(
                7, "--revision 5", node.run("snapshot", "restore", BACKUP, AFTER_THE_LAST_FILE, "--replace", "--yes"));
        node.run("snapshot", "restore", BACKUP, AT_REVISION_4, "--replace", "--yes")
                .succeeded();

        assertEquals(
                "shop/apples\n11\nshop/till\nopen\n",
                node.etcdctl("get", "--prefix", "shop/").succeeded());
    }
}
