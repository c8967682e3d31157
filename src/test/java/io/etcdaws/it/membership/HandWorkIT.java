package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Spoiling;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator works on a real cluster by hand. */
@Tag("hand-work")
class HandWorkIT extends WholeProgramTest {

    private static void awaitSaid(LabNode node, String text) {
        Awaitility.await(text).until(() -> ProgramLogs.messages(node).anyMatch(line -> line.contains(text)));
    }

    private static void assertHas(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    private void restoreByHand(LabNode node) throws IOException {
        Path snapshot = directory.resolve("snapshot.db");
        node.etcdctl("snapshot", "save", snapshot.toString()).succeeded();
        node.machine().powerOff();
        Files.move(node.dataDirectory(), directory.resolve("broken"));
        Processes.run(Etcd.CURRENT.binary("etcdutl") + " snapshot restore " + snapshot + " --data-dir "
                + node.dataDirectory());
    }

    private LabNode restoredByHandAndStartedOnce(LabNode node) throws IOException {
        restoreByHand(node.knowingItsData());
        Files.writeString(node.dataDirectory().resolve("etcd-aws-instance"), node.id());
        return node;
    }

    @Test
    void theAdviceMakesDataThatWasRestoredByHandTheGroups() throws IOException {
        LiveGroup live = live(groupOf(3)).formed();
        live.withoutInvariants();
        LabNode leader = live.leader();
        LabNode node = live.follower();
        node.etcdctl("put", "key", "old").succeeded();
        restoreByHand(node);
        leader.etcdctl("put", "key", "new").succeeded();
        node.machine().boot();
        awaitSaid(node, "copy member/snap/db to /var/tmp/second-cluster.db");

        Path copy = Files.copy(Spoiling.database(node), directory.resolve("copy.db"));
        node.run("snapshot", "restore", copy.toString(), "--replace", "--yes").succeeded();

        LabGroup.awaitMembers(live.running());
        assertEquals("key\nold\n", leader.etcdctl("get", "key").succeeded());
    }

    @Test
    void dataThatWasRefusedStaysDownWhileTheOthersOrAwsAreDown() throws IOException {
        LabGroup group = groupOf(3).serving();
        LabNode node = restoredByHandAndStartedOnce(group.node(2));

        assertEnds(7, "move etcd's member directory away", node.run("--once"));
        assertEquals(LabGroup.clusterId(group.node(0)), group.cloud().tags().get("etcd-aws:cluster-id"));
        assertEnds(7, "etcd-aws snapshot restore /var/tmp/second-cluster.db --replace", node.run("--once"));

        group.aws()
                .failApis(action ->
                        action.equals("DescribeInstances") ? EmulatedOutage.SERVER_ERROR : EmulatedOutage.NONE);
        node.with("ETCD_AWS_AWS_MAX_ATTEMPTS", "2");
        assertEnds(5, "the group's tag names another cluster", node.run("--once"));

        // The last start has failed, so the node waits only briefly for the tag. It must still heed a late one.
        AtomicInteger calls = new AtomicInteger();
        group.aws()
                .failApis(action -> calls.incrementAndGet() == 1
                        ? EmulatedOutage.NO_ANSWER
                        : action.equals("DescribeInstances") ? EmulatedOutage.SERVER_ERROR : EmulatedOutage.NONE);
        assertEnds(5, "DescribeInstances", node.run("--once"));
        group.aws().failApis(_ -> EmulatedOutage.NONE);

        group.node(0).killEtcd();
        group.node(1).killEtcd();
        assertEnds(7, "move etcd's member directory away", node.run("--once"));
        group.aws().failApis(_ -> EmulatedOutage.SERVER_ERROR);
        assertEnds(5, "an earlier run has refused this data", node.run("--once"));
        assertEquals(0, node.dataSetAside());

        group.aws().failApis(_ -> EmulatedOutage.NONE);
        Processes.Result refused = node.run("--once");
        group.cloud()
                .tag(
                        "etcd-aws:cluster-id",
                        refused.stderr().replaceFirst("(?s).*\\(group.cluster-tag\\) to (\\w+).*", "$1"));
        node.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(node));
        assertFalse(Files.exists(Path.of(node.peersFile() + ".refused")));
    }

    @Test
    void dataThatWasRestoredByHandStartsUncheckedOnlyIfAwsKeepsFailing() throws IOException {
        LabGroup group = groupOf(3).serving();
        LabNode node = restoredByHandAndStartedOnce(group.node(2));

        AtomicInteger calls = new AtomicInteger();
        group.aws().failApis(_ -> EmulatedOutage.NO_ANSWER);
        assertEnds(0, "AWS has not described the group", node.run("--once", "--timeout", "15s"));

        // etcd has not come up since. AWS then sends the tag late, and EC2 hangs.
        group.aws()
                .failApis(action -> calls.incrementAndGet() == 1 || action.equals("DescribeInstances")
                        ? EmulatedOutage.NO_ANSWER
                        : EmulatedOutage.NONE);
        var late = node.run("--once", "--timeout", "15s");
        assertEnds(5, "AWS did not answer all calls", late);
        assertEnds(5, "before etcd starts: the data may belong to another cluster", late);

        group.aws().failApis(_ -> EmulatedOutage.SERVER_ERROR);
        node.with("ETCD_AWS_AWS_MAX_ATTEMPTS", "2");
        assertEnds(0, "AWS has not described the group", node.run("--once"));

        calls.set(0);
        group.aws().failApis(_ -> calls.incrementAndGet() == 1 ? EmulatedOutage.NO_ANSWER : EmulatedOutage.NONE);
        assertEnds(7, "beside the group's cluster", node.run("--once"));
    }

