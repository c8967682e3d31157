package io.etcdaws.it.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.sandbox.aws.EmulatedGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster is lost after its volume was rolled back, and neither its note nor its mark revealed that. */
@Tag("recovery")
class NewHistoryRecoveryIT extends RecoveringTest {
    @Test
    void theRecoveryRestoresTheNewHistory() {
        RecoveringGroup group = recovering(groupOf(1), _ -> {});
        group.live().withoutInvariants();
        LabNode node = group.node(0);
        Path volume = directory.resolve("volume");
        EmulatedGroup cloud = group.live().group().cloud();
        Map<String, String> tagsBeforeCopy = Map.copyOf(cloud.tags());
        whileEtcdIsStopped(node, () -> Processes.run("cp -a --sparse=always " + node.dataDirectory() + " " + volume));
        for (int write = 0; write < 100; write++) {
            new KeyClient(node).write("abandoned", "value");
        }
        group.writeAndAwaitSign();
        group.forgetWrites();

        whileEtcdIsStopped(node, () -> {
            Processes.run("rm -rf %s %s.entry && mv %s %1$s".formatted(node.dataDirectory(), node.peersFile(), volume));
            // A mark that is newer than the copy would hold etcd back.
            tagsBeforeCopy.forEach(cloud::tag);
        });
        Awaitility.await("the new history")
                .until(() -> ProgramLogs.messages(node)
                        .dropWhile(it -> !it.contains("it has lost writes"))
                        .anyMatch(it -> it.contains(RecordingTest.RECORDING)));
        group.writeAndAwaitSign();
        group.writeAndAwaitSign();
        group.live().terminate(node);

        LabNode next = group.live().join();
        group.assertRecoveredFrom("backup", next);
        assertEquals("", next.etcdctl("get", "abandoned").succeeded());
    }

    private static void whileEtcdIsStopped(LabNode node, Runnable action) {
        node.machine().periodic().disable();
        node.machine().periodic().kill();
        node.machine().etcd().disable();
        node.killEtcd();
        action.run();
        node.machine().etcd().enable();
        node.machine().periodic().enable();
        LabGroup.awaitHealthy(List.of(node));
    }
}
