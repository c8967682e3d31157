package io.etcdaws.it.backup;

import static io.etcdaws.it.RestoringTest.awaitTag;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.RecordingTest;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The backup of an etcd that a real kube-apiserver uses. */
@Tag("kubernetes")
class KubernetesIT extends RecordingTest {
    private static final String MAPS = "api/v1/namespaces/shop/configmaps";

    @Test
    void afterTheLossOfTheRecorderAndThenOfAllNodesTheApiServerHasTheSameObjects() throws Exception {
        LabGroup group = groupOf(3).serving();
        ChangeFileDirectory files = files(group, LabGroup.clusterId(group.node(0)));
        group.nodes().forEach(node -> periodicMode(backedUp(node)));
        int recorder = Awaitility.await("a recorder")
                .until(
                        () -> IntStream.range(0, 3)
                                .filter(it -> hasSaid(programs.get(it), RECORDING))
                                .findFirst(),
                        OptionalInt::isPresent)
                .orElseThrow();
        awaitTag(group);
        LabNode survivor = group.node((recorder + 1) % 3);
        Kubernetes api = new Kubernetes(this, group, survivor);
        create(api, "api/v1/namespaces", "shop");
        IntStream.range(0, 10).forEach(number -> create(api, MAPS, "before-" + number));

        kill(programs.get(recorder));
        group.node(recorder).close();
        IntStream.range(0, 10).forEach(number -> create(api, MAPS, "after-" + number));
        api.call("DELETE", MAPS + "/before-3", "");
        JsonArray objects = api.get(MAPS).getAsJsonArray("items");
        assertEquals(19, objects.size());
        writeUntilHashed(store(group), files, () -> new KeyClient(survivor).write("/other", "value"));
        JsonObject all = new KeyClient(survivor).all();
        awaitSaved(files, KeyClient.revisionIn(all));
        programs.subList(0, 3).forEach(RecordingTest::kill);
        group.nodes().forEach(LabNode::terminate);
        group.cloud().setDesired(1);
        LabNode next = backedUp(group.launchAt(survivor.address()));

        assertSays(restoreOn(next), "Replayed ", "hash proves");

        assertEquals(lasting(all), lasting(new KeyClient(next).all()));
        create(api, "api/v1/namespaces", "restored");
        Awaitility.await("the objects")
                .ignoreExceptions()
                .untilAsserted(() -> assertEquals(objects, api.get(MAPS).getAsJsonArray("items")));
    }

    /** The API server goes on renewing its own lease. */
    private static Map<String, String> lasting(JsonObject all) {
        Map<String, String> keys = KeyClient.keysIn(all);
        keys.keySet().removeIf(key -> key.startsWith("/registry/leases/"));
        return keys;
    }

    /** A request fails while etcd has no leader, and may have had its effect. */
    private static void create(Kubernetes api, String kind, String name) {
        Awaitility.await(name)
                .ignoreExceptions()
                .until(
                        () -> api.send("POST", kind, "{'metadata':{'name':'" + name + "'}}")
                                .body(),
                        answer -> answer.contains("creationTimestamp") || answer.contains("AlreadyExists"));
    }
}
