package io.etcdaws.it.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Spoiling;
import io.etcdaws.it.Tools.Etcd;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A drill tells a fault of the snapshot from a fault of this machine. */
@Tag("replay")
class DrillFaultIT extends RecordingTest {
    private static final String OLD_KEY = "the-old-key";

    private Path bin() {
        return directory.resolve("bin");
    }

    /** Puts a script first on the PATH. In its commands, REAL stands for the program of that name. */
    private void wrap(LabNode node, Etcd version, String program, String commands) throws IOException {
        Path script = Files.writeString(
                Files.createDirectories(bin()).resolve(program),
                "#!/bin/bash\n" + commands.replace("REAL", version.binary(program)) + "\n");
        assertTrue(script.toFile().setExecutable(true));
        node.withEtcd(version).with("PATH", bin() + ":" + node.variable("PATH"));
    }

    private static Processes.Result verify(LabNode node) {
        return node.run("snapshot", "verify");
    }

    private void assertNoDrillHasFailed(LabGroup group) throws IOException {
        assertEquals(Optional.empty(), store(group).drillNotes().failedDrill());
    }

    @ParameterizedTest
    @EnumSource(Etcd.class)
    void aRecordThatEtcdCannotReadFailsTheDrill(Etcd version) throws IOException {
        LabGroup group = groupOf(1, version).serving();
        LabNode node = backedUp(group.node(0));
        KeyClient etcd = new KeyClient(node);
        etcd.write(OLD_KEY, "old");
        etcd.write("later", "new");
        // The byte before a key is its length, which now exceeds the record.
        String right = "\n" + (char) OLD_KEY.length() + OLD_KEY;
        String wrong = "\n" + (char) Byte.MAX_VALUE + OLD_KEY;
        Awaitility.await("the damage").during(Duration.ofMillis(500)).until(() -> {
            Spoiling.replace(Spoiling.database(node), right, wrong);
            return Files.readString(Spoiling.database(node), StandardCharsets.ISO_8859_1)
                    .contains(wrong);
        });
        node.run("snapshot", "save").succeeded();

        Processes.Result result = verify(node);

        assertEnds(8, "failed to unmarshal mvccpb.KeyValue", result);
        assertTrue(store(group).drillNotes().failedDrill().isPresent(), result::toString);
        assertEnds(8, "is damaged", result);
        if (version == Etcd.CURRENT) {
            assertSays(node.run("status").stdout(), "a snapshot could not be restored in a drill");
        }
    }

    /** Both limits let etcd start with a small database. etcd holds the names of all keys in its memory. */
    @Test
    void aGoodSnapshotThatIsTooLargeForThisMachineDoesNotFail() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode node = backedUp(group.node(0));
        wrap(node, Etcd.CURRENT, "etcd", "ulimit -d 150000; exec REAL \"$@\"");
        wrap(node, Etcd.CURRENT, "etcdutl", "ulimit -f 80000; exec REAL \"$@\"");
        node.run("snapshot", "save").succeeded();
        verify(node).succeeded();
        for (int i = 0; i < 100; i++) {
            assertTrue(EtcdGateway.put(node, i + "k".repeat(1_000_000), new byte[1], Duration.ofMinutes(1)));
        }
        node.run("snapshot", "save").succeeded();

        assertEnds(8, "file too large. That says nothing about the snapshot", verify(node));
        assertNoDrillHasFailed(group);

        Files.delete(bin().resolve("etcdutl"));
        assertEnds(7, "memory", verify(node));
        assertNoDrillHasFailed(group);
    }

    @Test
    void anEtcdThatIsBrokenOrOlderOrFailsOnceDoesNotFailTheSnapshot() throws IOException {
        LabGroup group = groupOf(1, Etcd.CURRENT).serving();
        LabNode node = backedUp(group.node(0));
        new KeyClient(node).write("key", "value");
        node.run("snapshot", "save").succeeded();
        String withoutData = "exec REAL \"$@\" --data-dir=/dev/null/data";

        wrap(node, Etcd.CURRENT, "etcd", withoutData);
        assertEnds(8, "an empty database of the same size fails here, too", verify(node));
        assertNoDrillHasFailed(group);

        Files.delete(bin().resolve("etcd"));
        assertEnds(8, "it is of version 3.7, and etcd 3.6 is installed here", verify(node.withEtcd(Etcd.V3_6)));
        assertNoDrillHasFailed(group);

        wrap(
                node,
                Etcd.CURRENT,
                "etcd",
                "[[ $1 != --config-file* ]] && mkdir \"$0.failed\" && " + withoutData + "\nexec REAL \"$@\"");
        assertSays(verify(node).succeeded(), "has the same keys as the cluster");
        assertTrue(Files.exists(bin().resolve("etcd.failed")));
    }

    @Test
    void aDrillWorksAfterThePrivateDirectoriesOfPeriodicModeWereDeleted() throws IOException {
        LabGroup group = groupOf(1).serving();

        Processes.Running program = startWithDeletedDirectory(backedUp(group.node(0)), "true");

        Awaitility.await("a drill")
                .until(() ->
                        store(group).drillNotes().lastDrilled().isPresent() || hasSaid(program, "(condition drill_"));
        assertTrue(store(group).drillNotes().lastDrilled().isPresent(), Files.readString(program.stderr()));
    }

    @Test
    void theRestartIsNamedIfEtcdsDiskIsNoWayOut() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode node = backedUp(group.node(0));

        Processes.Running program = startWithDeletedDirectory(
                node, "mount --bind -o ro " + node.dataDirectory() + " " + node.dataDirectory());

        awaitSaid(program, "(condition drill_");
        String log = Files.readString(program.stderr());
        assertSays(log, "the private /var/tmp of this service (PrivateTmp) was deleted", "systemctl restart etcd-aws");
        assertFalse(log.contains("SystemVolumeSize"), log);
    }

    /** Mounts a directory at /var/tmp for periodic mode alone, as systemd does, and deletes that directory. */
    private Processes.Running startWithDeletedDirectory(LabNode node, String command) throws IOException {
        Path own = Files.createDirectory(directory.resolve("systemd-private"));
        String mounts = "mount --bind " + own + " /var/tmp && rmdir " + own + " && " + command;
        programs.add(node.startThrough(List.of("unshare", "--mount", "sh", "-c", mounts + " && exec \"$@\"", "-")));
        return programs.getLast();
    }

    @Test
    void aRestoreWorksWithAScriptThatChangesItsDirectory() throws IOException {
        Recorded cluster = recorded();
        LabNode node = cluster.group().node(0);
        awaitSaved(cluster.files(), cluster.etcd().write("key", "value"));
        kill(cluster.program());
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        wrap(node, Etcd.CURRENT, "etcd", "cd " + elsewhere + " && exec REAL \"$@\"");

        Processes.Running restore =
                node.start("snapshot restore --dry-run latest --replace --revision 2".split(" ", -1));
        programs.add(restore);

        Awaitility.await("the plan")
                .until(() -> !restore.process().isAlive() || elsewhere.toFile().list().length > 0);
        assertEquals(List.of(), List.of(elsewhere.toFile().list()));
        assertSays(restore.await(LabNode.LIMIT).succeeded(), "Replayed 1 recorded", "test restore has passed");

        wrap(node, Etcd.CURRENT, "etcd", "cd " + elsewhere + " && exec ./missing \"$@\"");
        Processes.Result broken = restore(node, "latest --replace --revision 2");
        assertEnds(8, "is a script, and cannot start an isolated etcd", broken);
        assertEnds(8, "No such file or directory", broken);
    }
}
