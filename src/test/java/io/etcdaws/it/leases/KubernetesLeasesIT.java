package io.etcdaws.it.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonObject;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.backup.Kubernetes;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An API server keeps its events and its own address under leases of etcd. It keeps running while a restore ends those leases. */
@Tag("leases")
class KubernetesLeasesIT extends RecordingTest {
    private static final String DEFAULT = "api/v1/namespaces/default/";

    /** The API server only publishes this address, and refuses a loopback address for that. */
    private static final String PUBLISHED = "192.0.2.1";

    /** The API server reuses a lease for new events for up to a minute. */
    private static final Duration LEASE_REUSE = Duration.ofSeconds(60);

    private static String event(String name) {
        return "{'metadata':{'name':'" + name
                + "'},'involvedObject':{'kind':'ConfigMap','namespace':'default','name':'kept'}}";
    }

    @Test
    void theApiServerLosesOnlyItsEventsAndNeedsNoRestart() throws Exception {
        Recorded cluster = recorded();
        LabNode node = cluster.etcd().node();
        Kubernetes api = new Kubernetes(
                this, cluster.group(), node, "--endpoint-reconciler-type=lease", "--advertise-address=" + PUBLISHED);
        awaitOwnAddress(api, node);
        JsonObject kept = api.call("POST", DEFAULT + "configmaps", "{'metadata':{'name':'kept'}}");
        api.call("POST", DEFAULT + "events", event("before"));
        long moment = KeyClient.revisionIn(cluster.etcd().all());
        api.call("POST", DEFAULT + "configmaps", "{'metadata':{'name':'mistake'}}");
        awaitSaved(cluster.files(), moment + 1);
        kill(cluster.program());
        node.machine().boot();

        assertSays(
                node.run(
                                "snapshot",
                                "restore",
                                "latest",
                                "--revision",
                                Long.toString(moment),
                                "--replace",
                                "--revoke-leases",
                                "--yes")
                        .succeeded(),
                "below /registry/events/",
                "1 below /registry/masterleases/");

        Awaitility.await("a new event")
                .atMost(LEASE_REUSE.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> api.call("POST", DEFAULT + "events", event("after")));
        awaitOwnAddress(api, node);
        assertEquals(kept, api.get(DEFAULT + "configmaps/kept"));
        Awaitility.await("the API server's cache")
                .untilAsserted(() -> assertFalse(api.get(DEFAULT + "configmaps?resourceVersion=0")
                        .toString()
                        .contains("mistake")));
        assertEquals(404, api.send("GET", DEFAULT + "events/before", "").statusCode());
        api.call("POST", DEFAULT + "configmaps", "{'metadata':{'name':'later'}}");
        assertEquals("ok", api.send("GET", "readyz", "").body());
    }

    private static void awaitOwnAddress(Kubernetes api, LabNode node) {
        Awaitility.await("the API server's address")
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    assertSays(etcdctl(node, "get /registry/masterleases/ --prefix --keys-only"), PUBLISHED);
                    assertSays(api.get(DEFAULT + "endpoints/kubernetes").toString(), PUBLISHED);
                });
    }
}
