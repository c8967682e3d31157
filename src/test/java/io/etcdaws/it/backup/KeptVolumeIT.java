package io.etcdaws.it.backup;

import static io.etcdaws.it.RecordingTest.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.Tools;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A voter's volume stays until its node releases it. */
@Tag("volumes")
class KeptVolumeIT extends RecordingTest {
    private static final String KEEPS = "until this node releases it";

    private LiveGroup withHooks(LabGroup group) {
        group.cloud().setHooks(true);
        return live(group, this::backedUp).formed();
    }

    private static void awaitKept(LabGroup group, LabNode node) {
        Awaitility.await("the kept volume").until(() -> group.cloud().keepsVolumeOf(node.id()));
    }

    private static void awaitLogged(LabNode node, String text) {
        Awaitility.await(text).until(() -> ProgramLogs.messages(node).anyMatch(line -> line.contains(text)));
    }

    @Test
    void anOrderlyReplacementAndADeletionLeaveNoVolumeAndACrashLeavesOne() {
        LabGroup group = groupOf(3);
        LiveGroup live = withHooks(group);
        group.nodes().forEach(node -> awaitKept(group, node));
        LabNode replaced = group.node(0);
        LabNode crashed = group.node(1);
        LabNode last = group.node(2);

        live.retire(replaced);
        awaitKept(group, live.join());
        Awaitility.await("the hook").until(() -> live.isReleased(replaced));
        assertFalse(group.cloud().keepsVolumeOf(replaced.id()));
        live.terminate(replaced);
        assertSays(last.run("doctor").stdout(), "ok    volumes: this node's data outlives its instance, and no volume");

        live.replace(crashed);
        live.awaitConverged();
        String volume = crashed.id().replace("i-", "vol-");
        assertSays(
                last.run("doctor").stdout(),
                "warn  volumes: an instance has left the volume " + volume,
                "aws ec2 delete-volume --volume-id " + volume);

        List<LabNode> ending = live.running();
        live.withoutWrites().withoutInvariants();
        group.cloud().setDesired(0);
        ending.forEach(live::retire);
        Awaitility.await("all hooks").until(() -> ending.stream().allMatch(live::isReleased));
        Awaitility.await("no kept volume")
                .during(Duration.ofSeconds(5))
                .atMost(Duration.ofSeconds(10))
                .until(() -> ending.stream().noneMatch(node -> group.cloud().keepsVolumeOf(node.id())));
    }

    @Test
    void aVolumeThatTheOperatorKeepsIsNeverReleased() {
        LabGroup group = groupOf(1);
        LabNode node = group.node(0);
        group.cloud().keepVolumeOf(node.id());
        LiveGroup live = withHooks(group);

        live.withoutInvariants();
        group.cloud().setDesired(0);
        live.retire(node);

        Awaitility.await("the hook").until(() -> live.isReleased(node));
        assertTrue(group.cloud().keepsVolumeOf(node.id()));
    }

    @Test
    void aRefusedCallHoldsNothingBack() {
        LabGroup group = groupOf(1);
        group.aws()
                .failApis(action ->
                        action.equals("ModifyInstanceAttribute") ? EmulatedOutage.DENIED : EmulatedOutage.NONE);
        LiveGroup live = withHooks(group);
        LabNode node = group.node(0);

        awaitLogged(node, "cannot keep the data volume");
        assertSays(node.run("doctor").stdout(), "warn  volumes: EC2 deletes the volume vol-");
        live.withoutInvariants();
        group.cloud().setDesired(0);
        live.retire(node);
        Awaitility.await("the hook").until(() -> live.isReleased(node));
    }

    @Test
    void aReleaseWithoutAnAnswerIsRepeated() {
        LabGroup group = groupOf(1);
        LiveGroup live = withHooks(group);
        LabNode node = group.node(0);
        awaitLogged(node, KEEPS);
        AtomicBoolean hasFailed = new AtomicBoolean();
        group.aws()
                .failApis(action -> action.equals("ModifyInstanceAttribute") && !hasFailed.getAndSet(true)
                        ? EmulatedOutage.NO_ANSWER
                        : EmulatedOutage.NONE);

        live.withoutInvariants();
        group.cloud().setDesired(0);
        live.retire(node);

        Awaitility.await("the hook").until(() -> live.isReleased(node));
        assertTrue(hasFailed.get());
        assertFalse(group.cloud().keepsVolumeOf(node.id()));
    }

    @Test
    void aNodeThatNeverVotesKeepsNothing() {
        LabGroup group = groupOf(3);
        group.cloud().setHooks(true);
        LabNode alone = backedUp(group.node(0));

        awaitSaid(periodicMode(alone), "waiting");

        assertFalse(group.cloud().keepsVolumeOf(alone.id()));
    }

