package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.ScriptedServer;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.S3Server;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that serves gets its backup without waiting for a round, or for the next scheduled snapshot. */
@Tag("recording")
class PromptBackupIT extends RecordingTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRecordingBeginsAfterARestoreByHand(boolean itsSnapshotFails) {
        LabGroup group = groupOf(1);
        live(group, this::backedUp).formed().withoutInvariants();
        RestoringTest.awaitTag(group);
        LabNode node = group.node(0);
        node.machine().periodic().disable();
        node.machine().periodic().kill();
        awaitSaid(periodicMode(node.with("ETCD_AWS_RECONCILE_INTERVAL", "1h")), RECORDING);
        String file = directory.resolve("snapshot.db").toString();
        node.etcdctl("snapshot", "save", file).succeeded();

        try (ScriptedServer bucket = ScriptedServer.start().otherwise(PromptBackupIT::refuseUploads)) {
            if (itsSnapshotFails) {
                // Periodic mode keeps the store that works.
                S3Server.use(node, "etcd")
                        .with("ETCD_AWS_SNAPSHOT_ENDPOINT", bucket.url().toString());
            }
            String said = node.run("snapshot", "restore", file, "--replace", "--yes", "--accept-data-loss")
                    .succeeded();
            assertEquals(itsSnapshotFails, said.contains("No first snapshot was saved"), said);
        }

        ChangeFileDirectory files = files(group, LabGroup.clusterId(node));
        KeyClient etcd = new KeyClient(node);
        Awaitility.await("a recorded change").until(() -> {
            etcd.write("key", "new");
            return files.exist();
        });
    }

    private static ScriptedServer.Answer refuseUploads(ScriptedServer.Request request) {
        return request.method().equals("GET")
                ? ScriptedServer.xml(200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>")
                : ScriptedServer.xml(503, "<Error><Code>ServiceUnavailable</Code></Error>");
    }

    @Test
    void aUserThatIsDeletedBeforeTheRecordersFirstLookStaysDeleted() {
        LabGroup group = groupOf(1).serving();
        LabNode node = backedUp(group.node(0));
        etcdctl(node, "user add kept --no-password");
        etcdctl(node, "user add deleted --no-password");
        node.run("snapshot", "save").succeeded();
        etcdctl(node, "user delete deleted");

        Processes.Running program = recorded(group).program();
        awaitSaid(program, SAVED_USERS);
        kill(program);
        LabNode next = backedUp(loseAll(group));
        restoreOn(next);

        assertEquals("kept\n", etcdctl(next, "user list"));
    }
}
