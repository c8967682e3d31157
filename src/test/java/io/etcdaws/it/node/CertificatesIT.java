package io.etcdaws.it.node;

import static io.etcdaws.node.certificates.TestNode.AUTHORITY;
import static io.etcdaws.node.certificates.TestNode.CLIENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.it.Capability;
import io.etcdaws.it.Tools;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.certificates.LocalEtcdClient;
import io.etcdaws.node.certificates.TestNode;
import io.etcdaws.node.certificates.commands.NodeCommands;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.setup.NodePaths;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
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
    void oneCommandGivesAnApplicationItsKeysAndARepeatedOneOnlyACertificate() throws Exception {
        String shop = "/root/shop.pem";
        String line = "client shop --write shop/ --read prices\u00ff --days 90";
        commands.run("refresh");
        assertTrue(commands.plan(line).contains("create the user shop"));
        commands.assertFails(line.replace("90", "4000"), "no certificate can be valid that long");
        assertMayNot(PkiFile.CLIENT.path(), "role get shop");

        node.write(shop, commands.run(line));

        assertMay(shop, "put shop/a b");
        assertMay(shop, "get shop/ --prefix");
        assertMay(shop, "get prices\u00ff --prefix");
        assertMayNot(shop, "put prices\u00ff 0");
        assertMayNot(shop, "get shop0");
        assertEquals(
                node.clock.now.plus(Duration.ofDays(90)).getEpochSecond(),
                ((X509Certificate) CertificateFactory.getInstance("X.509")
                                .generateCertificate(
                                        new ByteArrayInputStream(node.read(shop).getBytes(UTF_8))))
                        .getNotAfter()
                        .toInstant()
                        .getEpochSecond());
        String before = etcdctl(PkiFile.CLIENT.path(), "auth status").output();
        assertNotEquals(node.read(shop), commands.run(line));
        assertEquals(before, etcdctl(PkiFile.CLIENT.path(), "auth status").output());
    }

    @Test
    void beforeTheLastStageOfTlsTheProxiesGetTheirCertificateAndClientsStayFree() throws IOException {
        node.write(NodePaths.SETTINGS, TlsStage.VARIABLE + "=peers\n");
        commands.run("restrict");
        commands.run("refresh");
        assertMay(CLIENT, "user list");

        node.write(NodePaths.SETTINGS, TlsStage.VARIABLE + "=closed\n");
        commands.run("restrict");
        assertMayNot(CLIENT, "user list");
    }

    @Test
    void aUserWhoHadTheRoleRootBeforeItExistedLosesIt() throws IOException {
        String early = "/root/early.pem";
        node.write(early, commands.run("client early"));
        assertMay(early, "user add early:secret");
        assertMay(early, "user grant-role early root");

        commands.run("restrict");

        assertMayNot(early, "user list");
    }

    @Test
    void withoutTlsTheTimerRestartsNoEtcd() throws IOException {
        commands.run("refresh");
        Process running = etcd;
        commands.etcd = "127.0.0.1:" + peerPort; // a plain port
        node.write(NodePaths.SETTINGS, TlsStage.VARIABLE + "=off\n");

        commands.run("refresh");

        assertTrue(running.isAlive());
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
