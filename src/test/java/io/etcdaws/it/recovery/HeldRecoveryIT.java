package io.etcdaws.it.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.model.tag.OperatorPause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator's restore holds the automatic recovery back by itself. */
@Tag("recovery")
class HeldRecoveryIT extends RecoveringTest {
    @Test
    void theRecoveryWaitsWhileTheOperatorReadsThePlanAndBeginsIfTheAnswerIsNo() throws IOException {
        LabGroup lab = groupOf(1);
        // The countdown must outlast the start of the command, however slow this machine is.
        RecoveringGroup group = recovering(lab, node -> node.with(AFTER, "1h"));
        group.writeAndAwaitSign();
        group.replace(List.of(group.node(0)));
        LabNode node = group.node(0);
        node.run("snapshot", "restore", "latest", "--dry-run").succeeded();
        assertFalse(lab.cloud().tags().containsKey(OperatorPause.TAG));

        Path keyboard = directory.resolve("keyboard");
        Processes.Running restore = node.startAnswering(keyboard, "snapshot", "restore", "latest");
        Awaitility.await("the question")
                .until(() -> !restore.process().isAlive()
                        || Files.readString(restore.stdout()).contains("[y/N]"));
        assertTrue(
                restore.process().isAlive(), () -> restore.await(LabNode.LIMIT).toString());
        node.with(AFTER, "1s").machine().periodic().kill();
        group.awaitProblem(node, "(a restore by hand)");
        group.assertNoRestoreFor(TIME_TO_BEGIN);
        // The pause of a restore also ends by itself, after an hour.
        node.run("resume").succeeded();
        group.awaitProblem(node, "another restore is running on this node: snapshot restore latest");
        Files.writeString(keyboard, "n\n");

        assertEquals(7, restore.await(LabNode.LIMIT).exitCode());
        group.assertRecoveredFrom("backup", node);
    }
}
