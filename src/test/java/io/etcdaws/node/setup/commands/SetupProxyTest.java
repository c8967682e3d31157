package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.setup.FakeHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetupProxyTest {
    private static final String PROXY = "--role proxy --group etcd ";
    private static final String VERSION = "env PATH=";

    private final SetupFixture setup;
    private final FakeHost host;

    SetupProxyTest(@TempDir Path directory) throws IOException {
        setup = new SetupFixture(directory);
        host = setup.host;
        host.exits(VERSION, 127);
        host.on("bash", _ -> {
            host.prints(VERSION, "HAProxy version 3.0.11-1 2025/06/02\nStatus: long-term supported\n");
            return new ProgramRunner.Result(0, "", "");
        });
    }

    private void assertEnabled(String units) {
        assertEquals(
                List.of(("systemctl -q enable etcd-aws.service " + units).strip()), host.calls("systemctl -q enable"));
    }

    private String withEtcd() throws IOException {
        return PROXY + host.release("s3://bucket/etcd.tar.gz", FakeHost.program("amd", "etcd"));
    }

    @Test
    void aNewProxyGetsHaproxyAndKeepsIt() {
        for (String options : List.of(PROXY, "--again", PROXY)) {
            setup.succeeds(options.strip());
            assertEnabled("etcd-aws-proxy.service");
        }
    }

    @Test
    void aDryRunNamesTheInstallationAndChangesNothing() throws IOException {
        Map<String, String> before = host.files();
        setup.succeeds(PROXY + "--dry-run");
        setup.assertUnchanged(before);
        assertTrue(setup.lines.results().contains("would install the HAProxy"), setup.lines.results());
    }

    @Test
    void anExistingProxyKeepsWhatItHasAlsoWithoutAgain() throws IOException {
        host.write(NodePaths.SETTINGS, "PROXY_ASG=etcd\n");
        setup.succeeds(PROXY.strip());
        assertEnabled("");
        setup.succeeds(withEtcd());
        assertEnabled("etcd-gateway-restart.path etcd-gateway.service");
    }

    @Test
    void withoutThePackageANewProxyGetsTheGatewayAndAWarning() throws IOException {
        host.exits("bash", 1);
        assertTrue(setup.succeeds(withEtcd()).contains("warning: this machine has no HAProxy"));
        assertEnabled("etcd-gateway-restart.path etcd-gateway.service");
    }

    @Test
    void anOldHaproxyOfTheOperatorIsNotReplaced() throws IOException {
        host.prints(VERSION, "HA-Proxy version 2.2.9");
        setup.refuses(PROXY + "--forwarder haproxy", 1, "no HAProxy 2.6 or later");
    }

    @Test
    void theGatewayKeepsRunningIfHaproxyGetsNoList() throws IOException {
        host.write(NodePaths.SETTINGS, "PROXY_ASG=etcd\n");
        host.exits("systemctl -q is-enabled etcd-gateway", 0);
        setup.fails(PROXY + "--forwarder haproxy", 1, "has found no members");
        assertEquals(List.of(), host.calls("systemctl -q disable --now"));
        assertEquals("PROXY_ASG=etcd\n", host.read(NodePaths.SETTINGS));
    }

    @Test
    void wrongOptionsInstallNothing() throws IOException {
        setup.refuses(PROXY + "--forwarder nginx", 2, "must be haproxy, gateway or none");
        setup.refuses("--forwarder haproxy", 2, "requires --role proxy");
        setup.refuses(PROXY + "--forwarder gateway", 1, "requires --etcd");
    }
}
