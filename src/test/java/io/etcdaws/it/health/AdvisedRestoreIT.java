package io.etcdaws.it.health;

import static io.etcdaws.it.RecordingTest.assertSays;
import static io.etcdaws.it.RecordingTest.etcdctl;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the restore that {@code status} advises in its JSON, and checks the data that the cluster then has. */
@Tag("advised-restore")
class AdvisedRestoreIT extends RestoringTest {
    @Test
    void anInterruptedRestoreIsAdvisedWithItsRevisionAfterAKillAndAfterATermination() {
        LiveGroup live = withASnapshot(groupOf(3), node -> node.with("ETCD_AWS_CHANGES_INTERVAL", "1s"));
        LabNode restoring = live.running().get(0);
        LabNode other = live.running().get(1);

        String command = interruptRestoreOfAMistake(live, "first");
        JsonObject afterKill = awaitVerdict(other, "Restore not finished: it is running on " + restoring.id());
        assertEquals(List.of(command), restoresIn(afterKill));
        assertSays(afterKill.toString(), "\"on\":\"" + restoring.id() + "\"");
        assertEquals(
                List.of(command),
                restoresIn(awaitVerdict(restoring, "Restore not finished: it was interrupted on this node")));
        run(restoring, command);
        awaitValue("first", live.running());
        assertSays(restoring.run("history", "k").succeeded(), "the history begins anew with each restore");

        String second = interruptRestoreOfAMistake(live, "second");
        live.terminate(restoring);
        live.group().cloud().setDesired(2);
        JsonObject afterTermination = awaitVerdict(other, "Restore not finished: its instance " + restoring.id());
        assertEquals(List.of(second), restoresIn(afterTermination));
        // The node first stops its etcd, and sets its data aside.
        Awaitility.await("the advice in the plan")
                .untilAsserted(() -> assertSays(other.run("plan").succeeded(), "\n    " + second + "\n"));
        Awaitility.await("the advice in the log")
                .until(() -> ProgramLogs.messages(other).anyMatch(it -> it.endsWith("one node only:\n  " + second)));
        run(other, second);
        awaitValue("second", live.running());
    }

    /** Writes a value and then a mistake, and kills the restore of that value after it has tagged the group. Returns its command. */
    private String interruptRestoreOfAMistake(LiveGroup live, String value) {
        LabNode node = live.running().get(0);
        LabNode late = live.running().get(2);
        String cluster = LabGroup.clusterId(node);
        Awaitility.await("a snapshot of " + cluster)
                .until(() -> store(live.group()).catalog().readable().toString().contains(cluster));
        etcdctl(node, "put k " + value);
        long revision = KeyClient.revisionIn(new KeyClient(node).all());
        etcdctl(node, "put k mistake");
        RecordingTest.awaitSaved(store(live.group()).changesOf(ClusterId.parseHex(cluster)), revision + 1);

        // The restore waits until this node has confirmed it.
        late.machine().periodic().disable();
        late.machine().periodic().kill();
        Processes.Running restore = node.start(
                "snapshot", "restore", "latest", "--revision", String.valueOf(revision), "--replace", "--yes");
        Awaitility.await("the tag of the restore")
                .failFast(() -> !restore.process().isAlive())
                .until(() -> live.group().cloud().tags().toString().contains("replacing "));
        if (value.equals("first")) {
            Awaitility.await("the old cluster's loss of its quorum")
                    .until(() -> EtcdGateway.metric(late, "etcd_server_has_leader") == 0);
            assertEquals(
                    List.of("Restore not finished: it is running on this node", "Next: let the restore finish"),
                    node.run("status")
                            .stdout()
                            .lines()
                            .limit(3)
                            .filter(it -> !it.startsWith("Cause: "))
                            .toList());
            restore.process().destroy();
            assertSays(restore.await(LabNode.LIMIT).stdout(), "Interrupted. The restore has begun");
        } else {
            RecordingTest.kill(restore);
        }
        late.machine().periodic().enable();
        return "etcd-aws snapshot restore latest --revision " + revision + "@" + cluster + " --replace";
    }

