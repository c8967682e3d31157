package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.Firewall;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Rebuilds;
import io.etcdaws.it.Tools;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.it.WrongValue;
import io.etcdaws.model.tag.OperatorPause;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code status} and the page begin with what blocks a cluster of real etcd, and their advice ends it. */
@Tag("status")
class TrueCauseIT extends WholeProgramTest {
    @Test
    void aReplacementThatWaitsForTheEndOfAPauseIsNotBlamed() {
        LabGroup group = groupOf(3).serving();
        LabNode member = patient(group.node(0));
        pause(group);
        group.node(2).terminate();
        LabGroup.awaitHealthy(List.of(member, group.node(1)));
        LabNode newcomer = patient(group.launch());

        for (LabNode node : List.of(member, newcomer)) {
            assertBegins(
                    node,
                    group.node(2).id() + " is down, and stays a member because the group is paused",
                    "etcd-aws resume");
        }
        member.run("resume").succeeded();
        // Nothing prevents the start any more, and the start removes the dead member.
        newcomer.decideAndStartEtcd();
        LabGroup.awaitMembers(List.of(member, group.node(1), newcomer));
    }

    @Test
    void aMemberSendsTheOperatorToTheNewNodeWhichKnowsWhyItDoesNotJoin() {
        LabGroup group = groupOf(1).serving();
        LabNode member = patient(group.node(0));
        group.cloud().setDesired(2);
        LabNode newcomer = patient(group.launch());
        Processes.run("cp -a " + member.dataDirectory() + "/. " + newcomer.dataDirectory());

        assertBegins(member, newcomer.id() + " does not run etcd", "etcd-aws status");
        String beginning = assertBegins(newcomer, newcomer.id() + " does not run etcd, because ", "member directory");
        assertFalse(beginning.contains("systemctl start etcd"), beginning);

        Processes.run("mv " + newcomer.dataDirectory() + "/member " + newcomer.directory() + "/moved");
        assertBegins(newcomer, newcomer.id() + " does not run etcd\n", "systemctl start etcd");
        newcomer.decideAndStartEtcd();
        Awaitility.await("the new member")
                .until(() -> newcomer.etcdctl("endpoint", "status").exitCode() == 0);
    }

    @Test
    void thePageIsOnlyYellowWithAReasonAndOrdersItsProblemsAsStatusDoes() {
        LabGroup group = groupOf(3).serving();
        LabNode node = patient(group.node(0))
                .with("ETCD_AWS_MANAGEMENT_ADDRESS", group.node(0).address() + ":2378")
                .with("ETCD_AWS_RECONCILE_INTERVAL", "2s");
        node.with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + directory.resolve("backup"));
        node.machine().periodic().enable();
        // Only a request for the page starts its checks.
        Awaitility.await("a round")
                .until(() -> EtcdGateway.management(node, "/status")
                        .filter(it -> it.body().contains("no-change-needed"))
                        .isPresent());

        JsonObject first = page(node);
        assertEquals(List.of(), texts(first));
        assertEquals("UNCHECKED", first.getAsJsonObject("answer").get("mood").getAsString(), first::toString);

