package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An existing stack keeps its etcd, so a new stack with the default often starts from the backup of an older version. */
@Tag("restore")
class OlderBackupIT extends RecordingTest {
    @Test
    void aNewGroupWithTheDefaultStartsWithTheSnapshotAndTheChangesOfEtcd36() {
        LabGroup before = groupOf(1, Etcd.V3_6).serving();
        LabNode old = before.node(0);
        etcdctl(old, "put in-snapshot 1");
        Recorded recorded = recorded(before);
        writeUntilHashed(store(before), recorded.files(), () -> recorded.etcd().write("in-changes", "2"));
        Map<String, String> keys = KeyClient.keysIn(recorded.etcd().all());
        kill(recorded.program());
        old.terminate();
        old.wipeData();
        Processes.run("rm " + old.peersFile());

        LabNode fresh = groupOf(1, Etcd.CURRENT)
                .node(0)
                .knowingItsData()
                .with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + directory.resolve("own"))
                .with("ETCD_AWS_BOOTSTRAP_RESTORE_FROM", "file://" + directory.resolve("store/" + before.name()));
        fresh.machine().boot();
        fresh.machine().supervise();
        Processes.Result started = fresh.run("snapshot", "bootstrap");

        assertSays(started.succeeded() + started.stderr(), "Replayed ", "hash proves");
        assertEquals(keys, KeyClient.keysIn(new KeyClient(fresh).all()));
        assertSays(etcdctl(fresh, "endpoint status"), " 3.7.");
    }
}
