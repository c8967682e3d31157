package io.etcdaws.it.node;

import static io.etcdaws.node.certificates.TestNode.AUTHORITY;
import static io.etcdaws.node.certificates.TestNode.CLIENT;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.it.Capability;
import io.etcdaws.it.Tools;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.certificates.LocalEtcdClient;
import io.etcdaws.node.certificates.TestNode;
import io.etcdaws.node.certificates.commands.NodeCommands;
import io.etcdaws.node.rules.certificates.PkiFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands for certificates against one real etcd, which is configured as setup does it. */
@Tag("status")
final class CertificatesIT {
    private final NodeCommands commands;
    private final TestNode node;
    private final int peerPort = ScriptedServer.refusingPort();
    private Process etcd;

    CertificatesIT(@TempDir Path root) throws IOException {
        commands = new NodeCommands(root);
        node = commands.node;
        node.write(AUTHORITY, "");
        node.write(CLIENT, "");
        // Leaves room for the fake clock, which must move between two authorities.
        node.clock.now = Instant.now().minus(Duration.ofHours(1));
        commands.setUp("--tls-authority", AUTHORITY, "--tls-client", CLIENT);
        commands.run("renew");
        etcd = start();
        node.programs = command -> {
            if (command.equals(List.of("/opt/etcd-aws/etcd-aws", "restart-etcd", "--unless-paused"))) {
                stop();
                commands.run("renew"); // as etcd-aws-renew.service does
                etcd = assertDoesNotThrow(this::start);
            }
            return new ProgramRunner.Result(0, command.contains("MainPID") && !etcd.isAlive() ? "0" : "", "");
        };
    }

    private Process start() throws IOException {
        String peer = "http://127.0.0.1:" + peerPort;
        Process started = new ProcessBuilder(
                        Tools.Etcd.CURRENT.binary("etcd"),
                        "--data-dir=" + node.machine.path("/var/lib/etcd"),
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer,
                        "--listen-client-urls=https://" + commands.etcd,
                        "--advertise-client-urls=https://" + commands.etcd,
                        "--client-cert-auth",
                        "--trusted-ca-file=" + node.path(PkiFile.CLIENT_CA),
                        "--cert-file=" + node.path(PkiFile.NODE),
                        "--key-file=" + node.path(PkiFile.NODE_KEY),
                        "--auth-token=jwt,sign-method=ES256,priv-key=" + node.path(PkiFile.TOKEN_KEY))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        etcd = started;
        await().until(() -> etcdctl(PkiFile.CLIENT.path(), "get a").succeeded());
        return started;
    }

    @AfterEach
    void stop() {
        etcd.destroyForcibly().onExit().join();
    }

    private ProgramRunner.Result etcdctl(String identity, String words) throws IOException {
        Path file = node.machine.path(identity);
        List<String> command = new ArrayList<>(List.of(
                Tools.Etcd.CURRENT.binary("etcdctl"),
                "--endpoints=https://" + commands.etcd,
                "--cacert=" + node.path(PkiFile.CA),
                "--cert=" + file,
                "--key=" + file));
        command.addAll(List.of(words.split(" ")));
        return new io.etcdaws.node.ChildProcessRunner(Map.of()).run(command, Map.of());
    }

    private void assertMay(String identity, String words) throws IOException {
        ProgramRunner.Result result = etcdctl(identity, words);
        assertTrue(result.succeeded(), words + ": " + result.errors());
    }

    private void assertMayNot(String identity, String words) throws IOException {
        assertFalse(etcdctl(identity, words).succeeded(), words);
    }

    @Test
    @Capability
    void restrictingClientsRevokesEarlierAdministrators() throws IOException {
        String early = "/root/early.pem";
        node.write(early, commands.run("client early"));
        assertTrue(commands.plan("restrict").contains("turn on its authentication"));
        assertTrue(commands.plan("offer").contains("turn on its authentication"));
        assertEquals(new ProgramRunner.Result(0, "", ""), etcdctl(early, "user list"));
        for (String words : List.of(
                "role add root",
                "user add root:secret",
                "user grant-role root root",
                "user add early:secret",
                "user grant-role early root")) {
            assertMay(early, words);
        }

        commands.run("offer");

        for (String login : List.of("", " --user=root:secret", " --user=early:secret")) {
            assertMayNot(early, "user list" + login);
        }
        assertMay(PkiFile.CLIENT.path(), "user list");
        assertMay(CLIENT, "put greeting hello");
        assertMay(CLIENT, "get etcd-aws/membership-lock");
        assertMayNot(CLIENT, "put etcd-aws/membership-lock mine");
        assertEquals("[]", commands.plan("offer"));
    }

