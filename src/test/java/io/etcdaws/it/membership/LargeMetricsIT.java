package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.Tools;
import io.etcdaws.it.WholeProgramTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** etcd keeps the metrics of each member that it has ever had. {@link UnreachableMemberIT} has the opposite case. */
@Tag("reachability")
class LargeMetricsIT extends WholeProgramTest {
    private static final Duration REQUEST = Duration.ofSeconds(10);
    private static final int AT_ONCE = 150;
    private static final int MEBIBYTE = 1024 * 1024;

    /** etcd creates the series of a peer some seconds after the peer was added, so many learners wait for that together. */
    private static void addAndRemoveLearners(LabNode voter, int firstPort) {
        int before = EtcdGateway.sizeOfMetrics(voter);
        List<String> learners = IntStream.range(firstPort, firstPort + AT_ONCE)
                .mapToObj(port ->
                        Map.of("peerURLs", List.of("http://" + voter.address() + ":" + port), "isLearner", true))
                .map(learner -> EtcdGateway.ask(voter, "cluster/member/add", learner, REQUEST)
                        .join()
                        .orElseThrow()
                        .getAsJsonObject("member")
                        .get("ID")
                        .getAsString())
                .toList();
        Awaitility.await("their metrics").until(() -> EtcdGateway.sizeOfMetrics(voter) > before + AT_ONCE * 1_500);
        learners.forEach(id -> assertTrue(EtcdGateway.ask(voter, "cluster/member/remove", Map.of("ID", id), REQUEST)
                .join()
                .isPresent()));
    }

    @Test
    void aNewNodeGoesIntoServiceAfterHundredsOfLearnersHaveComeAndGone() {
        LabGroup group =
                groupOf(1, Tools.Etcd.CURRENT, "--max-learners=" + AT_ONCE).serving();
        LabNode voter = group.node(0);
        for (int port = 10_000; EtcdGateway.sizeOfMetrics(voter) <= MEBIBYTE; port += AT_ONCE) {
            addAndRemoveLearners(voter, port);
        }
        group.cloud().setDesired(2);
        LiveGroup live = live(group);
        live.withoutInvariants();
        live.enableHooks();

        LabNode node = live.join();

        Awaitility.await("the launch hook, or the condition")
                .until(() -> live.lifecycle(node).equals("InService") || isReportedAsUnreached(node));
        assertFalse(isReportedAsUnreached(node));
        assertEquals(node.id(), LabGroup.members(voter).get(node.peerUrl()));
    }

    private static boolean isReportedAsUnreached(LabNode node) {
        return ProgramLogs.messages(node).anyMatch(it -> it.contains("other member has reached"));
    }
}
