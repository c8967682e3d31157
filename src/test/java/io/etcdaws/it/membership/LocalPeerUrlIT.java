package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The only member was first started with etcd's default peer URL, and is taken over in place. */
@Tag("hand-work")
class LocalPeerUrlIT extends WholeProgramTest {
    private static final String LOCAL = "http://localhost:2380";

    private LabGroup withDefaultPeerUrl() {
        LabGroup group = groupOf(1);
        LabNode node = group.node(0).knowingItsData();
        Running etcd = Processes.start(
                directory,
                "by-hand",
                Map.of(),
                List.of(
                        Etcd.CURRENT.binary("etcd"),
                        "--data-dir=" + node.dataDirectory(),
                        "--listen-peer-urls=" + node.peerUrl(),
                        "--listen-client-urls=" + node.labUrl(),
                        "--advertise-client-urls=" + node.labUrl()));
        try {
            LabGroup.awaitHealthy(List.of(node));
            node.etcdctl("put", "key", "old").succeeded();
            assertEquals(Map.of(LOCAL, "default"), LabGroup.members(node));
            group.cloud().tag("etcd-aws:cluster-id", LabGroup.clusterId(node));
        } finally {
            RecordingTest.kill(etcd);
        }
        return group;
    }

    @Test
    void periodicModeCorrectsTheUrlAndASecondNodeJoins() {
        LiveGroup live = live(withDefaultPeerUrl());
        live.group().cloud().setDesired(2);
        live.switchOn(live.group().node(0));
        LabNode second = live.join();

        LabGroup.awaitMembers(live.running());
        assertEquals("key\nold\n", second.etcdctl("get", "key").succeeded());
    }

    @Test
    void withoutPeriodicModeNoNodeJoinsUntilTheAdviceOfStatusIsFollowed() {
        LabGroup group = withDefaultPeerUrl();
        LabNode member = group.node(0);
        member.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(member));
        String problem = "no other instance can reach " + member.id() + " at " + LOCAL;

        Result status = member.run("status");
        assertNotEquals(0, status.exitCode(), status::toString);
        assertTrue(
                status.stdout().contains("needs attention") && status.stdout().contains(problem), status::toString);

        group.cloud().setDesired(2);
        LabNode second = group.launch().knowingItsData();
        assertEnds(6, problem, second.run("--once", "--timeout", "10s"));
        assertEquals(Set.of(LOCAL), LabGroup.members(member).keySet());

        String advice = status.stdout()
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("etcdctl "))
                .findFirst()
                .orElseThrow();
        member.etcdctlUntilAccepted(advice.substring("etcdctl ".length()).split(" ", -1));
        second.decideAndStartEtcd();
        Awaitility.await("the second member")
                .until(() ->
                        second.etcdctl("get", "key", "--consistency=s").stdout().equals("key\nold\n"));
    }
}