    @Test
    void aDeletedUserOrRoleStaysDeleted() throws IOException {
        String root = PkiFile.CLIENT.path();
        commands.run("refresh");
        assertMay(root, "role delete etcd-aws-restricted"); // as earlier releases leave it
        assertMay(root, "user delete client");
        commands.run("refresh");
        assertMayNot(CLIENT, "get greeting");

        assertMay(root, "user add client-2 --no-password");
        assertMay(root, "user grant-role client-2 client");
        node.write("/root/new.pem", commands.run("client client-2"));
        assertMay("/root/new.pem", "put greeting hello");

        assertMay(root, "role delete client");
        commands.run("refresh");
        commands.run("restrict");
        assertMayNot(CLIENT, "get greeting");
        assertMayNot("/root/new.pem", "get greeting");

        // Without the mark and the role, this is the data of a cluster with its own users.
        assertMay(root, "role delete etcd-aws-restricted");
        commands.run("restrict");
        assertMay(CLIENT, "get greeting");
    }

    @Test
    void aFailureNamesTheStepsBeforeIt() throws IOException {
        commands.setUp("--tls-authority", AUTHORITY, "--tls-client", "/missing", "--tls-name", "etcd.internal");
        commands.assertFails(
                "refresh",
                "cannot read /missing: it does not exist. Already done: write /etc/etcd-aws/pki/node.pem, create etcd's users");
    }

    @Test
    void readsTheVersionsWithTheCertificateOfTheNode() throws IOException {
        assertTrue(LocalEtcdClient.versions(node.machine, commands.etcd, true).contains("\"etcdcluster\":"));
        assertEquals("", LocalEtcdClient.versions(node.machine, commands.etcd, false));
    }

    @Test
    void etcdUsesARenewedCertificateWithoutARestart() throws IOException {
        commands.setUp("--tls-authority", AUTHORITY, "--tls-name", "etcd.internal");

        assertEquals("replaced /etc/etcd-aws/pki/node.pem\n", commands.run("refresh"));

        assertTrue(TestNode.openssl("s_client", "-connect", commands.etcd).contains(node.read(PkiFile.NODE.path())));
        assertFalse(node.calls.toString().contains("/opt/etcd-aws/etcd-aws restart-etcd"));
    }

    @Test
    void anEtcdWithoutQuorumIsNotRestartedForItsAuthority() throws IOException {
        assertMay(PkiFile.CLIENT.path(), "member add absent --peer-urls=http://127.0.0.1:1");

        assertEquals("[]", commands.plan("restart-etcd"));
    }

    @Test
    void eachPassOfARotationWaitsUntilEtcdHasAppliedTheLastOne() throws IOException {
        commands.run("refresh");
        node.write("/root/old.pem", node.read(CLIENT));
        String oldKey = node.read(PkiFile.NODE_KEY.path());
        node.clock.sleep(Duration.ofSeconds(1));
        for (int pass = 1; pass <= 3; pass++) {
            assertMay("/root/old.pem", "put greeting hello");
            assertTrue(commands.plan("rotate").contains("pass " + pass + " of 3"));
            commands.run("rotate");
            commands.assertFails("rotate", commands.etcd + " is not ready; nothing was changed");
            commands.run("renew");
            assertEquals(pass <= 2, oldKey.equals(node.read(PkiFile.NODE_KEY.path())));
            assertMay(CLIENT, "put greeting hello");
            commands.assertFails("rotate", commands.etcd + " is not ready; nothing was changed");
            commands.run("refresh");
            assertEquals("[]", commands.plan("restart-etcd"));
            assertMay(CLIENT, "put greeting hello");
        }
        assertMayNot("/root/old.pem", "get greeting --command-timeout=1s");
    }
}
