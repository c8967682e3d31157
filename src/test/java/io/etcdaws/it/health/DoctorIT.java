package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code doctor} says about clusters of real etcd. */
@Tag("status")
class DoctorIT extends WholeProgramTest {
    @ParameterizedTest
    @CsvSource({"V3_5, 3.6, is too old for an upgrade to 3.6", "V3_6, 3.7, ok    upgrade: ready for the upgrade"})
    void saysWhetherEtcdCanBeUpgraded(Etcd version, String target, String finding) {
        LabNode node = groupOf(1, version).serving().node(0).knowingItsData();

        Result doctor = node.run("doctor", "--upgrade-to", target);

        assertTrue(doctor.stdout().contains(finding), doctor::toString);
    }

    @Test
    void namesTheZoneWhoseLossWouldCostTheQuorum() {
        LabGroup group = groupOf(4);
        // The fourth instance is in the zone of the first.
        group.node(1).terminate();
        group.nodes().remove(1);
        group.cloud().setDesired(3);

        String said = group.serving().node(0).run("doctor").stdout();

        assertTrue(
                said.contains(
                        "FAIL  group: the loss of availability zone us-east-1a would cost the quorum: it has 2 of the 3"),
                said);
    }

    @Test
    void namesBothVersionsIfAReplacementHasAnEtcdThatIsTooOld() {
        LabGroup group = groupOf(1, Etcd.V3_6).serving();
        group.cloud().setDesired(2);
        LabNode replacement = group.launch().knowingItsData().withEtcd(Etcd.V3_5);
        replacement.decideAndStartEtcd();
        Awaitility.await("the exit of etcd")
                .until(() -> !replacement.machine().etcd().runs());

        String said = replacement.run("doctor").stdout();

        assertFalse(said.contains("ok    versions"), said);
        assertMatches(
                "FAIL  versions: \\S+ on this node is etcd 3\\.5\\.\\d+, which cannot run in a cluster that has the version 3\\.6"
                        + ".*\n +etcd-aws setup --again --etcd 3\\.6\\.\\d+\n",
                said);

        replacement.withEtcd(Etcd.V3_6).decideAndStartEtcd();
        Awaitility.await("the replacement")
                .until(() -> replacement.etcdctl("endpoint", "status").exitCode() == 0);
        assertMatches("ok    versions: etcd 3\\.6", replacement.run("doctor").stdout());
    }

    @Test
    void allThatNeedEtcdutlNameItBeforeTheyChangeAnything() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode node = group.node(0).knowingItsData();
        group.cloud().tag("etcd-aws:cluster-id", LabGroup.clusterId(node));
        Path programs = Files.createDirectory(directory.resolve("bin"));
        for (String name : List.of("etcd", "etcdctl")) {
            Files.createSymbolicLink(programs.resolve(name), Path.of(Etcd.CURRENT.binary(name)));
        }
        String backup = "file://" + Files.createDirectory(directory.resolve("backup"));
        node.with("PATH", programs + ":/usr/bin:/bin").with("ETCD_AWS_SNAPSHOT_LOCATION", backup);
        node.run("snapshot", "save").succeeded();
        String[] export = {
            "snapshot", "export", "latest", directory.resolve("export.db").toString()
        };
        String fix = "To fix: copy etcdutl of etcd 3.7.";

        assertMatches(
                "warn  versions: etcdutl is not on the PATH.*" + fix,
                node.run("doctor").stdout());
        assertEnds(2, fix, node.run("snapshot", "restore", "latest", "--replace", "--yes"));
        assertEnds(2, fix, node.run(export));
        assertEnds(7, fix, node.run("snapshot", "verify"));
        // setup runs this on each later node of a group that began with a backup.
        node.with("ETCD_AWS_BOOTSTRAP_RESTORE_FROM", backup + "/earlier");
        node.run("snapshot", "bootstrap").succeeded();

        Files.createSymbolicLink(programs.resolve("etcdutl"), Path.of(Etcd.CURRENT.binary("etcdutl")));
        node.run(export).succeeded();
    }

    private static void assertMatches(String pattern, String said) {
        assertTrue(Pattern.compile(pattern).matcher(said).find(), said);
    }
}
