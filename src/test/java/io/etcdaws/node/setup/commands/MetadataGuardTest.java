package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.rules.setup.MetadataGuard;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code test_metadata.py} tests the rules on a machine. */
class MetadataGuardTest extends FreshMachineTest {
    private static final String SET = " --set METADATA_USERS=";
    private static final String RESTART = "systemctl restart " + MetadataGuard.UNIT;

    @Test
    void onlyAChangeOfTheUsersRestartsTheUnit() throws IOException {
        setup.succeeds("--no-tls");
        assertFalse(host.calls.toString().contains(MetadataGuard.UNIT));

        assertTrue(setup.succeeds("--again" + SET + "root,etcd,1000").contains("set METADATA_USERS to root,etcd,1000"));
        assertEquals("METADATA_USERS=root,etcd,1000\n", host.read(MetadataGuard.FILE));
        assertEquals(List.of(RESTART), host.calls(RESTART));
        assertTrue(host.calls("systemctl -q enable").toString().contains(MetadataGuard.UNIT));

        setup.succeeds("--again");
        assertEquals(List.of(), host.calls(RESTART));

        setup.succeeds("--again" + SET);
        assertFalse(host.read(MetadataGuard.FILE).contains("etcd"));
        assertEquals(List.of(RESTART), host.calls(RESTART));
    }

    @Test
    void etcdDoesNotStartIfTheRulesFail() {
        host.exits(RESTART, 1);
        setup.fails("--no-tls" + SET + "root,etcd", 1, MetadataGuard.UNIT);
        assertEquals(List.of(), host.calls("systemctl --no-block start"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,,b", "a;b", "-a", "*", "99999999999"})
    void wrongUsersAreRefused(String users) throws IOException {
        setup.refuses("--no-tls" + SET + users, 2, "must be names or ids of users");
    }
}
