package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.backup.snapshot.ChangeFiles;
import io.etcdaws.it.Certificates;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The backup of an etcd that a real kube-apiserver uses. */
class KubernetesIT extends RecordingTest {
    private static final String MAPS = "namespaces/shop/configmaps";
    private String url = "";

    @Test
    void afterTheLossOfTheRecorderAndThenOfAllNodesTheApiServerHasTheSameObjects() throws IOException {
        LabGroup group = groupOf(3).serving();
        ChangeFiles files = files(group, LabGroup.clusterId(group.node(0)));
        group.nodes().forEach(node -> periodicMode(backedUp(node)));
        int recorder = Awaitility.await("a recorder")
                .until(
                        () -> IntStream.range(0, 3)
                                .filter(it -> hasSaid(programs.get(it), RECORDING))
                                .findFirst(),
                        OptionalInt::isPresent)
                .orElseThrow();
        LabNode survivor = group.node((recorder + 1) % 3);
        startApiServer(group, survivor);
        create("namespaces", "shop");
        IntStream.range(0, 10).forEach(number -> create(MAPS, "before-" + number));

        kill(programs.get(recorder));
        group.node(recorder).close();
        IntStream.range(0, 10).forEach(number -> create(MAPS, "after-" + number));
        assertSays(call(MAPS + "/before-3", "--request", "DELETE"), "Success");
        JsonArray objects = list();
        assertEquals(19, objects.size());
        JsonObject all = new KeyClient(survivor).all();
        awaitSaved(files, KeyClient.revisionIn(all));
        programs.subList(0, 3).forEach(RecordingTest::kill);
        group.nodes().forEach(LabNode::terminate);
        group.cloud().setDesired(1);
        LabNode next = backedUp(group.launchAt(survivor.address()));

        assertSays(restoreOn(next), "Replayed ", "hash proves");

        assertEquals(lasting(all), lasting(new KeyClient(next).all()));
        create("namespaces", "restored");
        Awaitility.await("the objects").ignoreExceptions().untilAsserted(() -> assertEquals(objects, list()));
    }

    /** The API server goes on renewing its own lease. */
    private static Map<String, String> lasting(JsonObject all) {
        Map<String, String> keys = KeyClient.keysIn(all);
        keys.keySet().removeIf(key -> key.startsWith("/registry/leases/"));
        return keys;
    }

    private void startApiServer(LabGroup group, LabNode etcd) throws IOException {
        Certificates.create(directory, group);
        Files.writeString(directory.resolve("tokens"), "secret,admin,1,system:masters\n");
        url = "https://" + etcd.address() + ":6443/";
        Processes.Running server = Processes.start(
                directory,
                "kube-apiserver",
                Map.of(),
                List.of(
                        Tools.required("KUBE_APISERVER"),
                        "--etcd-servers=" + etcd.labUrl(),
                        "--etcd-compaction-interval=0",
                        "--bind-address=" + etcd.address(),
                        "--advertise-address=" + etcd.address(),
                        "--endpoint-reconciler-type=none",
                        "--tls-cert-file=node.pem",
                        "--tls-private-key-file=node.key",
                        "--token-auth-file=tokens",
                        "--service-account-key-file=node.key",
                        "--service-account-signing-key-file=node.key",
                        "--service-account-issuer=" + url,
                        "--service-cluster-ip-range=10.96.0.0/24"));
        programs.add(server);
        Awaitility.await("the API server")
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() -> !server.process().isAlive())
                .until(() -> curl(url + "readyz").equals("ok"));
    }

    /** A request fails while etcd has no leader, and may have had its effect. */
    private void create(String kind, String name) {
        Awaitility.await(name)
                .until(
                        () -> call(kind, "--json", "{\"metadata\":{\"name\":\"" + name + "\"}}"),
                        answer -> answer.contains("creationTimestamp") || answer.contains("AlreadyExists"));
    }

    private JsonArray list() {
        return JsonParser.parseString(call(MAPS)).getAsJsonObject().getAsJsonArray("items");
    }

    private String call(String path, String... options) {
        return curl(url + "api/v1/" + path, options);
    }

    private String curl(String target, String... options) {
        Stream<String> curl = Stream.of(
                "curl", "--silent", "--max-time", "20", "--cacert", "ca.pem", "--oauth2-bearer", "secret", target);
        return Processes.start(
                        directory,
                        "curl",
                        Map.of(),
                        Stream.concat(curl, Stream.of(options)).toList())
                .await(LabNode.LIMIT)
                .stdout();
    }
}
