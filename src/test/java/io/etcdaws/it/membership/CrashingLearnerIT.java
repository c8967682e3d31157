package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Tools;
import io.etcdaws.it.WholeProgramTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster of one grows. The quorum depends on its second voter, so a learner that crashes must not become that voter. */
@Tag("crashing-learner")
class CrashingLearnerIT extends WholeProgramTest {
    private static final String WAITS = "the quorum would depend on its vote";
    private static final Duration REQUEST = Duration.ofSeconds(3);

    private static LabNode joinAsLearner(LabGroup group) {
        group.cloud().setDesired(2);
        LabNode learner = group.launch();
        learner.decideAndStartEtcd();
        Awaitility.await("the learner").until(() -> isLearner(learner, group.node(0)));
        awaitServing(learner);
        return learner;
    }

    /** Without a write after its snapshot, the learner might never serve. */
    private static LabNode joinWhileAClientWrites(LabGroup group) {
        LabNode voter = group.node(0);
        ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
        Future<?> writes = client.scheduleWithFixedDelay(
                () -> EtcdGateway.put(voter, "new", new byte[1], REQUEST), 0, 1, TimeUnit.MILLISECONDS);
        try {
            return joinAsLearner(group);
        } finally {
            writes.cancel(false);
            client.shutdown();
        }
    }

    /** {@code etcdctl endpoint health} fails on each learner. */
    private static void awaitServing(LabNode learner) {
        Awaitility.await("the learner's status")
                .until(() -> EtcdGateway.status(learner, REQUEST).join().isPresent());
    }

    private static boolean isLearner(LabNode node, LabNode voter) {
        return LabGroup.members(voter).containsValue("learner " + node.id());
    }

    private static void crash(LabNode learner, LabNode voter) {
        learner.killEtcd();
        assertTrue(EtcdGateway.put(voter, "turn", new byte[1], REQUEST), "the quorum");
        learner.startEtcd();
        awaitServing(learner);
    }

    private void startPeriodicMode(LabGroup group, String removeAfter) {
        LabNode voter = group.node(0);
        live(group, _ -> {}).withoutInvariants();
        voter.with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", removeAfter);
        voter.machine().periodic().enable();
        voter.machine().supervise();
    }

    @ParameterizedTest
    @ValueSource(strings = {"V3_4", "V3_5", "V3_6", "CURRENT"})
    void aCrashThatNoRoundHasSeenDelaysTheVote(Tools.Etcd version) {
        LabGroup group = groupOf(1, version).serving();
        LabNode voter = group.node(0);
        LabNode learner = joinAsLearner(group);
        crash(learner, voter);

        startPeriodicMode(group, "10s");

        Awaitility.await("the decision")
                .until(() -> !isLearner(learner, voter)
                        || ProgramLogs.messages(voter).anyMatch(it -> it.contains(WAITS)));
        crash(learner, voter);
        assertTrue(isLearner(learner, voter));
        LabGroup.awaitMembers(List.of(voter, learner));
    }

    /** etcd closes its connections when it applies a snapshot, which must not look like a crash. */
    @ParameterizedTest
    @ValueSource(strings = {"V3_4", "V3_5", "V3_6", "CURRENT"})
    void aLearnerThatHasOnlyReceivedASnapshotVotesAtOnce(Tools.Etcd version) {
        LabGroup group = groupOf(1, version, "--snapshot-count=100").serving();
        LabNode voter = group.node(0);
        // The leader keeps 5,000 entries of its log.
        for (int write = 0; write < 5_200; write++) {
            EtcdGateway.put(voter, "old", new byte[1], REQUEST);
        }
        LabNode learner = joinWhileAClientWrites(group);
        assertEquals(1, EtcdGateway.metric(learner, "etcd_snap_db_save_total_duration_seconds_count"));
        // In rare cases, the leader counts that break twice. Then the learner waits.
        boolean countedTwice = EtcdGateway.sumOfMetric(voter, "etcd_network_disconnected_peers_total") > 1;

        startPeriodicMode(group, countedTwice ? "5s" : "1h");

        LabGroup.awaitMembers(List.of(voter, learner));
    }

    @Test
    void theNextNodeNeitherPromotesItNorJoinsUntilItIsReplaced() {
        LabGroup group = groupOf(1).serving();
        LabNode voter = group.node(0);
        LabNode learner = joinAsLearner(group);
        crash(learner, voter);
        group.cloud().setDesired(3);
        LabNode next = group.launch();

        assertEnds(6, learner.id() + " to become a voter", next.run("--once", "--timeout", "5s"));
        startPeriodicMode(group, "1h");
        Awaitility.await("the reason").until(() -> voter.run("plan").succeeded().contains(WAITS));
        assertTrue(isLearner(learner, voter));

        learner.terminate();
        next.with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "1s").decideAndStartEtcd();
        LabGroup.awaitMembers(List.of(voter, next));
    }
}
