package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Spoiling;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.it.WrongValue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A voter's instance terminates while the members have different data. Four voters are the state in the middle of a replacement. */
@Tag("dispute")
class DisputeIT extends WholeProgramTest {
    private static final String AGREEMENT = "etcd-aws:founders:data";
    private static final String STAYS = "its member may have the right data";

    private LiveGroup withFourVoters() {
        directory.resolve("store").toFile().mkdirs();
        LiveGroup live = live(
                        groupOf(4),
                        node -> node.with(
                                "ETCD_AWS_SNAPSHOT_LOCATION",
                                directory.resolve("store").toUri().toString()))
                .withoutWrites()
                .formed();
        live.enableHooks();
        WrongValue.writeRight(live.leader());
        live.running().forEach(live::awaitWitnesses);
        return live;
    }

    private static boolean hasLogged(LabNode node, String text) {
        return ProgramLogs.messages(node).anyMatch(line -> line.contains(text));
    }

    private static void retireWithoutSuccessor(LiveGroup live, LabNode node) {
        live.retire(node);
        live.group().cloud().setDesired(3);
    }

    /** No comparison may see only one of the two wrong values, because that would be a real majority. */
    private static void plantTie(LiveGroup live) {
        LabGroup group = live.group();
        group.nodes().forEach(node -> node.machine().periodic().disable());
        group.nodes().forEach(node -> node.machine().periodic().kill());
        WrongValue.plant(group.node(2));
        WrongValue.plant(group.node(3));
        group.nodes().forEach(node -> node.machine().periodic().enable());
    }

    @Test
    void inATieTheOldVoterHoldsItsHookAndItsLossRebuildsNobody() {
        LiveGroup live = withFourVoters();
        LabNode old = live.group().node(0);
        LabNode right = live.group().node(1);
        plantTie(live);
        Awaitility.await("the tie").until(() -> hasLogged(old, "no majority") && hasLogged(right, "no majority"));

        retireWithoutSuccessor(live, old);

        Awaitility.await("the decision").until(() -> hasLogged(old, STAYS) || live.isReleased(old));
        assertFalse(live.isReleased(old));
        Awaitility.await("its snapshot").until(() -> hasLogged(old, "saved the last snapshot"));
        assertEquals(4, LabGroup.members(right).size());
        assertEquals("Terminating:Wait", live.lifecycle(old));

        live.terminate(old);

        Awaitility.await("the doubt").until(() -> hasLogged(right, "a majority only because other voters have left"));
        Awaitility.await("the right value")
                .during(Duration.ofSeconds(8))
                .until(() -> right.dataSetAside() == 0 && !hasLogged(right, "\"kind\":\"distrust\""));
        assertEquals(WrongValue.RIGHT, valueOn(right));
    }

    @Test
    void aFollowerThatGetsTheDatabaseOfAWrongLeaderIsNoWitness() {
        LabGroup group = groupOf(3, Etcd.CURRENT, "--snapshot-count=20", "--snapshot-catchup-entries=10");
        LiveGroup live = live(group).withoutWrites().formed();
        live.withoutInvariants();
        LabNode wrong = live.leader();
        LabNode copy = live.follower();
        LabNode right = group.nodes().stream()
                .filter(it -> it != wrong && it != copy)
                .findFirst()
                .orElseThrow();
        WrongValue.writeRight(wrong);
        live.running().forEach(live::awaitWitnesses);

        copy.machine().powerOff();
        WrongValue.plant(wrong);
        KeyClient client = new KeyClient(wrong);
        IntStream.range(0, 60).forEach(it -> client.write("missed", "" + it));
        Awaitility.await("the dispute").until(() -> agreement(group).contains("disputed=2"));
        copy.machine().boot();
        copy.machine().supervise();

        Awaitility.await("the copy").until(() -> agreement(group).contains("=copy"));
        assertEquals(WrongValue.WRONG, valueOn(copy));
        Awaitility.await("the doubt").until(() -> hasLogged(right, "may have copied wrong data"));
        // Neither a restart of the copy nor the loss of the tag makes the group forget it.
        copy.machine().powerOff();
        group.cloud().untag(AGREEMENT);
        copy.machine().boot();
        copy.machine().supervise();
        LabGroup.awaitHealthy(group.nodes());
        Awaitility.await("the right value")
                .during(Duration.ofSeconds(8))
                .until(() -> agreement(group).contains("=copy")
                        && right.dataSetAside() == 0
                        && !hasLogged(right, "\"kind\":\"distrust\""));
        assertEquals(WrongValue.RIGHT, valueOn(right));
        String saved = directory.resolve("right.db").toString();
        right.run("snapshot", "save", saved).succeeded();

        live.terminate(right);
        LabNode added = live.join();
        LabGroup.awaitMembers(List.of(wrong, copy, added));
        for (LabNode node : live.running()) {
            assertShowsDispute(node.run("status"));
            assertShowsDispute(node.run("doctor"));
        }

        added.run("snapshot", "restore", saved, "--replace", "--yes").succeeded();
        LabGroup.awaitMembers(live.running());
        assertEquals(WrongValue.RIGHT, valueOn(wrong));
        Awaitility.await("a new agreement").until(() -> agreement(group).startsWith(LabGroup.clusterId(added)));
        assertFalse(agreement(group).contains("disputed"));
    }

