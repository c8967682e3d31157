package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdviceTranslatorTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            systemctl restart etcd                   | node 2 | named | do it | kill 2
            systemctl restart etcd                   |        | this  | do it | kill 1
            journalctl -u etcd                       | node 3 | named | do it | log 3
            etcd-aws status                          | node 2 | named | do it | on 2 etcd-aws status
            etcd-aws snapshot restore latest         |        | this  | do it | on 1 etcd-aws snapshot restore latest
            etcd-aws snapshot restore latest         |        | one   | do it | etcd-aws snapshot restore latest
            etcdctl member remove a1                 |        | this  | do it | etcdctl member remove a1
            systemctl start etcd                     | node 2 | named | do it (only on real machines) |
            etcd-aws --once --force-empty-cluster c1 |        | one   | do it (only on real machines) |
            """)
    void thePageShowsTheFormThatWorksInTheSandbox(
            String advised, @Nullable String on, String machine, String text, @Nullable String own) {
        Fix.Shown step = new Fix.Shown("do it", advised, null, on, machine, false);

        assertEquals(
                new Fix.Shown(text, own, null, null, null, null), AdviceTranslator.step(step, Fixtures.node(1, true)));
    }

    @Test
    void anAdvisedCommandCanBeTyped() {
        String terminate = "aws autoscaling terminate-instance-in-auto-scaling-group --instance-id i-00000002"
                + " --no-should-decrement-desired-capacity";

        assertEquals(SandboxAction.parse("kill 2"), SandboxAction.parse("on 2 systemctl restart etcd"));
        assertEquals(SandboxAction.parse("compact 1"), SandboxAction.parse("on 1 " + ExternalCommand.COMPACT.line()));
        assertEquals(SandboxAction.parse("terminate i-00000002"), SandboxAction.parse(terminate));
        assertEquals(
                SandboxAction.parse("capacity 3"),
                SandboxAction.parse(ExternalCommand.setCapacity("sandbox", 3).line()));
    }

    @Test
    void saysWhatATypedCommandLacks() {
        assertTrue(failure(() -> SandboxAction.parse("systemctl restart etcd"))
                .endsWith("on NODE systemctl restart etcd"));
        assertTrue(failure(() -> SandboxAction.parse("on 2 systemctl start etcd"))
                .contains("starts its services by itself"));
    }
}
