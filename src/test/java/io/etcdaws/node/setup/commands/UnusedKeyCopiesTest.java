package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.ChildProcessRunner;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.setup.FakeHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy of a key is deleted when neither the settings nor the running etcd name it. */
@Tag("thorough")
class UnusedKeyCopiesTest {
    private static final String OLD = KeyCopies.copyOf("/ssl/key.pem");
    private static final String NEW = KeyCopies.copyOf("/ssl/key.pem.2");
    private static final String VARIABLES = "/proc/7/environ";

    private ForeignMember member;
    private FakeHost host;

    @BeforeEach
    void takeOverWithACopy(@TempDir Path directory) throws IOException {
        member = new ForeignMember(directory, SystemdUnits.ETCD);
        host = member.host;
        member.hasFlags("--auth-token jwt,priv-key=/ssl/key.pem");
        host.write("/ssl/key.pem", "old");
        host.write("/ssl/key.pem.2", "new");
        member.setup.succeeds("--take-over");
        host.write(VARIABLES, "ETCD_AUTH_TOKEN=jwt,priv-key=" + OLD + "\0");
    }

    private String setKey(String file) {
        return member.setup.succeeds(
                "--again --etcd-set ETCD_AUTH_TOKEN=" + (file.isEmpty() ? "simple" : "jwt,priv-key=" + file));
    }

    /** Runs the command that precedes each start of etcd, and that the timer also runs. */
    private void runUnit(String systemctl) throws IOException {
        String script = Files.readString(Path.of("scripts/node/etcd-aws-copies.service"))
                .replaceFirst("(?s).*\nExecStartPre=-/bin/sh -c '(.*?)'.*", "$1")
                .replace("$$", "$");
        new ChildProcessRunner(System.getenv())
                .require(
                        "/bin/sh",
                        "-c",
                        "cd \"$0\" || exit; systemctl() { " + systemctl + "; }; " + script,
                        host.machine.path(NodePaths.CONFIGURATION).toString());
    }

    @Test
    void setupDeletesItIfEtcdRunsWithTheNewKey() throws IOException {
        setKey("/ssl/key.pem.2");
        host.write(VARIABLES, "ETCD_AUTH_TOKEN=jwt,priv-key=" + NEW + "\0");
        member.setup.succeeds("--again --dry-run");
        assertTrue(member.setup.lines.results().contains("would delete " + OLD + " "));
        assertTrue(member.has(OLD));

        member.setup.succeeds("--again");

        assertFalse(member.has(OLD) || member.has("/etc/etcd-aws/copies.unused"));
        assertEquals(List.of("old", "new"), List.of(host.read("/ssl/key.pem"), host.read(NEW)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ssl/key.pem.2", ""})
    void itStaysUntilEtcdHasStopped(String key) throws IOException {
        assertTrue(setKey(key).contains(OLD + " is still in use"));
        runUnit("echo 7");
        runUnit("false");
        assertEquals("old", host.read(OLD));

        runUnit("echo 0");

        assertFalse(member.has(OLD));
        assertEquals(!key.isEmpty(), member.has(NEW));
    }

    @Test
    void itStaysIfTheVariablesOfEtcdAreUnknown() throws IOException {
        Files.delete(host.machine.path(VARIABLES));

        setKey("");

        assertEquals("old", host.read(OLD));
    }

    @Test
    void itStaysForAPeriodicModeThatIsNotRestarted() throws IOException {
        host.write(VARIABLES, "");
        host.prints("systemctl show --value -p MainPID etcd-aws.service", "8");
        host.write("/proc/8/environ", "ETCD_AWS_ETCD_TLS_KEY_FILE=" + OLD + "\0");

        setKey("/ssl/key.pem.2 --no-start");

        assertEquals("old", host.read(OLD));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ssl/key.pem", "/ssl//./key.pem", "/etc/etcd-aws/copies/ssl/key.pem"})
    void itStaysIfTheSettingsNameItAgain(String key) throws IOException {
        setKey("/ssl/key.pem.2");

        setKey(key);
        runUnit("echo 0");

        assertEquals("old", host.read(OLD));
        assertFalse(member.has(NEW));
    }

    @Test
    void itStaysIfSetupGoesBack() throws IOException {
        host.write(VARIABLES, "");
        host.exits("systemctl -q enable", 1);

        member.setup.fails("--again --etcd-set ETCD_AUTH_TOKEN=simple", 1, "This node is as it was before");

        assertEquals("old", host.read(OLD));
    }
}
