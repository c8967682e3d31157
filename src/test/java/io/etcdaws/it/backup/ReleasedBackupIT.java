package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.WholeProgramTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores the backups of the releases that store evidence of times. */
@Tag("restore")
class ReleasedBackupIT extends WholeProgramTest {
    @ParameterizedTest
    @CsvSource({
        "5e8e247d, --at=2026-12-28T02:12:35Z, --at=2026-12-28T02:13:00Z",
        "75dae59c, --at=2026-12-31T10:07:29Z, --at=2026-12-31T10:08:00Z",
        "590dd1c4, --at=2027-01-01T06:24:55Z, --at=2027-01-01T06:25:30Z",
        "67242f7f, --at=2027-01-02T02:03:37Z, --at=2027-01-02T02:04:10Z",
        "3a0f840b, --at=2027-01-02T17:21:35Z, --at=2027-01-02T17:22:10Z"
    })
    void restoresAProvenTimeAndRefusesAnother(String commit, String atRevision4, String afterTheLastFile) {
        String backup = Path.of("src/test/resources/released", commit, "stored/snapshots/etcd-1")
                .toUri()
                .toString();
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