    private static void assertShowsDispute(Processes.Result result) {
        assertTrue(
                result.exitCode() != 0
                        && result.stdout().replaceAll("\\s+", " ").contains("no majority has decided"),
                result::toString);
    }

    private static String agreement(LabGroup group) {
        return group.cloud().tags().getOrDefault(AGREEMENT, "");
    }

    private static String valueOn(LabNode node) {
        return node.etcdctl("get", WrongValue.KEY, "--consistency=s", "--print-value-only")
                .stdout()
                .strip();
    }

    @Test
    void aVoterThatDiffersFromARealMajorityLeaves() {
        LiveGroup live = withFourVoters();
        LabNode old = live.follower();
        WrongValue.plant(old);

        retireWithoutSuccessor(live, old);

        Awaitility.await("the release").until(() -> live.isReleased(old));
        assertTrue(hasLogged(old, "the members' data differs"));
        live.terminate(old);
        live.verify();
    }

    @Test
    void anOrdinaryReplacementComparesAndGoesOn() {
        LiveGroup live = live(groupOf(3)).formed();
        live.enableHooks();
        LabNode old = live.follower();

        live.retire(old);
        live.join();

        Awaitility.await("the release").until(() -> live.isReleased(old));
        assertTrue(hasLogged(old, "compare the members' data before this node leaves"));
        assertFalse(hasLogged(old, STAYS));
        live.terminate(old);
        live.verify();
    }

    @Test
    void aWrongFollowerIsRebuiltAfterAPowerFailureAndThenTheTagsRest() {
        LiveGroup live = live(groupOf(3)).withoutWrites().formed();
        live.withoutInvariants();
        LabGroup group = live.group();
        LabNode sick = live.follower();
        WrongValue.writeRight(live.leader());
        live.running().forEach(live::awaitWitnesses);
        sick.etcdctl("defrag").succeeded(); // Commits the database.

        group.nodes().forEach(node -> node.machine().powerOff());
        Spoiling.replace(Spoiling.database(sick), WrongValue.RIGHT, WrongValue.WRONG);
        for (LabNode node : group.nodes()) {
            node.machine().boot();
            node.machine().supervise();
        }

        Awaitility.await("the rebuild").until(() -> sick.dataSetAside() == 1);
        LabGroup.awaitMembers(group.nodes());
        assertEquals(WrongValue.RIGHT, valueOn(sick));
        AtomicLong written = new AtomicLong();
        Awaitility.await("no further tag").during(Duration.ofSeconds(20)).until(() -> {
            long now = group.aws().requests().getOrDefault("CreateOrUpdateTags", 0L);
            return now > 0 && written.getAndSet(now) == now;
        });
        assertTrue(agreement(group).matches("\\w+ \\S+( \\w+(\\+\\w+)?){3}"), agreement(group));
    }
}
