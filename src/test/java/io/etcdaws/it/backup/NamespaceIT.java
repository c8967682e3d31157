package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brings back namespaces while a real kube-apiserver and kube-controller-manager run. */
@Tag("kubernetes")
class NamespaceIT extends DeletedNamespaceTest {
    private static final String PASSWORD = "aHVudGVyMg==";

    /** The usual 10 seconds for a renewal are too short on a busy machine. */
    private static final String[] WITH_LEASE = {
        "--leader-elect=true", "--leader-elect-lease-duration=28s", "--leader-elect-renew-deadline=25s"
    };

    @Test
    void bringsBackChainsOfOwnersAfterACompaction() throws Exception {
        Recorded cluster = recorded();
        LabNode node = cluster.group().node(0);
        Space shop = new Space(kubernetes(cluster.group()), "shop");
        shop.create();
        addApplication(shop);
        IntStream.range(0, 400).parallel().forEach(chain -> {
            String owner = "";
            int link = 5;
            for (String kind : List.of("Widget", "ConfigMap", "Widget", "Secret", "ConfigMap")) {
                owner = shop.add(
                        kind,
                        link-- + "-" + chain,
                        owner,
                        kind.equals("Secret") ? "'data':{'password':'" + PASSWORD + "'}" : "");
            }
        });
        assertSays(etcdctl(node, "get /registry/secrets/shop/2-0 -w fields"), "k8s:enc:aesgcm");
        Set<String> objects = shop.identities();
        long before = shop.beginDeletion();
        shop.awaitGone();
        awaitPhase(shop.api(), VOLUME, "Released");
        long end = cluster.etcd().write("/other", "value");
        awaitSaved(cluster.files(), end);
        etcdctl(node, "compact " + end);

        String printed = run(node, "undo --namespace shop --yes").succeeded();

        assertSays(
                printed,
                "Back to revision " + before + " ",
                "and the recorded changes",
                " 400 secrets\n",
                " 801 widgets.example.com\n",
                "their controllers make new ones",
                " 2 pods\n",
                "All have stayed.");
        assertFalse(printed.contains(PASSWORD) || printed.contains("hunter2") || printed.contains("Warning"), printed);
        shop.assertHas(objects);
        awaitApplication(shop);
        for (String keys : List.of("--namespace shop", "/registry/namespaces/shop", "--prefix /registry/")) {
            assertSays(
                    run(node, "history " + keys).succeeded(),
                    "run:\n  etcd-aws undo --namespace shop --revision " + before + " --dry-run\n");
        }
    }

    @Test
    void bringsBackAReplicaSetThatItsControllerWouldReplace() throws Exception {
        Recorded cluster = recorded();
        LabNode node = cluster.group().node(0);
        Kubernetes api = new Kubernetes(this, cluster.group(), node);
        defineWidgets(api);
        Processes.Running controllers = api.startControllers(WITH_LEASE);
        Space shop = new Space(api, "shop");
        shop.create();
        addApplication(shop);
        String set =
                shop.path("ReplicaSet") + "/" + metadata(shop.list("ReplicaSet").getFirst(), "name");
        Set<String> objects = shop.identities();
        long before = shop.beginDeletion();
        shop.awaitGone();

        // The test deletes the replica set once more, as a garbage collector with a backlog does.
        Processes.Running undo = node.start("undo", "--namespace", "shop", "--yes");
        await("the replica set", () -> api.has(set));
        api.call("DELETE", set, "");

        assertSays(undo.await(Duration.ofMinutes(2)).succeeded(), "All have stayed.");
        shop.assertHas(objects);
        awaitApplication(shop);

        // In a namespace that exists, nothing holds the controller back.
        api.call("DELETE", shop.path("Deployment") + "/web", "");
        await("the end of the pods", () -> shop.list("Pod").isEmpty());
        Processes.Running late = node.start("undo", "--namespace", "shop", "--yes", "--revision", "" + before);
        await("the check", () -> Files.readString(late.stdout()).contains("checking that the objects stay"));
        api.send("DELETE", set, "");
        Processes.Result replaced = late.await(Duration.ofMinutes(2));

        assertEnds(7, "stop kube-controller-manager", replaced);
        assertSays(replaced.stdout(), "These were replaced by new objects of the same name:\n  replicasets/web-");
        // A new volume claim has such a finalizer.
        api.call("PATCH", set, "{'metadata':{'finalizers':['example.com/hold']}}");
        kill(controllers);
        api.call("DELETE", set, "");
        assertSays(followAdvice(node, replaced).stdout(), "remove their finalizers");
        api.call("PATCH", set, "{'metadata':{'finalizers':null}}");
        assertSays(followAdvice(node, replaced).succeeded(), "kube-controller-manager is stopped");
        api.startControllers(WITH_LEASE);
        shop.assertHas(objects);
        awaitApplication(shop);
    }

    @Test
    void eachRefusalNamesAWayOutThatWorks() throws Exception {
        Recorded cluster = recorded();
        LabNode node = cluster.group().node(0);
        Kubernetes api = kubernetes(cluster.group());
        Space space = new Space(api, "endpoints");
        Space other = new Space(api, "default");
        space.create();
        addApplication(space);
        String nodePort = "'spec':{'type':'NodePort','ports':[{'port':80,'nodePort':30080}]";
        space.add("Service", "door", "", nodePort + "}");
        api.call("POST", other.path("Endpoint"), "{'metadata':{'name':'unrelated'}}");
        String held = space.path("Widget") + "/web";
        api.call("PATCH", held, "{'metadata':{'finalizers':['example.com/hold']}}");
        Set<String> objects = space.identities();
        Instant good = Awaitility.await("a proven time")
                .until(
                        () -> {
                            Instant time = Instant.now();
                            awaitSaved(cluster.files(), cluster.etcd().write("/other", "value"));
                            return time;
                        },
                        time -> isProven(store(cluster.group()), time));
        String undo = "undo --namespace endpoints --yes";
        assertEnds(7, "found no deletion of namespace endpoints", run(node, undo));

        long before = space.beginDeletion();
        assertEnds(7, "is still running", run(node, undo));
        api.call("DELETE", other.path("Endpoint") + "/unrelated", "");
        api.call("PATCH", held, "{'metadata':{'finalizers':null}}");
        space.awaitGone();
        assertEnds(7, "was already being deleted", run(node, undo + " --revision " + (before + 1)));
        assertSays(
                run(node, undo + " --dry-run --output json --at " + good).succeeded(),
                "\"services\": 2",
                "\"reason\": \"replaced");

        space.create();
        Processes.Result anew = run(node, undo);
        assertEnds(7, "was created anew", anew);
        space.beginDeletion();
        space.awaitGone();
        other.add("Service", "thief", "", nodePort + ",'clusterIP':'10.96.0.10'}");

        Processes.Running killed = node.start((undo + " --revision " + before).split(" ", -1));
        await("the first objects", () -> api.has(held));
        kill(killed);
        Processes.Result taken = followAdvice(node, anew);
        assertEnds(7, "still lacks 2 objects", taken);
        assertSays(
                taken.stdout(),
                "that the namespace has already",
                "services/web (10.96.0.10 belongs to services/thief in namespace default)",
                "services/door (30080 belongs to");

        api.call("DELETE", other.path("Service") + "/thief", "");
        followAdvice(node, taken).succeeded();
        space.assertHas(objects);
        awaitApplication(space);
        await("the reserved address", () -> api.has("apis/networking.k8s.io/v1/ipaddresses/10.96.0.10"));
        assertFalse(api.has(other.path("Endpoint") + "/unrelated"));
    }
}
