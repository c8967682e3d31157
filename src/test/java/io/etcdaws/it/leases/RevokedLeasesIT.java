package io.etcdaws.it.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.Tools.Etcd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a restore says about keys with a lease, and what {@code --revoke-leases} leaves of them. */
@Tag("leases")
class RevokedLeasesIT extends RecordingTest {
    private static final String LEASED = "3 (2 below /service/shop/, 1 below jobs/)";

    /** Leaves three keys with a lease, a lease without keys, and the history of keys that had one. */
    private static void writeKeys(KeyClient etcd) {
        long first = etcd.grant(3600);
        long second = etcd.grant(3600);
        etcd.grant(3600);
        etcd.write("jobs/1", "had none");
        for (String key : new String[] {"/service/shop/leader", "/service/shop/members/a", "kept", "deleted"}) {
            etcd.call("kv/put", KeyClient.put(key, "leased", first));
        }
        etcd.call("kv/put", KeyClient.put("jobs/1", "leased", second));
        etcd.write("kept", "has none now");
        etcd.write("/service/shop/config", "never had one");
        etcdctl(etcd.node(), "del deleted");
    }

    private static Map<String, String> withoutLease(JsonObject all) {
        Map<String, String> keys = KeyClient.keysIn(all);
        keys.values().removeIf(it -> !it.endsWith("lease 0"));
        return keys;
    }

    @Test
    void theKeysWithALeaseAreAllThatTheRestoredClusterAndItsBackupLack() {
        Recorded cluster = recorded();
        writeKeys(cluster.etcd());
        JsonObject before = cluster.etcd().all();
        awaitSaved(cluster.files(), KeyClient.revisionIn(before));
        kill(cluster.program());
        LabNode next = backedUp(loseAll(cluster.group()));
        assertSays(restore(next, "latest").succeeded(), "that stay: " + LEASED, "two clients can hold it");
        next.machine().boot();

        String plan = next.run("snapshot", "restore", "latest", "--revoke-leases", "--yes")
                .succeeded();

        assertSays(plan, "Replayed ", "deleted: " + LEASED);
        assertFalse(plan.contains("two clients"), plan);
        KeyClient restored = new KeyClient(next);
        assertEquals(withoutLease(before), KeyClient.keysIn(restored.all()));
        assertSays(etcdctl(next, "lease list"), "found 0 leases");

        restored.call("kv/put", KeyClient.put("jobs/2", "elected again", restored.grant(3600)));
        writeUntilHashed(
                store(cluster.group()),
                files(cluster.group(), LabGroup.clusterId(next)),
                () -> restored.write("later", "value"));
        JsonObject after = restored.all();
        LabNode last = backedUp(loseAll(cluster.group()));

        assertSays(restoreOn(last), "hash proves", "that stay: 1 (1 below jobs/)");
        assertEquals(KeyClient.keysIn(after), KeyClient.keysIn(new KeyClient(last).all()));
        assertSays(etcdctl(last, "lease list"), "found 1 leases");
    }

    @ParameterizedTest
    @EnumSource(Etcd.class)
    void theLeasesEndInDataThatRequiresALogin(Etcd version) throws IOException {
        LabNode node = groupOf(1, version).serving().node(0).knowingItsData();
        writeKeys(new KeyClient(node));
        requireLogin(node);
        Path file = directory.resolve("saved.db");
        node.run("snapshot", "save", file.toString()).succeeded();
        node.machine().boot();

        node.run("snapshot", "restore", file.toString(), "--replace", "--revoke-leases", "--yes")
                .succeeded();

        assertEquals(
                "/service/shop/config\n\nkept",
                etcdctl(node, "--user root:secret get --prefix --keys-only ").strip());
        assertSays(etcdctl(node, "--user root:secret lease list"), "found 0 leases");
        assertTrue(node.etcdctl("get", "kept").stderr().contains("user name is empty"));
    }

    @Test
    void thousandsOfLeasesEnd() {
        LabNode node = groupOf(1).serving().node(0).knowingItsData();
        KeyClient etcd = new KeyClient(node);
        IntStream.range(0, 5000)
                .parallel()
                .forEach(number -> etcd.call("kv/put", KeyClient.put("jobs/" + number, "leased", etcd.grant(3600))));
        Path file = directory.resolve("saved.db");
        node.run("snapshot", "save", file.toString()).succeeded();

        assertSays(restore(node, file + " --replace --revoke-leases").succeeded(), "deleted: 5000 ");
    }

    @Test
    void theAdvisedCommandFinishesARestoreThatWasInterrupted() {
        Recorded cluster = recorded();
        writeKeys(cluster.etcd());
        JsonObject before = cluster.etcd().all();
        awaitSaved(cluster.files(), KeyClient.revisionIn(before));
        kill(cluster.program());
        LabNode next = backedUp(loseAll(cluster.group()));
        assertEnds(
                6,
                "etcd does not serve the restored data",
                next.run("snapshot", "restore", "latest", "--revoke-leases", "--yes", "--timeout", "8s"));
        String[] advice = RestoringTest.adviceIn(next.run("status").stdout());
        assertEnds(
                7,
                "a restore with --revoke-leases was interrupted",
                next.run("snapshot", "restore", "latest", "--yes"));
        next.machine().boot();

        assertSays(next.run(advice).succeeded(), "Finishing the interrupted restore");

        assertEquals(withoutLease(before), KeyClient.keysIn(new KeyClient(next).all()));
    }
}
