package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Restores the backups of the releases that store evidence of times. */
@Tag("restore")
class ReleasedBackupIT extends WholeProgramTest {
    @ParameterizedTest
    @EachRelease(since = "0.2.0", rows = "restore-at")
    void restoresAProvenTimeAndRefusesAnother(Release release, String atRevision4, String afterTheLastFile) {
        String backup =
                release.files().resolve("stored/snapshots/etcd-1").toUri().toString();
        LabNode node = groupOf(1).node(0).knowingItsData();
        node.machine().boot();
        node.machine().supervise();
        LabGroup.awaitHealthy(List.of(node));

        assertEnds(7, "--revision 5", node.run("snapshot", "restore", backup, afterTheLastFile, "--replace", "--yes"));
        node.run("snapshot", "restore", backup, atRevision4, "--replace", "--yes")
                .succeeded();

        assertEquals(
                "shop/apples\n11\nshop/till\nopen\n",
                node.etcdctl("get", "--prefix", "shop/").succeeded());
    }
}
