package io.etcdaws.node.certificates.commands;

import static io.etcdaws.node.certificates.TestNode.AUTHORITY;
import static io.etcdaws.node.certificates.TestNode.CLIENT;
import static io.etcdaws.node.certificates.TestNode.released;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.certificates.TestNode;
import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.platform.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands print and return, without etcd and AWS. */
@Tag("thorough")
class CertificateCommandsTest {
    private final NodeCommands commands;
    private final TestNode node;

    CertificateCommandsTest(@TempDir Path root) {
        commands = new NodeCommands(root);
        node = commands.node;
    }

    private static List<String> outline(String content) {
        return content.lines()
                .filter(line -> line.matches("[a-z]+:|-----BEGIN.*"))
                .toList();
    }

    @Test
    void newSecretsHaveTheSectionsAndBlocksThatFb450a68Reads() throws IOException {
        node.write(AUTHORITY, commands.run("authority"));
        assertEquals(outline(released("fb450a68", "authority.pem")), outline(node.read(AUTHORITY)));
        node.write(CLIENT, commands.run("client kube --authority " + AUTHORITY));
        assertEquals(outline(released("fb450a68", "client.pem")), outline(node.read(CLIENT)));
        assertEquals("2\n", commands.run("check --authority " + AUTHORITY));
        assertEquals("", commands.run("check --client " + CLIENT));
        commands.assertFails("check --client " + AUTHORITY, "unknown section 'members'");
    }

    @Test
    void aClientOfTheJsonApiGetsOnlyOneCertificateWithoutACommonNameAndItsKey() throws Exception {
        node.write(AUTHORITY, commands.run("authority"));

        String printed = commands.run("client --json-api --authority " + AUTHORITY);

        assertEquals(2, outline(printed).size(), printed);
        X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(printed.getBytes(StandardCharsets.UTF_8)));
        assertFalse(certificate.getSubjectX500Principal().getName().contains("CN="), certificate::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shop --write=",
                "shop --write etcd",
                "shop --days 0",
                "root --read a",
                "client --read a",
                "--json-api --read a",
                "shop --read a --authority /ca"
            })
    void rightsThatCannotBeGivenAreRefusedFirst(String arguments) {
        assertEquals(ExitCode.CONFIGURATION, commands.lines.run("certificates client " + arguments));
    }

    @Test
    void renewPrintsOnlyTheReplacedFiles() throws IOException {
        commands.assertFails("renew", "etcd-aws setup has not run on this machine yet");
        node.restore("fb450a68", "member");
        assertEquals("", commands.run("renew"));
        Files.delete(node.path(PkiFile.CLIENT));
        assertEquals("[\"write /etc/etcd-aws/pki/client.pem: it is missing\"]", commands.plan("renew"));
        assertEquals("/etc/etcd-aws/pki/client.pem\n", commands.run("renew"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 22})
    void thePasswordOfASourceIsNotPrinted(int exitCodeOfCurl) {
        node.programs = _ -> new ProgramRunner.Result(exitCodeOfCurl, "", "");
        commands.assertFails("check --authority https://me:hunter2@keys.invalid/ca", "keys.invalid/ca");
        assertFalse((commands.lines.results() + commands.lines.errors()).contains("hunter2"));
    }

    @Test
    void noDryRunFillsAnEmptyAuthority() throws IOException {
        node.write(AUTHORITY, "");
        commands.setUp("--tls-authority", AUTHORITY);
        for (String command : List.of("renew", "refresh", "client kube")) {
            assertTrue(commands.plan(command).contains("create an authority in " + AUTHORITY), command);
        }
        commands.assertFails("rotate", "this node has no certificate yet");
        assertTrue(commands.run("client kube")
                .contains(CertificateAuthority.parse(node.read(AUTHORITY))
                        .members()
                        .trusted()));
    }

    @Test
    void aSingleAuthorityLeavesEtcdAlone() throws IOException {
        node.restore("eee2aa00", "member");
        commands.setUp("--tls-authority", AUTHORITY);
        assertEquals("1\n", commands.run("check --authority " + AUTHORITY));
        assertEquals("replaced /etc/etcd-aws/pki/client.pem\n", commands.run("refresh"));
        assertEquals(
                List.of(),
                node.calls.stream()
                        .filter(call -> !call.matches("(ip|chown) .*"))
                        .toList());
        commands.assertFails("rotate", "contains a single authority, which you replace by hand");
        commands.assertFails("restrict", "only a member with an authority of format 2");
    }

    @Test
    void anEtcdThatIsStoppedIsNotRestartedAndAFailedRestartKeepsItsExitCode() throws IOException {
        node.restore("fb450a68", "member");
        node.programs = _ -> new ProgramRunner.Result(3, "", "");
        assertEquals("[]", commands.plan("restart-etcd"));

        node.programs = command -> new ProgramRunner.Result(command.contains("is-active") ? 0 : 6, "", "no turn\n");
        assertTrue(commands.plan("restart-etcd").contains("restart etcd"));
        assertFalse(node.calls.contains("/opt/etcd-aws/etcd-aws restart-etcd"));
        assertEquals(ExitCode.TIMED_OUT, node.clock.run(() -> commands.lines.run("certificates refresh")));
        assertTrue(commands.lines.errors().contains("no turn"));
        commands.assertFails("rotate", "not all members are healthy; nothing was changed");
    }

    @Test
    void noCertificateIsOfferedUntilClientsAreRestricted() throws IOException {
        node.restore("fb450a68", "member");
        node.write(CLIENT, "");
        assertTrue(commands.plan("offer").contains("turn on its authentication"));
        commands.assertFails(
                "offer", "cannot turn on etcd's authentication, so clients get no certificate: cannot call");
        assertEquals("", node.read(CLIENT));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "--nonsense",
                "client",
                "client a/CN=root",
                "client a b",
                "client root --json-api",
                "check",
                "check --client a --authority b",
                "renew now"
            })
    void wrongUsageHasExitCode2(String line) {
        assertEquals(2, commands.lines.run("certificates " + line).code());
    }
}
