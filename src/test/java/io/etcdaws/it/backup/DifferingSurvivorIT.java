package io.etcdaws.it.backup;

import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.WrongValue;
import java.nio.file.Files;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The only member that is left has a wrong value, and one write more than the backup. */
@Tag("advised-restore")
class DifferingSurvivorIT extends RestoringTest {
    @Test
    void neitherARestoreNorTheRecoveryOfANewProcessTakesItsData() {
        LiveGroup live = withASnapshot(
                groupOf(3),
                node -> node.with("ETCD_AWS_CHANGES_INTERVAL", "1s")
                        .with("ETCD_AWS_MEMBERSHIP_REBUILD", "off")
                        .with("ETCD_AWS_RECOVERY_AUTOMATIC", "on")
                        .with("ETCD_AWS_RECOVERY_AFTER", "5s"));
        LabNode sick = live.running().get(2);
        List<LabNode> healthy = live.running().subList(0, 2);
        WrongValue.writeRight(sick);
        healthy.getFirst().run("snapshot", "save").succeeded();
        live.awaitWitnesses(sick);
        WrongValue.plant(sick);
        Awaitility.await("the verdict").until(() -> Files.exists(directory.resolve("store/@differs")));
        for (LabNode node : live.running()) {
            node.machine().periodic().disable();
            node.machine().periodic().kill();
        }
        Processes.run("rm -r " + directory.resolve("store/@differs")); // As if the process had not got that far.
        sick.etcdctl("put", "k", "unsaved").succeeded();
        healthy.forEach(live::terminate);
        live.group().cloud().setDesired(2);
        LabNode fresh = live.join();

        sick.machine().periodic().enable();

        Awaitility.await("the refusal of the recovery")
                .until(() ->
                        ProgramLogs.messages(sick).anyMatch(it -> it.contains("has later changes, but is suspect")));
        assertEnds(7, "was found to differ", fresh.run("snapshot", "restore", "latest", "--yes"));
        Processes.Result refusal = sick.run("snapshot", "restore", "latest", "--yes");
        assertEnds(7, "was found to differ", refusal);
        sick.run(adviceIn(refusal, "--yes")).succeeded();
        RecordingTest.assertSays(RecordingTest.etcdctl(sick, "get " + WrongValue.KEY), WrongValue.RIGHT);
    }
}
