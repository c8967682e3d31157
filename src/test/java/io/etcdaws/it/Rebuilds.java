package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.etcdaws.sandbox.machine.NodeServices;
import java.util.List;
import java.util.function.Consumer;
import org.awaitility.Awaitility;

/** Steps of the tests in which a member is rebuilt. The cluster must have {@link WrongValue#KEY}. */
public final class Rebuilds {
    private Rebuilds() {}

    /** etcd's log proves that etcd cannot start with its data. */
    public static void showEtcdLog(LabNode node) {
        node.with(
                "ETCD_AWS_ETCD_LOG_FILE",
                node.directory().resolve(NodeServices.ETCD_LOG).toString());
    }

    public static void whileStopped(LabNode node, Consumer<LabNode> action) {
        node.machine().etcd().disable();
        node.killEtcd();
        action.accept(node);
        node.machine().etcd().enable();
    }

    public static List<JsonObject> rebuilds(LiveGroup live) {
        return ProgramLogs.audits(live.running()).stream()
                .map(ProgramLogs.Audit::json)
                .filter(audit -> audit.get("rule").getAsString().equals("rebuild-member"))
                .filter(audit -> audit.get("outcome").getAsString().equals("changed"))
                .toList();
    }

    public static void awaitRebuilt(LiveGroup live, LabNode sick, String why) {
        Awaitility.await("the data to be set aside").until(() -> sick.dataSetAside() > 0);
        live.awaitConverged();
        int before = live.writer().acknowledged();
        Awaitility.await("writes").until(() -> live.writer().acknowledged() > before);
        for (LabNode node : live.running()) {
            assertEquals(node == sick ? 1 : 0, node.dataSetAside());
            assertEquals(
                    WrongValue.KEY + "\n" + WrongValue.RIGHT + "\n",
                    node.etcdctl("get", WrongValue.KEY).succeeded());
        }
        List<JsonObject> audits = Awaitility.await("the audit line").until(() -> rebuilds(live), it -> !it.isEmpty());
        assertTrue(audits.getFirst().get("why").getAsString().contains(why), audits::toString);
    }
}