    @Test
    void ownDataStartsWhileTheOthersAndAwsAreDown() {
        LabGroup group = groupOf(3).serving();
        group.nodes().forEach(node -> node.knowingItsData().onceSucceeds());
        group.nodes().forEach(LabNode::killEtcd);

        group.node(0).decideAndStartEtcd();
        group.aws().failApis(_ -> EmulatedOutage.SERVER_ERROR);
        group.node(1).with("ETCD_AWS_AWS_MAX_ATTEMPTS", "2").decideAndStartEtcd();

        LabGroup.awaitHealthy(group.nodes().subList(0, 2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEtcdThatIgnoresThePeersFileIsStoppedAndTheCauseIsNamed(boolean groupServes) throws IOException {
        LabGroup group = groupOf(groupServes ? 1 : 2);
        if (groupServes) {
            group.cloud()
                    .tag(
                            "etcd-aws:cluster-id",
                            LabGroup.clusterId(group.serving().node(0)));
            group.launch();
        }
        LabNode node = group.node(1);
        LiveGroup live = live(group);
        live.withoutInvariants();
        Path file = Files.writeString(
                directory.resolve("etcd.yaml"),
                "data-dir: %s\nlisten-client-urls: http://%s:2379\nadvertise-client-urls: http://%2$s:2379\nlisten-peer-urls: %s\n"
                        .formatted(Files.createDirectories(node.dataDirectory()), node.address(), node.peerUrl()));
        assertEnds(
                0,
                "gives it " + file,
                node.with("ETCD_CONFIG_FILE", file.toString()).run("--once"));

        live.switchOn(node.without("ETCD_CONFIG_FILE").withEtcdFlag("--config-file=" + file));
        awaitSaid(node, "stopped the etcd on this node");
        node.machine().powerOff();

        assertEnds(7, "gives it " + file, node.run("--once"));
        assertHas("gives it " + file, node.run("doctor").stdout());
        assertTrue(Files.exists(Spoiling.database(node)));
    }

    @Test
    void aPauseKeepsADeadMemberAcrossARestartUntilItIsResumed() {
        LiveGroup live = live(groupOf(3)).formed();
        LabNode node = live.leader();
        LabNode lost = live.follower();
        Processes.Result paused = lost.run("pause", "--for", "2h", "--reason", "moving the disks", "--timeout", "2m");
        assertHas("all running nodes have confirmed", paused.succeeded());
        assertFalse(paused.stderr().contains("(condition paused)"), paused::toString);
        awaitSaid(node, "\"kind\":\"pause\"");

        node.machine().periodic().kill();
        live.terminate(lost);
        awaitSaid(node, "the end of the pause, to remove " + lost.id());
        String plan = node.run("plan").stdout();
        assertHas("the end of the pause, to remove " + lost.id(), plan);
        for (String shown : List.of(
                plan,
                node.run("doctor").stdout(),
                EtcdGateway.management(node, "/status").orElseThrow().body(),
                EtcdGateway.management(node, "/metrics").orElseThrow().body())) {
            assertHas("moving the disks", shown);
            assertHas("@" + lost.id(), shown);
        }
        assertEnds(7, "has paused the group", node.run("restart-etcd", "--unless-paused"));
        assertEquals(3, LabGroup.members(node).size());

        Processes.Result resumed = node.run("resume");
        assertHas("ended the pause", resumed.succeeded());
        assertFalse(resumed.stderr().contains("(condition paused)"), resumed::toString);
        awaitSaid(node, "has ended the pause");
        live.awaitLeft(lost);
        live.verify();
    }

    @Test
    void aPauseNamesANodeWithoutPeriodicModeAndNeedsNoQuorum() {
        LabGroup group = groupOf(2).serving();
        live(group).withoutInvariants();
        LabNode node = group.node(0);
        LabNode stopped = group.node(1);
        stopped.killEtcd();
        node.machine().periodic().enable();
        Awaitility.await("a round").until(() -> EtcdGateway.lastRound(node).isPresent());

        assertEnds(
                6,
                "have not confirmed it: " + stopped.id() + ". Periodic mode does not run there",
                node.run("pause", "--for", "40s", "--timeout", "25s"));
        stopped.onceSucceeds();
        group.aws()
                .failApis(action ->
                        action.equals("CreateOrUpdateTags") ? EmulatedOutage.SERVER_ERROR : EmulatedOutage.NONE);
        assertEnds(5, "). To fix: run this again", node.run("pause"));
        awaitSaid(node, "the pause is over");
    }
}
