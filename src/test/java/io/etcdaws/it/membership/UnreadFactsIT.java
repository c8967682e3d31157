package io.etcdaws.it.membership;

import static io.etcdaws.it.MachineView.command;
import static io.etcdaws.it.MachineView.optionalFile;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.MachineView;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A fact about a start of etcd cannot be read, or is not what it seems. */
@Tag("unread-facts")
class UnreadFactsIT extends WholeProgramTest {
    private static final String FORCE = "ETCD_FORCE_NEW_CLUSTER";
    private static final String ETCD = Etcd.CURRENT.binary("etcd");
    private static final String NO_AWS = "export AWS_ENDPOINT_URL=http://127.0.0.1:1 ETCD_AWS_AWS_MAX_ATTEMPTS=1";
    private static final int REFUSED = ExitCode.REFUSED.code();

    private static MachineView beside(LabNode node, int seconds, String words) {
        return new MachineView(node).withUnit(seconds, command(words), optionalFile(node.peersFile()));
    }

    private static void write(int keys, LabNode node) {
        IntStream.range(0, keys).forEach(key -> node.etcdctlUntilAccepted("put", "late/" + key, "value"));
    }

    private static long keysOn(LabNode node) {
        LabGroup.awaitHealthy(List.of(node));
        return node.etcdctl("get", "late/", "--prefix", "--print-value-only")
                .succeeded()
                .lines()
                .count();
    }

    private static void start(MachineView machine, LabNode node) {
        machine.run("--once").succeeded();
        node.startEtcd();
    }

    @Test
    void aSlowSystemdDoesNotEndTheNoteOfAForcedStart() {
        LabGroup group = groupOf(3).serving();
        group.nodes().forEach(node -> node.knowingItsData().onceSucceeds());
        LabNode node = group.node(2);
        Path note = Path.of(node.peersFile() + ".forced");
        String forced = ETCD + " --force-new-cluster";
        node.killEtcd();
        LabGroup.awaitHealthy(group.nodes().subList(0, 2));
        assertEnds(REFUSED, "Other members of cluster", beside(node, 0, forced).run("--once"));
        write(50, group.node(0));
        group.nodes().forEach(LabNode::killEtcd);

        assertEnds(
                REFUSED,
                "has seen the option while other voters worked",
                beside(node, 3, forced).run("--once"));
        MachineView failing = beside(node, 0, forced).after("echo 'exit 1' >\"${PATH%%:*}/systemctl\"");
        assertEnds(REFUSED, "systemd does not answer", failing.run("--once --timeout 8s"));
        assertTrue(Files.exists(note));

        start(beside(node, 3, ETCD).after(NO_AWS), node);
        assertFalse(Files.exists(note));
        group.nodes().subList(0, 2).forEach(LabNode::decideAndStartEtcd);
        assertEquals(50, keysOn(node));
    }

    /** The stand-in would answer after the timeout. */
    @Test
    void aSystemdThatHangsHoldsNoStartBackUnlessTheOptionStoodInTheUnit() {
        LabGroup group = groupOf(3).serving();
        LabNode node = group.node(2).knowingItsData();
        node.killEtcd();
        LabGroup.awaitHealthy(group.nodes().subList(0, 2));
        beside(node, 600, ETCD).run("--once --timeout 25s").succeeded();

        assertEnds(REFUSED, FORCE, node.with(FORCE, "true").run("--once"));
        start(beside(node.without(FORCE), 0, ETCD).after("echo 'exit 1' >\"${PATH%%:*}/systemctl\""), node);

        LabGroup.awaitMembers(group.nodes());
        assertFalse(Files.exists(Path.of(node.peersFile() + ".forced")));
    }

    /** Takes a snapshot of the only volume, with the notes beside the peers file. */
    private void snapshot(LabNode node) {
        node.killEtcd();
        Path saved = directory.resolve("snapshot-" + node.id());
        Processes.run(
                "mkdir %s; cp -a --sparse=always %s %s* %1$s".formatted(saved, node.dataDirectory(), node.peersFile()));
    }

    private void putBack(LabNode node) {
        Processes.run("rm -r %s %s*; cp -a --sparse=always %s/* %s"
                .formatted(
                        node.dataDirectory(),
                        node.peersFile(),
                        directory.resolve("snapshot-" + node.id()),
                        node.directory()));
    }

