package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/** Base class for tests that delete namespaces of a real Kubernetes. */
abstract class DeletedNamespaceTest extends RecordingTest {
    private static final String NAMESPACES = "api/v1/namespaces";
    static final String VOLUME = "api/v1/persistentvolumes/disk";
    private static final String STORAGE = "'accessModes':['ReadWriteOnce'],'storageClassName':''";
    private static final Map<String, String> APIS =
            Map.of("Widget", "example.com/v1", "Deployment", "apps/v1", "ReplicaSet", "apps/v1");

    /** One namespace, seen through the API server. */
    record Space(Kubernetes api, String name) {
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

    static String metadata(JsonElement object, String field) {
        return object.getAsJsonObject().getAsJsonObject("metadata").get(field).getAsString();
    }

    static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofMillis(300))
                .until(condition);
    }

    static Processes.Result run(LabNode node, String line) {
        return node.run(line.split(" ", -1));
    }

    static Processes.Result followAdvice(LabNode node, Processes.Result refusal) {
        return run(
                node,
                refusal.stderr()
                        .replaceFirst("(?s).* etcd-aws (undo --namespace \\w+( --revision \\d+)?).*", "$1 --yes"));
    }

    Kubernetes kubernetes(LabGroup group) throws Exception {
        Kubernetes api = new Kubernetes(this, group, group.node(0));
        defineWidgets(api);
        api.startControllers();
        return api;
    }

    static void defineWidgets(Kubernetes api) {
        api.call("POST", "apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
    {'metadata':{'name':'widgets.example.com'},'spec':{'group':'example.com','scope':'Namespaced','names':{'plural':'widgets','kind':'Widget'},
      'versions':[{'name':'v1','served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}""");
    }

    static void addApplication(Space space) {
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

    static void awaitApplication(Space space) {
        await("two pods", () -> space.list("Pod").size() == 2);
        awaitPhase(space.api, VOLUME, "Bound");
        awaitPhase(space.api, space.path("PersistentVolumeClaim") + "/data", "Bound");
    }

    static void awaitPhase(Kubernetes api, String path, String phase) {
        await(
                path + " is " + phase,
                () -> api.get(path)
                        .getAsJsonObject("status")
                        .get("phase")
                        .getAsString()
                        .equals(phase));
    }
}
