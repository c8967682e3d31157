package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the numbers of {@code usage} with what etcd returns, and follows its advice. */
@Tag("snapshots")
class UsageIT extends RecordingTest {
    private static JsonObject usage(LabNode node, String options) {
        return JsonParser.parseString(node.run(("usage --output json" + options).split(" ", -1))
                        .succeeded())
                .getAsJsonObject();
    }

    private static long number(JsonObject object, String field) {
        return object.get(field).getAsLong();
    }

    private static long bytes(JsonObject key) {
        return (long) EtcdGateway.decode(key, "key").length()
                + EtcdGateway.decode(key, "value").length();
    }

    /** Reads the keys at each revision that etcd has. A key that disappears has left a deletion, which has only its name. */
    private static void assertAsInEtcd(JsonObject counted, KeyClient etcd, String prefix, long first, long last) {
        Set<JsonObject> writes = new HashSet<>();
        List<String> deletions = new ArrayList<>();
        Map<String, JsonObject> present = new HashMap<>();
        for (long revision = first; revision <= last; revision++) {
            Set<String> before = Set.copyOf(present.keySet());
            present.clear();
            String request = KeyClient.range(prefix, prefix + "~").replace("}", ",\"revision\":" + revision + "}");
            EtcdGateway.array(etcd.call("kv/range", request), "kvs")
                    .forEach(it -> present.put(EtcdGateway.decode(it.getAsJsonObject(), "key"), it.getAsJsonObject()));
            writes.addAll(present.values());
            before.stream().filter(it -> !present.containsKey(it)).forEach(deletions::add);
        }
        long current = present.values().stream().mapToLong(UsageIT::bytes).sum();
        long all = writes.stream().mapToLong(UsageIT::bytes).sum()
                + String.join("", deletions).length();
        assertEquals(
                List.of((long) present.size(), current, all - current, (long) writes.size() + deletions.size()),
                Stream.of("keys", "currentBytes", "oldBytes", "revisions")
                        .map(it -> number(counted, it))
                        .toList(),
                prefix);
    }

    @ParameterizedTest
    @EnumSource(Etcd.class)
    void itsNumbersAreThoseOfEtcd(Etcd version) {
        LabNode node = groupOf(1, version).serving().node(0);
        KeyClient etcd = new KeyClient(node);
        IntStream.range(0, 30).forEach(_ -> etcd.write("/b/hot", "x".repeat(50_000)));
        IntStream.range(0, 30).forEach(key -> etcd.write("/a/" + key % 3 + "/" + key, "secret".repeat(1 + 30 * key)));
        etcdctl(node, "compact --physical 61");
        etcdctl(node, "del --prefix /a/1/");
        IntStream.range(0, 9).forEach(value -> etcd.write("/b/hot", "secret" + value));

        // etcd counts the compacted pages as free only after it has committed later writes.
        Awaitility.await().until(() -> {
            etcd.write("/a/0/0", "x");
            return number(etcd.call("maintenance/status", "{}"), "dbSizeInUse") < 1_000_000;
        });

        JsonObject counted = usage(node, " --prefix /a/ --prefix /*/hot");

        JsonObject status = etcd.call("maintenance/status", "{}");
        assertAsInEtcd(counted, etcd, "/", 61, KeyClient.revisionIn(status));
        List<JsonObject> prefixes = counted.getAsJsonArray("largest").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(it -> it.has("prefix"))
                .toList();
        assertEquals(5, prefixes.size());
        prefixes.forEach(
                it -> assertAsInEtcd(it, etcd, it.get("prefix").getAsString(), 61, KeyClient.revisionIn(status)));
        assertEquals(
                JsonParser.parseString("{key:'/b/hot',revisions:10,version:39}"),
                counted.getAsJsonArray("mostWritten").get(0));
        assertEquals(number(status, "dbSize"), number(counted, "databaseBytes"));
        // etcd counts the few pages that its last transaction has freed as in use.
        long inUse = number(counted, "databaseBytes") - number(counted, "freeBytes");
        assertTrue(Math.abs(number(status, "dbSizeInUse") - inUse) <= 32 * 4096, status + " " + counted);
        assertEquals(2L << 30, number(counted, "quotaBytes"));
        assertFalse(counted.has("compactionWarning") || counted.toString().contains("secret"), counted.toString());
    }

    private static void fill(KeyClient etcd, IntFunction<String> key) {
        int count = 0;
        while (etcd.send("kv/put", KeyClient.put(key.apply(count), "secret".repeat(5_000), 0))
                        .statusCode()
                == 200) {
            count++;
        }
    }

    private static void follow(LabNode node, String printed) {

        printed.lines()
                .filter(it -> it.startsWith("  etcdctl "))
                .forEach(it -> Processes.run("etcdctl() { " + Etcd.CURRENT.binary("etcdctl") + " --endpoints "
                        + node.labUrl() + " \"$@\"; }; " + it));
        assertTrue(printed.endsWith("\n  etcd-aws defrag\n"), printed);
        node.run("defrag").succeeded();
        new KeyClient(node).write("/accepted", "again");
    }

    @Test
    void itsAdviceEndsTheAlarmAndItReadsTheBackupWithoutACluster() {
        LabGroup group =
                groupOf(1, Etcd.CURRENT, "--quota-backend-bytes=8000000").serving();
        LabNode node = backedUp(group.node(0));
        KeyClient etcd = new KeyClient(node);
        fill(etcd, _ -> "/hot");
        String history = node.run("usage").succeeded();
        assertSays(history, "The database is full", "Nothing compacts this cluster", "Next step: compact");
        assertFalse(history.contains("secret"), history);
        follow(node, history);

        fill(etcd, key -> "/logs/" + key);
        String values = node.run("usage").succeeded();
        assertSays(values, "Next step: delete", "Most of the data is in /logs/\n");
        JsonObject live = usage(node, " --prefix /logs/1");
        assertAsInEtcd(
                live.getAsJsonObject("selected"), etcd, "/logs/1", number(live, "revision"), number(live, "revision"));
        node.run("snapshot", "save").succeeded();
        etcdctl(node, "del --prefix /logs/");
        follow(node, values);

        LabNode next = loseAll(group);
        assertEnds(7, "no member answers", next.run("usage"));
        JsonObject stored = usage(
                next, " --prefix /logs/1 --from " + directory.resolve("store").resolve(group.name()));
        Stream.of("keys", "currentBytes", "oldBytes", "quotaBytes", "largest", "full", "step")
                .forEach(it -> assertEquals(live.get(it), stored.get(it), it));
        assertSays(backedUp(next).run("usage").succeeded(), "No member answers", "read from snapshot", "/logs/");
    }
}
