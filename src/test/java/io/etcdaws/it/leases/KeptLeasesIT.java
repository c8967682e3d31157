package io.etcdaws.it.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases and their keys do not go back with the data. */
@Tag("leases")
class KeptLeasesIT extends RecordingTest {
    private static String leased(KeyClient etcd) {
        return etcd.call("kv/range", KeyClient.range("leased/", "leased0"))
                .get("kvs")
                .toString();
    }

    private Processes.Running lock(LabNode node, String name) {
        Processes.Running client = Processes.start(
                directory,
                name,
                Map.of(),
                List.of(
                        Etcd.CURRENT.binary("etcdctl"),
                        "--endpoints=" + node.labUrl(),
                        "lock",
                        "--ttl=600",
                        "leased/lock"));
        programs.add(client);
        return client;
    }

    private static boolean holds(Processes.Running client) throws IOException {
        return client.process().isAlive() && Files.size(client.stdout()) > 0;
    }

    @Test
    void aClientThatHasTakenALockSinceThenStillHoldsIt() throws IOException {
        Recorded cluster = recorded();
        KeyClient etcd = cluster.etcd();
        LabNode node = etcd.node();
        long former = etcd.grant(3600);
        etcd.call("kv/put", KeyClient.put("leased/leader", "former", former));
        etcd.call("kv/put", KeyClient.put("leased/plain now", "then", former));
        etcd.call("kv/put", KeyClient.put("leased/ended", "then", former));
        etcd.write("leased/plain then", "then");
        long moment = etcd.write("data", "good");
        etcd.write("leased/plain now", "now");
        etcdctl(node, "lease revoke " + Long.toHexString(former));
        long present = etcd.grant(3600);
        for (String value : List.of("elected", "renewed")) {
            etcd.call("kv/put", KeyClient.put("leased/leader", value, present));
            etcd.call("kv/put", KeyClient.put("leased/plain then", value, present));
        }
        Processes.Running holder = lock(node, "holder");
        Awaitility.await("the lock").until(() -> holds(holder));
        awaitSaved(cluster.files(), etcd.write("data", "bad"));
        String before = leased(etcd);
        long created = createRevisionOfLeader(etcd);
        kill(cluster.program());
        node.machine().boot();

        String printed = node.run(
                        "snapshot",
                        "restore",
                        "latest",
                        "--revision",
                        "" + moment,
                        "--replace",
                        "--yes",
                        "--output",
                        "json")
                .succeeded();

        assertEquals(before, leased(etcd));
        assertEquals("good\n", etcdctl(node, "get data --print-value-only"));
        assertSays(etcdctl(node, "lease timetolive " + Long.toHexString(former)), "already expired");
        JsonObject json = JsonParser.parseString(printed).getAsJsonObject();
        assertEquals(
                "{\"from\":\"newest\",\"keys\":4,\"endedKeys\":1}",
                json.get("leases").toString());
        assertSays(json.get("newestState").toString(), "\"kind\":\"member\"");
        assertSays(json.get("plan").toString(), "Keys with a lease that stay: 4", "do not come back: 1");

        etcd.call("kv/put", KeyClient.put("leased/leader", "after the restore", present));
        assertEquals(created, createRevisionOfLeader(etcd));
        Processes.Running second = lock(node, "second");
        Awaitility.await("the second client")
                .until(() -> etcdctl(node, "get leased/lock/ --prefix --keys-only")
                        .strip()
                        .contains("\n"));
        assertTrue(holds(holder));
        assertFalse(holds(second));
        holder.process().destroy();
        Awaitility.await("the second client's turn").until(() -> holds(second));
    }

    private static long createRevisionOfLeader(KeyClient etcd) {
        return EtcdGateway.array(etcd.call("kv/range", KeyClient.range("leased/leader", "leased/leaderz")), "kvs")
                .getFirst()
                .getAsJsonObject()
                .get("create_revision")
                .getAsLong();
    }

    @Test
    void withoutAnyMemberTheLeasesAreThoseOfTheEndOfTheBackup() {
        LabGroup group = groupOf(1).serving();
        KeyClient etcd = new KeyClient(group.node(0));
        long former = etcd.grant(3600);
        etcd.call("kv/put", KeyClient.put("leased/leader", "former", former));
        Recorded cluster = recorded(group);
        long moment = etcd.write("data", "good");
        etcdctl(etcd.node(), "lease revoke " + Long.toHexString(former));
        etcd.call("kv/put", KeyClient.put("leased/leader", "later", etcd.grant(3600)));
        awaitSaved(cluster.files(), etcd.write("data", "bad"));
        String before = leased(etcd);
        kill(cluster.program());
        LabNode next = backedUp(loseAll(group));
        next.machine().boot();
        next.machine().supervise();

        assertSays(
                next.run("snapshot", "restore", "latest", "--revision", "" + moment, "--yes")
                        .succeeded(),
                "stay as they are in " + cluster.files().cluster(),
                "If a lock has changed hands after revision " + (moment + 3));

        assertEquals(before, leased(new KeyClient(next)));
        assertEquals("good\n", etcdctl(next, "get data --print-value-only"));
        assertSays(etcdctl(next, "lease list"), "found 1 leases");
    }

    /** No periodic mode runs, so the test decides when each of the other members stops. */
    @Test
    void aHandoverWhileTheRestoreWaitsForTheOtherNodesCounts() throws IOException {
        LabGroup group = groupOf(3).serving();
        group.nodes().forEach(LabNode::knowingItsData);
        LabNode node = group.node(0);
        KeyClient other = new KeyClient(group.node(1));
        long former = other.grant(3600);
        other.call("kv/put", KeyClient.put("leased/leader", "former", former));
        List<String> plain = List.of("data/lease ends", "data/loses its lease");
        plain.forEach(key -> other.write(key, "good"));
        other.write("leased/plain then", "then");
        Path file = directory.resolve("saved.db");
        node.run("snapshot", "save", file.toString()).succeeded();
        plain.forEach(key -> other.call("kv/put", KeyClient.put(key, "leased", former)));
        other.call("kv/put", KeyClient.put("leased/plain then", "now", other.grant(3600)));

        Processes.Running restore = node.start("snapshot", "restore", file.toString(), "--replace", "--yes");
        programs.add(restore);
        awaitPrinted(restore, "Waiting for these nodes");
        other.write("data/loses its lease", "bad");
        etcdctl(other.node(), "lease revoke " + Long.toHexString(former));
        other.call("kv/put", KeyClient.put("leased/leader", "later", other.grant(3600)));
        etcdctl(other.node(), "user add later --no-password");
        String before = leased(new KeyClient(node));
        for (LabNode stopping : group.nodes().subList(1, 3)) {
            stopping.killEtcd();
            programs.add(stopping.start("--once"));
        }
        awaitPrinted(restore, "The restored data is in place");
        node.decideAndStartEtcd();
        restore.await(LabNode.LIMIT).succeeded();

        assertEquals(before, leased(new KeyClient(node)));
        assertEquals("good\ngood\n", etcdctl(node, "get data/ --prefix --print-value-only"));
        assertEquals("later\n", etcdctl(node, "user list"));
    }

    private static void awaitPrinted(Processes.Running restore, String text) {
        Awaitility.await(text)
                .failFast(() -> assertTrue(
                        restore.process().isAlive(),
                        () -> restore.await(LabNode.LIMIT).toString()))
                .until(() -> Files.readString(restore.stdout()).contains(text));
    }
}
