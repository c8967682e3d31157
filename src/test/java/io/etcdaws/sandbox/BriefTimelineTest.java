package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.converged;
import static io.etcdaws.sandbox.Fixtures.group;
import static io.etcdaws.sandbox.Fixtures.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.sandbox.machine.NodeNews;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The logs are those of real nodes. The suite {@code demo} checks that the program still writes such lines. */
class BriefTimelineTest {
    private static final String JOIN = """
            00:57:51.607 INFO  this node is i-00000004 at 127.77.0.4 in us-east-1b
            00:57:53.953 INFO  group sandbox has 3 of 3 instances, cluster bf00ca05c6e70413
            00:57:53.953 INFO  i-00000001 at 127.77.0.1 (Pending:Wait) does not run etcd
            00:57:53.954 INFO  waiting up to 4 min 52 s for a quorum: no etcd serves (rule wait-for-quorum)
            00:57:53.955 INFO  i-00000001 at 127.77.0.1 (InService) serves cluster bf00ca05c6e70413 (etcd 3.5.16, leader)
            00:57:53.955 INFO  this node has no data, and no peers file yet
            00:57:53.989 INFO  decided to add http://127.77.0.4:2380 as a learner: this node is not a member yet (rule join-cluster)
            00:57:53.990 INFO  evidence: i-00000001 (b82403f238c8d7e8 at http://127.77.0.1:2380) serves cluster bf00ca05c6e70413
            00:57:56.108 INFO  done: etcd at 127.77.0.2 confirmed it
            00:57:57.175 INFO  decided to write the peers file with 4 members: the cluster has added this node (rule start-as-added-member)
            """;
    private static final List<String> PEERS = List.of("ETCD_INITIAL_CLUSTER_STATE=existing");

    private final List<String> lines = new ArrayList<>();
    private final BriefTimeline timeline = new BriefTimeline(lines::add, lines::addAll);

    private List<String> follow(SandboxState state, NodeNews... news) {
        lines.clear();
        timeline.follow(List.of(news), state);
        return List.copyOf(lines);
    }

    private List<String> once(String id, String log, List<String> peersFile) {
        return follow(SandboxState.EMPTY, new NodeNews(id, log.lines().toList(), List.of(), peersFile));
    }

    private List<String> periodic(String message) {
        return follow(
                SandboxState.EMPTY,
                new NodeNews("i-3", List.of(), List.of("00:58:01.465 INFO  " + message), List.of()));
    }

    @Test
    void showsTheFirstJoinWithItsLatestFindingsAndItsPeersFileWhenEtcdStarts() {
        assertEquals(List.of(), once("i-4", JOIN, List.of()));

        assertEquals(
                List.of(
                        "i-4 asks etcd-aws how to start etcd:",
                        "$ java -jar etcd-aws.jar --once",
                        "group sandbox has 3 of 3 instances",
                        "i-00000001 at 127.77.0.1 serves (etcd 3.5.16, leader)",
                        "this node has no data, and no peers file yet",
                        "decided to add http://127.77.0.4:2380 as a learner: this node is not a member yet",
                        "decided to write the peers file with 4 members: the cluster has added this node",
                        "$ cat etcd-peers",
                        "ETCD_INITIAL_CLUSTER_STATE=existing"),
                once("i-4", "", PEERS));
    }

    @Test
    void tellsALaterJoinInOneLine() {
        once("i-4", JOIN, PEERS);

        assertEquals(
                List.of("i-5 starts etcd; --once decided to add http://127.77.0.4:2380 as a learner,"
                        + " and to write the peers file with 4 members"),
                once("i-5", JOIN, PEERS));
    }

    @Test
    void tellsOnlyTheChangesThatEtcdHasConfirmed() {
        assertEquals(List.of(), periodic("decided to remove i-1: i-1 is terminated (rule remove-dead-member)"));
        assertEquals(List.of(), periodic("decided to promote i-4: i-4 is up to date (rule promote-learner)"));

        assertEquals(
                List.of("periodic mode on i-3 decided to promote i-4: i-4 is up to date"),
                periodic("done: etcd at 127.77.0.2 confirmed it"));
    }

    @Test
    void tellsLaunchesLeadersAndHealthOnce() {
        assertEquals(
                List.of(
                        "the group has launched i-00000001, i-00000002, i-00000003",
                        "i-00000001 is the leader",
                        "healthy: 3 voters"),
                follow(converged()));
        assertEquals(List.of(), follow(converged()));
        assertEquals(List.of("i-00000002 is the leader"), follow(group(node(1, false), node(2, true), node(3, false))));
    }
}
