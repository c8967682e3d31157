package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The undo of a namespace reports only what it has proven, with a real kube-apiserver and kube-controller-manager. */
@Tag("kubernetes-evidence")
class NamespaceEvidenceIT extends DeletedNamespaceTest {
    private static final String UNDO = "undo --namespace shop --yes";

    /** Returns the path of their owner. */
    private static String addOwned(Space space, int count) {
        String owner = space.add("ConfigMap", "owner", "", "");
        IntStream.range(0, count)
                .parallel()
                .forEach(it -> space.add(it % 3 == 0 ? "Secret" : "ConfigMap", "owned-" + it, owner, ""));
        return space.path("ConfigMap") + "/owner";
    }

    @Test
    void waitsForABacklogThatAnotherNamespaceHasCaused() throws Exception {
        Recorded cluster = recorded();
        LabNode node = cluster.group().node(0);
        Kubernetes api = new Kubernetes(this, cluster.group(), node);
        defineWidgets(api);
        // A quarter of the usual rate gives the backlog of 4,000 objects.
        api.startControllers("--kube-api-qps=5", "--kube-api-burst=10");
        Space large = new Space(api, "large");
        Space shop = new Space(api, "shop");
        large.create();
        shop.create();
        String ownerInLarge = addOwned(large, 1000);
        String ownerInShop = addOwned(shop, 60);
        shop.awaitGarbageCollector();
        // Otherwise the deletion of that orphan would be the first step.
        shop.add("ConfigMap", "last", "", "");
        Set<String> objects = shop.identities();

        // The namespace controller deletes the kinds in a random order. Owners that go first fill the collector's
        // queue.
        api.call("DELETE", ownerInLarge, "");
        api.call("DELETE", ownerInShop, "");
        shop.beginDeletion();
        large.beginDeletion();
        shop.awaitGone();
        String printed = run(node, UNDO).succeeded();

        shop.assertHas(objects);
        assertSays(printed, "waiting for the garbage collector, which is still busy", "All have stayed.");
        await(
                "the end of the probes",
                () -> !api.get("apis/coordination.k8s.io/v1/leases").toString().contains("etcd-aws"));
    }

    @Test
    void bringsBackWhatWentJustBeforeTheNamespaceAndTakesNoSilenceForProof() throws Exception {
        Recorded cluster = recorded();
        LabNode node = cluster.group().node(0);
        Kubernetes api = new Kubernetes(this, cluster.group(), node);
        defineWidgets(api);
        Processes.Running controllers = api.startControllers();
        Space shop = new Space(api, "shop");
        shop.create();
        addApplication(shop);
        shop.add("ConfigMap", "settings", "", "'data':{'color':'blue'}");
        Set<String> objects = shop.identities();

        api.call("DELETE", shop.path("ConfigMap") + "/settings", "");
        api.call("DELETE", shop.path("Deployment") + "/web", "");
        long between = shop.beginDeletion();
        shop.awaitGone();
        awaitSaved(cluster.files(), cluster.etcd().write("/other", "value"));

        String plan = run(node, "undo --namespace shop --dry-run").succeeded();
        String before = plan.replaceFirst("(?s).*Back to revision (\\d+) .*", "$1");
        String advice = "run:\n  etcd-aws undo --namespace shop --revision " + before;
        assertSays(plan, " 1 deployments\n", " 2 configmaps\n");
        assertSays(run(node, "history --namespace shop").succeeded(), advice + " --dry-run\n");
        assertSays(
                run(node, "undo --namespace shop --dry-run --revision " + between)
                        .succeeded(),
                "lacks them: configmaps/settings, deployments/web",
                advice + " --dry-run\n");

        // Without leader election, nothing shows whether the controllers are stopped or hang.
        kill(controllers);
        Processes.Result unproven = run(node, UNDO);
        assertEnds(7, "the garbage collector does not answer", unproven);
        assertFalse(unproven.stdout().contains("All have stayed"), unproven::toString);
        assertEquals(objects, shop.identities());

        api.startControllers();
        shop.awaitGarbageCollector();
        assertSays(followAdvice(node, unproven).succeeded(), "All have stayed.");
        shop.assertHas(objects);
        awaitApplication(shop);
    }
}
