package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.WholeProgramTest;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The program's etcd user may read and write all keys, but lacks the role root. */
@Tag("status")
class RootRoleIT extends WholeProgramTest {
    private static final String LACKS = "etcd denies this node the role root";
    private static final String ADVICE = "etcdctl --user root user grant-role agent root";

    private static void asRoot(LabNode node, String... commands) {
        Stream.of(commands)
                .forEach(it -> node.etcdctl(("--user root:secret " + it).split(" ", -1))
                        .succeeded());
    }

    @Test
    void doctorSaysSoAtOnceAndStatusBeginsWithItWhenAMemberIsLost() throws IOException {
        LabGroup group = groupOf(3).serving();
        LabNode node = group.node(0).knowingItsData();
        group.cloud().tag("etcd-aws:cluster-id", LabGroup.clusterId(node));
        requireLogin(node);
        asRoot(
                node,
                "user add agent:secret",
                "role add all",
                "role grant-permission all readwrite --from-key \u0001",
                "user grant-role agent all");
        String withRole = node.run("doctor").stdout();
        assertFalse(withRole.contains(LACKS), withRole);
        node.with("ETCD_AWS_ETCD_USERNAME", "agent");

        Result doctor = node.run("doctor");
        group.node(2).terminate();
        String afterLoss = node.run("status").stdout();
        group.launch();
        String withReplacement = node.run("status").stdout();

        String all = doctor + afterLoss + withReplacement;
        assertTrue(doctor.stdout().contains("FAIL  permissions: " + LACKS), all);
        for (String status : new String[] {afterLoss, withReplacement}) {
            assertTrue(
                    status.matches(
                            "(?s)Degraded[^\n]*\nCause: " + LACKS + "[^\n]*\nNext: [^\n]*\n +" + ADVICE + "\n.*"),
                    all);
        }

        asRoot(node, ADVICE.replace("etcdctl --user root ", ""));
        String mended = node.run("doctor").stdout() + node.run("status").stdout();
        assertFalse(mended.contains(LACKS), mended);
    }
}
