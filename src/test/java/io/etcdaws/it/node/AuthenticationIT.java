package io.etcdaws.it.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Procedure;
import io.etcdaws.it.WholeProgramTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The steps for passwords in docs/connect/tls.md, and what etcd-aws does after them. */
@Tag("status")
class AuthenticationIT extends WholeProgramTest {
    private static final Path PAGE = Path.of("docs/connect/tls.md");
    private static final String ROOT = "root:for-root";
    private static final String APP = "--user=app:for-app";
    private static final String GIVE_PASSWORD = "ETCD_AWS_ETCD_PASSWORD_FILE";

    private final Procedure procedure =
            new Procedure(PAGE, Map.of("ROOT_PASSWORD", "for-root", "APP_PASSWORD", "for-app"));

    @Test
    void withPasswordsTheClusterRestartsServesAProxyAndTurnsThemOffAgain() {
        LabGroup group = groupOf(2).serving();
        LabNode first = group.node(0);
        LabNode second = group.node(1);
        prepare(first);
        procedure.run(first, "user add root");
        procedure.run(first, "auth enable");

        first.etcdctl(APP, "put", "/app/greeting", "hello").succeeded();
        assertEnds(1, "permission denied", first.etcdctl(APP, "put", "/other", "hello"));
        assertEnds(1, "user name is empty", first.etcdctl("get", "/app/greeting"));
        String withoutPassword = second.run("doctor").stdout();
        assertTrue(withoutPassword.contains("etcd requires a login"), withoutPassword);

        List<LabNode> members = List.of(first, prepare(second));
        // A login requires quorum, so the members must start without one.
        members.forEach(node -> node.machine().powerOff());
        members.forEach(node -> node.machine().boot());
        for (LabNode node : members) {
            Awaitility.await("a read on " + node.id())
                    .until(() -> node.etcdctl(APP, "get", "/app/greeting").exitCode() == 0);
        }

        assertProxyFinds(second, group);

        new Procedure(PAGE, Map.of("ETCDCTL_USER", ROOT)).run(first, "auth disable");
        assertEquals(
                "/app/greeting\nhello\n", second.etcdctl("get", "/app/greeting").succeeded());
        first.run("snapshot", "save").succeeded();
    }

    /** etcd lets a request wait until its log has reached the index in the token, and a restored log is short. */
    @Test
    void aRestoreAndPeriodicModeLogInToTheRestoredCluster() {
        LabGroup group = groupOf(1);
        LabNode node = prepare(group.node(0)).with("ETCD_AWS_CHANGES_INTERVAL", "1s");
        node.machine().boot();
        LabGroup.awaitHealthy(List.of(node));
        for (int write = 0; write < 500; write++) {
            assertTrue(EtcdGateway.put(node, "/app/count", new byte[] {1}, LabNode.LIMIT));
        }
        procedure.run(node, "user add root");
        procedure.run(node, "auth enable");
        String snapshot = json(node.run("snapshot", "save", "--output", "json").succeeded())
                .getAsJsonObject("snapshot")
                .get("id")
                .getAsString();
        writeAndAwaitBackup(node);

        String restored =
                node.run("snapshot", "restore", snapshot, "--replace", "--yes").succeeded();

        assertTrue(restored.contains("Restart the applications that log in with a password"), restored);
        writeAndAwaitBackup(node);
        assertEquals(1, node.machine().periodic().starts());
    }

    private static void writeAndAwaitBackup(LabNode node) {
        JsonElement revision = json(node.etcdctl(APP, "put", "/app/greeting", "hello", "-w", "json")
                        .succeeded())
                .getAsJsonObject("header")
                .get("revision");
        Awaitility.await("the write in the backup")
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    JsonObject backup = json(node.run("status", "--output", "json")
                                    .stdout())
                            .getAsJsonObject("backup");
                    assertEquals(revision + " 0", backup.get("revision") + " " + backup.get("behindSeconds"));
                });
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    private LabNode prepare(LabNode node) {
        procedure.run(node, GIVE_PASSWORD);
        return node.knowingItsData()
                .with("ETCD_AWS_MANAGEMENT_ADDRESS", node.address() + ":2378")
                .with("ETCD_AWS_RECONCILE_INTERVAL", "2s")
                .with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + directory.resolve("store"));
    }

    private static void assertProxyFinds(LabNode member, LabGroup group) {
        LabNode proxy = group.outsider("i-000000fa").with("PROXY_ASG", group.name());
        new Procedure(PAGE, Map.of("ROOT_PASSWORD", "for-app")).run(proxy, GIVE_PASSWORD);
        String peers = proxy.with("ETCD_AWS_ETCD_USERNAME", "app").onceSucceeds();
        assertTrue(peers.contains(member.address()), peers);
    }
}