    @Test
    void nodesThatReturnWithEmptyDisksAdviseTheRestoreOnTheNodeWithData() {
        LiveGroup live = withASnapshot(groupOf(3), _ -> {});
        LabNode survivor = live.running().get(0);
        List<LabNode> emptied = live.running().subList(1, 3);
        awaitValue("new", live.running());
        emptied.forEach(node -> node.machine().powerOff());
        emptied.forEach(LabNode::wipeData);
        emptied.forEach(node -> node.machine().boot());

        for (LabNode node : emptied) {
            JsonObject status = awaitVerdict(node, "No quorum");
            assertEquals(List.of("etcd-aws snapshot restore latest --accept-data-loss"), restoresIn(status));
            assertSays(status.toString(), "still has its data (" + survivor.id() + ")");
            assertFalse(status.toString().contains("systemctl start etcd\""), status::toString);
        }
        assertEquals(List.of("etcd-aws snapshot restore latest"), restoresIn(awaitVerdict(survivor, "No quorum")));
        // No node can see that the other disks are empty, so a plain restore refuses.
        Processes.Result refusal = survivor.run("snapshot", "restore", "latest", "--yes", "--output", "json");
        assertEquals(7, refusal.exitCode(), refusal::toString);
        assertSays(refusal.stdout(), "etcd cannot start on a node whose data directory is empty");
        run(survivor, restoresIn(awaitVerdict(emptied.getFirst(), "No quorum")).getFirst());
        awaitValue("new", live.running());
    }

    @Test
    void theFirstRestoreOfANewGroupIsAdvisedAsBootstrapAfterAReboot() {
        LabGroup old = groupOf(1).serving();
        String source = "file://" + directory.resolve("old");
        etcdctl(old.node(0), "put k copied");
        old.node(0).run("snapshot", "save", source).succeeded();
        old.node(0).terminate();
        old.node(0).wipeData();
        Processes.run("rm " + old.node(0).peersFile());
        LabGroup group = groupOf(2);
        LiveGroup live = live(
                group,
                it -> it.with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + directory.resolve("store"))
                        .with("ETCD_AWS_BOOTSTRAP_RESTORE_FROM", source + "/" + old.name()));
        live.withoutInvariants();
        Processes.Running first = group.node(0).start("snapshot", "bootstrap");
        Awaitility.await("the tag of the restore")
                .failFast(() -> !first.process().isAlive())
                .until(() -> group.cloud().tags().toString().contains("restoring "));
        RecordingTest.kill(first);
        group.nodes().forEach(live::switchOn);

        assertSays(
                awaitVerdict(group.node(0), "Restore not finished").toString(),
                "\"command\":\"etcd-aws snapshot bootstrap\"");
        group.node(0).run("snapshot", "bootstrap").succeeded();

        awaitValue("copied", live.running());
    }

    private static JsonObject awaitVerdict(LabNode node, String beginning) {
        return Awaitility.await(beginning)
                .atMost(Duration.ofMinutes(5))
                .until(
                        () -> JsonParser.parseString(
                                        node.run("status", "--output", "json").stdout())
                                .getAsJsonObject(),
                        it -> it.getAsJsonObject("verdict")
                                .get("text")
                                .getAsString()
                                .startsWith(beginning));
    }

    private static List<String> restoresIn(JsonObject status) {
        return restoresIn(status.getAsJsonArray("problems").asList().stream());
    }

    private static List<String> restoresIn(Stream<JsonElement> problems) {
        return problems.flatMap(problem -> problem.getAsJsonObject().getAsJsonArray("advice").asList().stream())
                .flatMap(step -> Stream.ofNullable(step.getAsJsonObject().get("command")))
                .map(JsonElement::getAsString)
                .filter(command -> command.contains("snapshot restore"))
                .toList();
    }

    private static void run(LabNode node, String command) {
        node.run((command.substring("etcd-aws ".length()) + " --yes").split(" ", -1))
                .succeeded();
    }

    private static void awaitValue(String value, List<LabNode> nodes) {
        LabGroup.awaitMembers(nodes);
        nodes.forEach(node -> assertEquals("k\n" + value + "\n", etcdctl(node, "get k")));
    }
}