        pause(group);
        group.node(2).killEtcd();
        String dead = group.node(2).id() + " does not run etcd";
        Awaitility.await("the same problems in the same order")
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> {
                    List<String> shown = texts(page(node));
                    assertTrue(
                            shown.indexOf(dead) == 0 && shown.toString().contains("lifecycle hook"), shown::toString);
                    assertEquals(
                            texts(JsonParser.parseString(node.run("status", "--output", "json")
                                            .stdout())
                                    .getAsJsonObject()),
                            shown);
                });
    }

    @Test
    void aGoodNodeNamesTheMemberThatDiffers() {
        LabGroup group = groupOf(3).serving();
        WrongValue.writeRight(group.node(0));
        WrongValue.plant(group.node(2));

        assertBegins(patient(group.node(0)), "the data of " + group.node(2).id() + " differs", "rebuilds its member");
    }

    @Test
    void aWrongValueOfAnOptionIsQuotedOnceAndNoErrorFromBeforeTheRestart() {
        LabGroup group = groupOf(3);
        LabNode node = patient(group.node(0));
        Rebuilds.showEtcdLog(node);
        group.serving().node(2).killEtcd();
        Awaitility.await("an error about the peer")
                .until(() -> Files.readAllLines(Path.of(node.variable("ETCD_AWS_ETCD_LOG_FILE"))).stream()
                                .filter(it -> it.contains("prober detected"))
                                .count()
                        > 1);
        node.killEtcd();
        group.node(2).startEtcd();
        node.with("ETCD_SNAPSHOT_COUNT", "10k").decideAndStartEtcd();

        String status = Awaitility.await("the error")
                .until(() -> node.run("status").stdout(), it -> it.contains("ETCD_SNAPSHOT_COUNT"));

        assertEquals(1, status.lines().filter(it -> it.contains("10k")).count(), status);
        assertFalse(status.contains("log repeats"), status);
    }

    @Test
    void aMemberThatHasLostItsUnseenDataJoinsAgainAsAdvised() {
        LabGroup group = groupOf(3).serving();
        LabNode node = group.node(2).with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
        node.killEtcd();
        node.wipeData();
        LabGroup.awaitHealthy(List.of(group.node(0), group.node(1)));

        String advice =
                assertBegins(node, node.id() + " does not run etcd, and its data may be lost", "etcdctl member remove");
        group.node(0)
                .etcdctlUntilAccepted("member", "remove", advice.replaceFirst("(?s).*member remove (\\w+).*", "$1"));
        node.decideAndStartEtcd();

        Awaitility.await("the new member")
                .until(() -> node.etcdctl("endpoint", "status").exitCode() == 0);
    }

    @Test
    void aHistoryThatNobodyCompactsIsAWarningUntilItIsCompacted() {
        LabNode node = patient(groupOf(1, Tools.Etcd.CURRENT, "--quota-backend-bytes=20000000")
                .serving()
                .node(0));
        for (int write = 0; write < 120; write++) {
            assertTrue(EtcdGateway.put(node, "key", new byte[60_000], Duration.ofSeconds(10)));
        }
        Awaitility.await("the warning").until(() -> node.run("status").stdout().contains("no compaction is seen"));

        node.etcdctlUntilAccepted("compact", "100", "--physical");

        assertFalse(node.run("status").stdout().contains("no compaction is seen"));
    }

    /** No rule holds this voter back, so only the members' connections show the firewall. */
    @Test
    void aNewNodeThatNobodyReachesBeginsWithItsFirewall() {
        LabGroup group = groupOf(3);
        group.nodes().forEach(LabNode::behindFirewall);
        group.serving().cloud().setDesired(4);
        LabNode node = patient(group.launch().behindFirewall());
        Firewall.cut(node, Firewall.Cut.INBOUND);
        try {
            node.with("ETCD_AWS_MEMBERSHIP_JOIN_AS", "voter").decideAndStartEtcd();

            Awaitility.await("the cause")
                    .atMost(Duration.ofSeconds(45))
                    .untilAsserted(
                            () -> assertBegins(node, "this node reaches the other members, but none", "firewall"));
        } finally {
            Firewall.heal(node);
        }
    }

    private static void pause(LabGroup group) {
        Instant now = Instant.now();
        group.cloud()
                .tag(OperatorPause.TAG, new OperatorPause(now, now.plusSeconds(3600), "alice", "", List.of()).tag());
    }

    private static LabNode patient(LabNode node) {
        return node.knowingItsData().with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
    }

    /** Returns the lines above the table. */
    private static String assertBegins(LabNode node, String cause, String next) {
        String beginning = node.run("status").stdout().split("\n\nNAME", 2)[0];
        assertTrue(beginning.contains("\nCause: " + cause) && beginning.contains(next), beginning);
        return beginning;
    }

    private static JsonObject page(LabNode node) {
        return JsonParser.parseString(
                        EtcdGateway.management(node, "/view.json").orElseThrow().body())
                .getAsJsonObject();
    }

    private static List<String> texts(JsonObject json) {
        return json.getAsJsonArray("problems").asList().stream()
                .map(it -> it.getAsJsonObject().get("text").getAsString())
                .toList();
    }
}
