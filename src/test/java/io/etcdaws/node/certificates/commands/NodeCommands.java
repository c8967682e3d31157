package io.etcdaws.node.certificates.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.TestNode;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Runs the commands of the group on a {@link TestNode}. */
public final class NodeCommands {
    public final TestNode node;
    public final CommandLines lines;
    public String etcd = "127.0.0.1:" + ScriptedServer.refusingPort();

    public NodeCommands(Path root) {
        node = new TestNode(root);
        lines = new CommandLines(() -> CertificateCommands.at(session ->
                new CertificateContext(node.machine, CertificateCommands.downloads(node.machine, session), _ -> etcd)));
    }

    /** As if setup had got these options. */
    public void setUp(String... options) throws IOException {
        node.write(StoredSetupOptions.FILE, String.join("\n", options) + "\n");
    }

    /** Returns standard output. */
    public String run(String line) {
        assertEquals(ExitCode.DONE, node.clock.run(() -> lines.run("certificates " + line)), line);
        return lines.results();
    }

    /** Checks that it changes no file and prints no key, and returns the steps. */
    public String plan(String line) throws IOException {
        Map<Path, String> before = node.files();
        assertFalse(run(line + " --dry-run --output json").contains("BEGIN"));
        assertEquals(before, node.files());
        return lines.json().getAsJsonObject().get("steps").toString();
    }

    /** Also checks that it changes no file. */
    public void assertRefused(String line, String message) throws IOException {
        Map<Path, String> before = node.files();
        assertFails(line, message);
        assertEquals(before, node.files());
    }

    public void assertFails(String line, String message) {
        assertEquals(ExitCode.FAILED, node.clock.run(() -> lines.run("certificates " + line + " --output json")), line);
        String error = lines.json().getAsJsonObject().get("error").getAsString();
        assertTrue(error.contains(message), error);
    }
}
