package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Brings back namespaces while a real kube-apiserver and kube-controller-manager run. */
class NamespaceIT extends RecordingTest {
    private static final String NAMESPACES = "api/v1/namespaces";
    private static final String VOLUME = "api/v1/persistentvolumes/disk";
    private static final String PASSWORD = "aHVudGVyMg==";
    private static final String STORAGE = "'accessModes':['ReadWriteOnce'],'storageClassName':''";
    private static final Map<String, String> APIS =
            Map.of("Widget", "example.com/v1", "Deployment", "apps/v1", "ReplicaSet", "apps/v1");

    /** One namespace, seen through the API server. */
    private record Space(Kubernetes api, String name) {
        String path() {
            return NAMESPACES + "/" + name;
        }

        String path(String kind) {
            return (APIS.containsKey(kind) ? "apis/" + APIS.get(kind) : "api/v1") + "/namespaces/" + name + "/"
                    + kind.toLowerCase(Locale.ROOT) + "s";
        }

        void create() {
            api.call("POST", NAMESPACES, "{'metadata':{'name':'" + name + "'}}");
            await(
                    "the default objects",
                    () -> api.has(path("ServiceAccount") + "/default")
                            && api.has(path("ConfigMap") + "/kube-root-ca.crt"));
        }

        /** Returns a reference to the object, for those that it owns. */
        String add(String kind, String object, String owner, String fields) {
            String type = "'apiVersion':'%s','kind':'%s'".formatted(APIS.getOrDefault(kind, "v1"), kind);
            JsonObject made = api.call(
                    "POST",
                    path(kind),
                    "{%s,'metadata':{'name':'%s','ownerReferences':[%s]}%s}"
                            .formatted(type, object, owner, fields.isEmpty() ? "" : "," + fields));
            return "{%s,'name':'%s','uid':'%s'}".formatted(type, object, metadata(made, "uid"));
        }

        List<JsonElement> list(String kind) {
            return api.get(path(kind)).getAsJsonArray("items").asList();
        }

        Set<String> identities() {
            Set<String> all = new TreeSet<>(Set.of(metadata(api.get(path()), "uid")));
            for (String kind : List.of(
                    "Widget",
                    "Deployment",
                    "ReplicaSet",
                    "ConfigMap",
                    "Secret",
                    "Service",
                    "ServiceAccount",
                    "PersistentVolumeClaim")) {
                list(kind)
                        .forEach(it -> all.add(kind + " " + metadata(it, "name") + " " + metadata(it, "uid") + " "
                                + it.getAsJsonObject().get("data")));
            }
            return all;
        }

        /** Returns the revision before the deletion. */
        long beginDeletion() {
            return Long.parseLong(metadata(api.call("DELETE", path(), ""), "resourceVersion")) - 1;
        }

        void awaitGone() {
            await("the end of the deletion", () -> api.send("GET", path(), "").statusCode() == 404);
        }

        /** The collector works through its queue in order, so it has judged all other objects when it deletes a new orphan. */
        void awaitGarbageCollector() {
            add(
                    "ConfigMap",
                    "orphan",
                    "{'apiVersion':'v1','kind':'ConfigMap','name':'none','uid':'" + UUID.randomUUID() + "'}",
                    "");
            await("the garbage collector", () -> !api.has(path("ConfigMap") + "/orphan"));
        }

        void assertHas(Set<String> expected) {
            awaitGarbageCollector();
            Set<String> found = identities();
            assertEquals(
                    List.of(),
                    expected.stream().filter(it -> !found.contains(it)).toList());
            assertEquals(expected.size(), found.size());
        }
    }

    private static String metadata(JsonElement object, String field) {
        return object.getAsJsonObject().getAsJsonObject("metadata").get(field).getAsString();
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofMillis(300))
                .until(condition);
    }

    private static Processes.Result run(LabNode node, String line) {
        return node.run(line.split(" ", -1));
    }

    private static Processes.Result followAdvice(LabNode node, Processes.Result refusal) {
        return run(
                node,
                refusal.stderr()
                        .replaceFirst("(?s).* etcd-aws (undo --namespace \\w+( --revision \\d+)?).*", "$1 --yes"));
    }

    private Kubernetes kubernetes(LabGroup group) throws Exception {
        Kubernetes api = new Kubernetes(this, group, group.node(0));
        defineWidgets(api);
        api.startControllers();
        return api;
    }

    private static void defineWidgets(Kubernetes api) {
        api.call("POST", "apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
    {'metadata':{'name':'widgets.example.com'},'spec':{'group':'example.com','scope':'Namespaced','names':{'plural':'widgets','kind':'Widget'},
      'versions':[{'name':'v1','served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}""");
    }

    private static void addApplication(Space space) {
        space.api.call(
                "POST",
                "api/v1/persistentvolumes",
                "{'metadata':{'name':'disk'},'spec':{" + STORAGE
                        + ",'capacity':{'storage':'1Gi'},'persistentVolumeReclaimPolicy':'Retain','hostPath':{'path':'/none'}}}");
        space.add(
                "PersistentVolumeClaim",
                "data",
                "",
                "'spec':{" + STORAGE + ",'resources':{'requests':{'storage':'1Gi'}}}");
        space.add("Deployment", "web", space.add("Widget", "web", "", ""), """
    'spec':{'replicas':2,'selector':{'matchLabels':{'app':'web'}},
      'template':{'metadata':{'labels':{'app':'web'}},'spec':{'containers':[{'name':'web','image':'web'}]}}}""");
        space.add(
                "Service",
                "web",
                "",
                "'spec':{'clusterIP':'10.96.0.10','selector':{'app':'web'},'ports':[{'port':80}]}");
        awaitApplication(space);
    }

    private static void awaitApplication(Space space) {
        await("two pods", () -> space.list("Pod").size() == 2);
        awaitPhase(space.api, VOLUME, "Bound");
        awaitPhase(space.api, space.path("PersistentVolumeClaim") + "/data", "Bound");
    }

    private static void awaitPhase(Kubernetes api, String path, String phase) {
        await(
                path + " is " + phase,
                () -> api.get(path)
                        .getAsJsonObject("status")
                        .get("phase")
                        .getAsString()
                        .equals(phase));
    }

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
        awaitPhase(shop.api, VOLUME, "Released");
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
        Processes.Running controllers = api.startControllers();
        Space shop = new Space(api, "shop");
        shop.create();
        addApplication(shop);
        String set =
                shop.path("ReplicaSet") + "/" + metadata(shop.list("ReplicaSet").get(0), "name");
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
        followAdvice(node, replaced).succeeded();
        api.startControllers();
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
