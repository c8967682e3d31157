package io.etcdaws.it.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Procedure;
import io.etcdaws.it.WholeProgramTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The steps of docs/authentication.md, and what etcd-aws does after them. */
class AuthenticationIT extends WholeProgramTest {
    private static final Path PAGE = Path.of("docs/authentication.md");
    private static final String ROOT = "root:for-root";
    private static final String APP = "--user=app:for-app";
    private static final String GIVE_PASSWORD = "ETCD_AWS_ETCD_PASSWORD_FILE";

    private final Procedure procedure =
            new Procedure(PAGE, Map.of("ROOT_PASSWORD", "for-root", "APP_PASSWORD", "for-app"));

    @Test
    void withPasswordsTheClusterReplacesANodeRestartsAndSavesSnapshots() {
        LabGroup group = groupOf(3).serving();
        LabNode first = group.node(0);
        LabNode second = group.node(1);
        LabNode lost = group.node(2);
        prepare(first);
        prepare(second);
        procedure.run(first, "user add");
        procedure.run(first, "auth enable");

        first.etcdctl(APP, "put", "/app/greeting", "hello").succeeded();
        assertEnds(1, "permission denied", first.etcdctl(APP, "put", "/other", "hello"));
        assertEnds(1, "user name is empty", first.etcdctl("get", "/app/greeting"));
        String withoutPassword = lost.run("doctor").stdout();
        assertTrue(withoutPassword.contains("etcd requires a login"), withoutPassword);

        lost.terminate();
        LabNode next = prepare(group.launch());
        first.machine().periodic().enable();
        second.machine().periodic().enable();
        next.machine().boot();
        List<LabNode> members = List.of(first, second, next);
        awaitVoters(members);

        // A login requires quorum, so the members must start without one.
        members.forEach(node -> node.machine().powerOff());
        members.forEach(node -> node.machine().boot());
        for (LabNode node : members) {
            Awaitility.await("a read on " + node.id())
                    .until(() -> node.etcdctl(APP, "get", "/app/greeting").exitCode() == 0);
        }

        first.run("snapshot", "save").succeeded();
        String verified = first.run("snapshot", "verify").succeeded();
        assertTrue(verified.contains("has the same keys as the cluster"), verified);
        assertProxyFinds(next, group);

        new Procedure(PAGE, Map.of("ETCDCTL_USER", ROOT)).run(first, "auth disable");
        assertEquals(
                "/app/greeting\nhello\n", next.etcdctl("get", "/app/greeting").succeeded());
        first.run("snapshot", "save").succeeded();
    }

    private LabNode prepare(LabNode node) {
        procedure.run(node, GIVE_PASSWORD);
        return node.knowingItsData()
                .with("ETCD_AWS_MANAGEMENT_ADDRESS", node.address() + ":2378")
                .with("ETCD_AWS_RECONCILE_INTERVAL", "2s")
                .with("ETCD_AWS_MEMBERSHIP_CONFIRM_AFTER", "2s")
                .with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "4s")
                .with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + directory.resolve("store"));
    }

    private static void awaitVoters(List<LabNode> nodes) {
        List<String> wanted =
                nodes.stream().map(node -> node.id() + " is a voter").sorted().toList();
        Awaitility.await("the members to be the group")
                .untilAsserted(() -> assertEquals(
                        wanted,
                        nodes.get(0)
                                .etcdctl("--user=" + ROOT, "member", "list")
                                .stdout()
                                .lines()
                                .map(line -> line.split(", ", -1))
                                .map(fields -> fields[2] + (fields[5].equals("true") ? " is a learner" : " is a voter"))
                                .sorted()
                                .toList()));
    }

    private static void assertProxyFinds(LabNode member, LabGroup group) {
        LabNode proxy = group.outsider("i-000000fa").with("PROXY_ASG", group.name());
        new Procedure(PAGE, Map.of("ROOT_PASSWORD", "for-app")).run(proxy, GIVE_PASSWORD);
        String peers = proxy.with("ETCD_AWS_ETCD_USERNAME", "app").onceSucceeds();
        assertTrue(peers.contains(member.address()), peers);
    }
}