    private static MachineView on(String volume, LabNode node) {
        return new MachineView(node).onVolume(volume, 1_000);
    }

    private LabGroup formedOnVolumes(int nodes) {
        LabGroup group = groupOf(nodes);
        group.nodes()
                .forEach(
                        node -> on("vol0a", node.knowingItsData()).run("--once").succeeded());
        group.nodes().forEach(LabNode::startEtcd);
        LabGroup.awaitHealthy(group.nodes());
        return group;
    }

    @Test
    void aVolumeFromASnapshotWithTheNotesOfThatTimeDoesNotVoteForAMemberThatIsBehind() {
        LabGroup group = formedOnVolumes(3);
        LabNode intact = group.node(0);
        LabNode putBack = group.node(1);
        LabNode behind = group.node(2);
        snapshot(putBack);
        start(on("vol0a", putBack), putBack);
        LabGroup.awaitHealthy(group.nodes());
        behind.killEtcd();
        write(10, intact);
        group.nodes().forEach(LabNode::killEtcd);
        putBack(putBack);

        start(on("vol0a", behind).after(NO_AWS), behind);
        assertEnds(REFUSED, "no longer on volume vol-0a", on("vol0b", putBack).run("--once --timeout 8s"));
        assertNotEquals(0, on("vol0b", putBack).after(NO_AWS).run("--once").exitCode());

        start(new MachineView(intact).onVolume("vol0a", 2_000).after(NO_AWS), intact);
        assertEquals(10, keysOn(behind));
        start(on("vol0b", putBack), putBack);
        assertEquals(10, keysOn(putBack));
        group.nodes().forEach(LabNode::killEtcd);
        on("vol0b", putBack).after(NO_AWS).run("--once").succeeded();
    }

    @Test
    void theOnlyMemberStartsOnAnotherVolume() {
        LabNode node = formedOnVolumes(1).node(0);
        write(1, node);
        node.killEtcd();

        start(on("vol0b", node), node);

        assertEquals(1, keysOn(node));
    }

    @Test
    void aVolumeIdThatCannotBeReadIsNotForgotten() {
        LabGroup group = formedOnVolumes(3);
        LabNode node = group.node(0);
        String unreadable = "cd /sys/dev/block/disk/device; rm serial; mkdir serial; cd \"$OLDPWD\"";
        node.killEtcd();
        start(on("vol0a", node).after(unreadable), node);
        write(1, node);
        group.nodes().forEach(LabNode::killEtcd);

        assertEnds(REFUSED, "no longer on volume vol-0a", on("vol0b", node).run("--once --timeout 8s"));
        on("vol0a", node).after(NO_AWS).run("--once").succeeded();
    }

    @Test
    void theAdvisedCommandAcceptsVolumesThatWereAllPutBack() {
        LabGroup group = formedOnVolumes(3);
        write(1, group.node(0));
        group.nodes().forEach(node -> assertEquals(1, keysOn(node)));
        group.nodes().forEach(LabNode::killEtcd);

        Result waited = on("vol0b", group.node(0)).run("--once --timeout 8s");
        assertEnds(REFUSED, "If all members wait because their volumes were rolled back", waited);

        Processes.Running restore =
                on("vol0b", group.node(0)).start(String.join(" ", RestoringTest.adviceIn(waited, "--yes")));
        group.nodes().stream()
                .map(node ->
                        CompletableFuture.runAsync(() -> start(on("vol0b", node), node), Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);

        restore.await(LabNode.LIMIT).succeeded();
        group.nodes().forEach(node -> assertEquals(1, keysOn(node)));
    }

    @Test
    void aNodeFromAMembersImageAddsNoMemberUnlessItsDataIsSeenToBeGone() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode original = group.node(0);
        LabNode copy = group.launch();
        Processes.run("cp -a --sparse=always " + original.dataDirectory() + " " + original.peersFile() + " "
                + copy.directory());

        assertEnds(REFUSED, "the image (AMI) of this instance was made from a member", copy.run("--once"));
        assertEquals(1, LabGroup.members(original).size());
        assertEquals(original.peers(), Files.readString(copy.peersFile()));

        copy.wipeData();
        copy.knowingItsData().decideAndStartEtcd();
        Awaitility.await("the learner").until(() -> LabGroup.members(original).containsValue("learner " + copy.id()));
    }

