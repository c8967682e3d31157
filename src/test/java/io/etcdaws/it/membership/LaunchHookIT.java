package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.platform.os.ChildProcess;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Instances that wait for a restore keep their launch hook from expiring, and other instances do not. */
@Tag("periodic")
class LaunchHookIT extends WholeProgramTest {
    private static final String TAG = "etcd-aws:cluster-id";

    @Test
    void aNewInstanceSurvivesWhileItWaitsForARestoreAndWhileItRunsOne() {
        LabGroup group = groupOf(1).serving();
        LabNode lost = group.node(0);
        String snapshot = directory.resolve("snapshot.db").toString();
        lost.etcdctl("put", "kept", "yes").succeeded();
        lost.etcdctl("snapshot", "save", snapshot).succeeded();
        group.cloud().tag(TAG, LabGroup.clusterId(lost));
        lost.terminate();
        LiveGroup live = live(group);
        live.withoutInvariants();
        live.enableHooks();
        group.cloud().setDesired(2);
        LabNode node = group.launch();
        LabNode late = group.launch(); // It never boots, so the restore waits for it.
        Instant launched = timeoutBegan(group, node);

        live.join(node);
        awaitHeartbeatAfter(launched, group, node);
        Running restore = node.start("snapshot", "restore", "--yes", snapshot);
        Awaitility.await("the restore's tag")
                .until(() -> String.valueOf(group.cloud().tags().get(TAG)).startsWith("restoring"));
        // A heartbeat of a round from before the restore may still be on its way.
        awaitHeartbeatAfter(Instant.now().plusSeconds(2), group, node);
        late.terminate();
        group.cloud().setDesired(1);

        restore.await(LabNode.LIMIT).succeeded();
        Awaitility.await("the completed hook").until(() -> live.lifecycle(node).equals("InService"));
        assertEquals("kept\nyes\n", node.etcdctl("get", "kept").succeeded());
        assertTrue(ProgramLogs.messages(node)
                .anyMatch(it ->
                        it.contains("may need a restore; the lifecycle action of hook 'etcd-aws-launch' is extended")));
    }

    @Test
    void aNodeThatCannotReadARunningClusterExtendsItsHookOnlyAfterThatClusterIsLost() {
        LabGroup group = groupOf(1).serving();
        group.cloud().tag(TAG, LabGroup.clusterId(group.node(0)));
        group.cloud().setHooks(true);
        group.cloud().setDesired(2);
        LabNode node = group.launch().knowingItsData().with("ETCD_AWS_ETCD_CLIENT_SCHEME", "https");
        Instant launched = timeoutBegan(group, node);

        Running once = node.start("--once");
        try {
            Awaitility.await("the decision")
                    .until(() -> Files.readString(once.stderr()).contains("a readable answer"));
            Awaitility.await("rounds without a heartbeat")
                    .during(Duration.ofSeconds(4))
                    .until(() -> timeoutBegan(group, node).equals(launched));

            group.node(0).terminate();
            awaitHeartbeatAfter(launched, group, node);
        } finally {
            ChildProcess.kill(once.process());
        }
    }

    /** The emulated group starts the timeout of the hook again with each heartbeat. */
    private static Instant timeoutBegan(LabGroup group, LabNode node) {
        var instance = group.cloud().find(node.id()).orElseThrow();
        assertEquals("Pending:Wait", instance.lifecycle());
        return instance.since();
    }

    private static void awaitHeartbeatAfter(Instant time, LabGroup group, LabNode node) {
        Awaitility.await("a heartbeat").until(() -> timeoutBegan(group, node).isAfter(time));
    }
}