    @Test
    void withoutATerminateHookNoVolumeIsKeptBecauseNoneCouldBeReleased() {
        LabGroup group = groupOf(1);
        live(group).formed().awaitConverged();

        Awaitility.await("the question").until(() -> group.aws().requests().containsKey("DescribeLifecycleHooks"));
        assertFalse(group.node(0).run("doctor").stdout().contains("volumes:"));
        assertFalse(group.cloud().keepsVolumeOf(group.node(0).id()));
    }

    /** This etcd saves its database so seldom that only its log has the writes. */
    @ParameterizedTest
    @ValueSource(strings = {"true", "mv member/wal log"})
    void theVolumeOfAMemberWithoutEtcdAwsOutlivesTheGroupAndOneCommandRestoresIt(String layout) throws IOException {
        LabGroup group =
                groupOf(1, Etcd.CURRENT, "--backend-batch-interval=10m").serving();
        group.cloud().setHooks(true);
        LabNode lost = backedUp(group.node(0));
        KeyClient etcd = new KeyClient(lost);
        etcd.write("saved", "in both");
        lost.etcdctl("defrag").succeeded();
        Processes.Running program = periodicMode(lost);
        awaitSaid(program, KEEPS);
        awaitSaid(program, RECORDING);
        RestoringTest.awaitTag(group);
        kill(program);
        IntStream.range(0, 20).forEach(key -> etcd.write("late" + key, "acknowledged"));
        Map<String, String> acknowledged = KeyClient.keysIn(etcd.all());
        lost.killEtcd();
        LabNode next = backedUp(loseAllButTheVolume(group, lost, layout));
        assertTrue(group.cloud().keepsVolumeOf(lost.id()));

        attached(device -> {
            assertEnds(2, "no disk of this instance shows the id", restoreVolume(next, "vol-0123456789abcdef0"));
            next.machine().boot();
            next.machine().supervise();
            assertSays(restoreVolume(next, device + " --yes").succeeded(), "of etcd's log");
            assertSays(Processes.shell("e2label " + device).succeeded(), "etcd-left");
        });
        assertEquals(acknowledged, KeyClient.keysIn(new KeyClient(next).all()));
        Path copies = directory.resolve("copies");
        assertEquals(
                List.of("data"), List.of(Objects.requireNonNull(copies.toFile().list())));
        assertTrue(Files.exists(copies.resolve("data/mine")));
        assertTrue(Files.getPosixFilePermissions(copies).contains(PosixFilePermission.OTHERS_WRITE));
    }

    @Test
    void aVolumeThatIsOlderThanTheBackupNeedsConsent() throws IOException {
        Recorded cluster = recorded(groupOf(1).serving());
        LabNode node = cluster.group().node(0);
        cluster.etcd().write("early", "in both");
        Processes.run("cp -r " + node.dataDirectory() + " " + directory.resolve("old"));
        long last = cluster.etcd().write("late", "in the backup");
        awaitSaved(cluster.files(), last);
        RestoringTest.awaitTag(cluster.group());
        kill(cluster.program());
        makeVolume(directory.resolve("old"));
        LabNode next = backedUp(loseAll(cluster.group()));

        attached(device -> {
            Processes.Result refusal = restoreVolume(next, device + " --yes");
            assertEnds(7, "has later changes, up to revision " + last, refusal);
            next.machine().boot();
            next.machine().supervise();
            String toKeepThem = refusal.stderr().split("accept that loss", 2)[0];
            next.run(RestoringTest.adviceIn(toKeepThem, "--yes")).succeeded();
        });
        assertEquals("in the backup\n", etcdctl(next, "get late --print-value-only"));
    }

    private LabNode loseAllButTheVolume(LabGroup group, LabNode lost, String layout) {
        Processes.shell("cd " + lost.dataDirectory() + " && " + layout).succeeded();
        makeVolume(lost.dataDirectory());
        return loseAll(group);
    }

    private void makeVolume(Path content) {
        Processes.run("mkfs.ext4 -q -L etcd-data -d " + content + " " + directory.resolve("volume") + " 400M");
        Processes.shell("cd " + directory + " && mkdir -m 1777 copies && mkdir -p copies/data/mine")
                .succeeded();
    }

    private void attached(Consumer<String> use) {
        String device = Processes.shell("losetup --find --show " + directory.resolve("volume"))
                .succeeded()
                .lines()
                .toList()
                .getLast();
        try {
            use.accept(device);
        } finally {
            Processes.run("losetup --detach " + device);
        }
    }

    private Processes.Result restoreVolume(LabNode node, String arguments) {
        String command = "exec env JVM_SETTINGS=/dev/null JVM_JAR=" + Tools.required("lab.jar") + " JVM_ARCHIVE="
                + Tools.required("lab.archive") + " COPY_DIRECTORY=" + directory.resolve("copies") + " "
                + Path.of("scripts/node/restore-volume").toAbsolutePath() + " " + arguments;
        return node.startThrough(List.of("sh", "-c", command)).await(LabNode.LIMIT);
    }
}