    @Test
    void aMemberWithACustomNameRestartsAlthoughItsDataIsNotSeen() {
        LabNode node = groupOf(1).node(0);
        node.writePeersFile("ETCD_NAME=etcd1\nETCD_INITIAL_CLUSTER=etcd1=" + node.peerUrl() + "\n");
        node.startEtcd();
        write(1, node);
        node.killEtcd();

        node.decideAndStartEtcd();

        assertEquals(1, keysOn(node));
    }

    @Test
    void periodicModeAloneFormsAClusterBeforeTheUnitHasWrittenItsVariables() throws IOException {
        LabNode node = groupOf(1).node(0).knowingItsData().with("ETCD_AWS_MANAGEMENT_ADDRESS", "off");
        MachineView machine = new MachineView(node)
                .withUnit(0, command(ETCD), optionalFile("/run/etcd.env"), optionalFile(node.peersFile()));

        Processes.Running periodic = machine.start("");
        try {
            Awaitility.await("the peers file")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Files.exists(node.peersFile()));
            node.startEtcd();
            LabGroup.awaitHealthy(List.of(node));
        } finally {
            RecordingTest.kill(periodic);
        }
        assertFalse(Files.readString(periodic.stderr()).contains("etcd exits"));
    }

    /** The lab has no etcd 3.3, so a stand-in tells that version. The member that then starts is a real one. */
    @Test
    void aNodeJoinsIfAShellOrAnOldEtcdMayAcceptItsFlags() throws IOException {
        LabGroup group = groupOf(3).serving();
        Path old = Files.writeString(
                Files.createDirectory(directory.resolve("old")).resolve("etcd"),
                "#!/bin/sh\necho 'etcd Version: 3.3.27'\n");
        assertTrue(old.toFile().setExecutable(true));
        String shell = "/bin/bash -c \"GOMAXPROCS=$(nproc) %s %s\"";
        LabNode first = group.launch().knowingItsData();

        assertEnds(
                REFUSED,
                "both the flag --name",
                beside(first, 0, shell.formatted(ETCD, "--name=${ETCD_NAME}")).run("--once"));
        start(beside(first, 0, shell.formatted(old, "--name=${ETCD_NAME}")), first);
        Awaitility.await("the member")
                .until(() -> LabGroup.members(group.node(0)).values().stream().anyMatch(it -> it.endsWith(first.id())));
        LabNode second = group.launch().knowingItsData();
        start(beside(second, 0, shell.formatted(ETCD, "--enable-grpc-gateway $(cat flags)")), second);

        Awaitility.await("the member")
                .until(() ->
                        LabGroup.members(group.node(0)).values().stream().anyMatch(it -> it.endsWith(second.id())));
    }

    @Test
    void noMemberIsAddedIfDockerWouldPassTheQuotesOn() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode node = group.launch().knowingItsData();
        MachineView machine = new MachineView(node)
                .withUnit(0, command("/usr/bin/docker run --net host --env-file " + node.peersFile() + " etcd"));

        assertEnds(REFUSED, "set peers-file.format to docker", machine.run("--once"));
        assertEquals(1, LabGroup.members(group.node(0)).size());

        node.with("ETCD_AWS_PEERS_FILE_FORMAT", "docker");
        start(machine, node);
        assertFalse(Files.readString(node.peersFile()).contains("\""));
        Awaitility.await("the learner")
                .until(() -> LabGroup.members(group.node(0)).containsValue("learner " + node.id()));
    }

    @Test
    void anEmptyFileSystemThatAScriptHasMountedIsAnEmptyBackup() {
        LabNode node = groupOf(1).node(0).with("ETCD_AWS_SNAPSHOT_LOCATION", "/mnt/etcd");

        start(new MachineView(node).after("mount -t tmpfs none /mnt"), node);

        LabGroup.awaitHealthy(List.of(node));
    }

    @Test
    void aNewDirectoryInAnEmptyParentIsAnEmptyBackup() throws IOException {
        Path parent = Files.createDirectory(directory.resolve("backups"));
        LabNode node = groupOf(1).node(0).with("ETCD_AWS_SNAPSHOT_LOCATION", parent + "/etcd");

        node.decideAndStartEtcd("--timeout", "20s");

        LabGroup.awaitHealthy(List.of(node));
    }

    /** The lines have SOURCE for a directory of the test. */
    private MachineView withTable(LabNode node, String lines) throws IOException {
        Path source = Files.createDirectories(directory.resolve("source"));
        Path table = Files.writeString(directory.resolve("fstab"), lines.replace("SOURCE", source.toString()));
        return new MachineView(node).after("mount --bind " + table + " /etc/fstab");
    }

    @ParameterizedTest
    @CsvSource({"SOURCE, DIRECTORY", "SOURCE, /mnt", "DIRECTORY, DIRECTORY"})
    void aBindMountOnTheSameDeviceIsMounted(String source, String target) throws IOException {
        String own = Files.createDirectory(directory.resolve("mount point")).toString();
        LabNode node =
                groupOf(1).node(0).with("ETCD_AWS_SNAPSHOT_LOCATION", target.replace("DIRECTORY", own) + "/etcd");
        String line =
                (source + " " + target + " none nofail,bind 0 0\n").replace("DIRECTORY", own.replace(" ", "\\040"));

        withTable(node, line).after("mount --all").run("--once --timeout 20s").succeeded();

        assertTrue(node.peers().contains("ETCD_INITIAL_CLUSTER_STATE=new"), node::peers);
    }

    @Test
    void aBindMountCountsOnlyIfItAndItsSourceAreMounted() throws IOException {
        Path point = Files.createDirectory(directory.resolve("mount-point"));
        LabNode node = groupOf(1).node(0).with("ETCD_AWS_SNAPSHOT_LOCATION", point + "/etcd");
        String bind = "SOURCE " + point + " none bind 0 0\n";
        String missing = " is in /etc/fstab or in a mount unit, but is not mounted";

        // systemd mounts each directory that a unit may write to on itself.
        MachineView inUnit = withTable(node, bind).after("mount --bind " + point + " " + point);
        assertEnds(REFUSED, point + missing, inUnit.run("--once --timeout 8s"));
        MachineView ofBarePoint =
                withTable(node, "server:/ SOURCE nfs noauto 0 0\n" + bind).after("mount " + point);
        assertEnds(REFUSED, "source" + missing, ofBarePoint.run("--once --timeout 8s"));
        assertFalse(Files.exists(node.peersFile()));
    }

    @Test
    void aBackupThatIsNotMountedIsNoEmptyBackup() throws IOException {
        LabNode node = groupOf(1).node(0);
        Path point = Files.createDirectory(directory.resolve("mount-point"));
        Path table = Files.writeString(directory.resolve("fstab"), "server:/ " + point + " nfs nofail 0 0\n");
        String configured = "mount --bind " + table + " /etc/fstab";

        node.with("ETCD_AWS_SNAPSHOT_LOCATION", point.resolve("backups/etcd").toString());
        assertEnds(REFUSED, "is missing. Mount its file system", node.run("--once", "--timeout", "8s"));
        node.with("ETCD_AWS_SNAPSHOT_LOCATION", point.toString());
        assertEnds(
                REFUSED,
                "is not mounted",
                new MachineView(node).after(configured).run("--once --timeout 8s"));
        Files.writeString(point.resolve("README"), "a stray file");
        Path units = Files.createDirectory(directory.resolve("units"));
        Files.writeString(units.resolve("backup.mount"), "[Mount]\nWhat=server:/\nWhere=" + point + "\n");
        MachineView withUnit = new MachineView(node)
                .after("mount --bind " + units + " /etc/systemd/system")
                .after("mount --bind " + point + " " + point);
        assertEnds(REFUSED, "is not mounted", withUnit.run("--once --timeout 8s"));
        node.with("ETCD_AWS_SNAPSHOT_LOCATION", "/mnt");
        assertEnds(REFUSED, "is on the root volume", node.run("--once", "--timeout", "8s"));
        assertFalse(Files.exists(node.peersFile()));

        node.with("ETCD_AWS_SNAPSHOT_LOCATION", point.resolve("etcd").toString());
        start(new MachineView(node).after(configured).after("mount -t tmpfs none " + point), node);
        LabGroup.awaitHealthy(List.of(node));
    }
}
