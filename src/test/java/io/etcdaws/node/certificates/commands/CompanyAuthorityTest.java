package io.etcdaws.node.certificates.commands;

import static io.etcdaws.node.certificates.CompanyAuthority.PLAIN;
import static io.etcdaws.node.certificates.TestNode.AUTHORITY;
import static io.etcdaws.node.certificates.TestNode.CLIENT;
import static io.etcdaws.node.certificates.TestNode.openssl;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.certificates.AuthorityIssuer;
import io.etcdaws.node.certificates.CompanyAuthority;
import io.etcdaws.node.certificates.TestNode;
import io.etcdaws.node.rules.certificates.ClientCredentials;
import io.etcdaws.node.rules.certificates.PemSection;
import io.etcdaws.node.rules.certificates.PkiFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the commands authorities that OpenSSL has made. */
@Tag("thorough")
class CompanyAuthorityTest {
    private final NodeCommands commands;
    private final TestNode node;

    CompanyAuthorityTest(@TempDir Path root) throws IOException {
        commands = new NodeCommands(root);
        node = commands.node;
        commands.setUp("--tls-authority", AUTHORITY, "--tls-name", CompanyAuthority.NAME);
    }

    private void assertRefused(String message) throws IOException {
        commands.assertRefused("check --authority " + AUTHORITY, message);
        commands.assertRefused("renew", message);
    }

    private void assertRootAccepts(String file) throws IOException {
        Path path = node.machine.path(file);
        assertEquals(
                path + ": OK\n",
                openssl("verify", "-CAfile", node.machine.path("/root/root.pem"), "-untrusted", path, path));
    }

    @ParameterizedTest
    @EnumSource
    void onlyAnAuthorityThatWorksIsInstalled(CompanyAuthority kind) throws IOException {
        node.write(AUTHORITY, node.certify("root", "", kind.extensions).text());
        if (kind.refusal.isEmpty()) {
            commands.run("renew");
            assertRootAccepts(PkiFile.NODE.path());
        } else {
            assertRefused(kind.refusal);
        }
    }

    @Test
    void anAuthorityOutsideItsDatesIsRefusedAlsoIfNoRenewalIsDue() throws IOException {
        node.certify("authority", "", PLAIN.extensions);
        commands.run("renew");
        node.clock.sleep(Duration.ofDays(31));
        assertRefused("the authority 'CN=authority' expired on");
        commands.assertRefused("client kube", "expired on");
        node.clock.now = Instant.now().minus(Duration.ofHours(1));
        assertRefused("is not valid before");
    }

    @Test
    void anExpiredAuthorityMayStayBehindItsSuccessor() throws IOException {
        PemSection old = node.certify("authority", "", PLAIN.extensions);
        commands.run("renew");
        node.write("/var/lib/etcd/member/wal", "");
        node.clock.sleep(Duration.ofDays(31));
        node.write(
                AUTHORITY,
                AuthorityIssuer.newAuthority(node.clock.now).members().text() + old.trusted());
        assertTrue(commands.run("renew").contains("node.pem"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pkey", "ec"})
    void anEncryptedKeyIsNamed(String form) throws IOException {
        PemSection plain = node.certify("authority", "", PLAIN.extensions);
        node.write(
                AUTHORITY,
                plain.trusted()
                        + openssl(form, "-aes256", "-passout", "pass:secret", "-in", node.machine.path(AUTHORITY)));
        assertRefused("contains an encrypted key");
    }

    @Test
    void eachCertificateHasItsChainWithoutTheRootAndOtherAuthorities() throws IOException {
        String root = node.certify("root", "", PLAIN.extensions).trusted();
        String upper = node.certify("upper", "root", PLAIN.extensions).trusted();
        String other = node.certify("other", "root", PLAIN.extensions).trusted();
        PemSection signer = node.certify("signer", "upper", PLAIN.extensions);
        node.write(AUTHORITY, (signer.text() + root + other + upper).replace("\n", "\r\n"));
        commands.run("renew");
        node.write(
                CLIENT,
                ClientCredentials.parse(commands.run("client kube")).identity().text());
        for (String file : List.of(PkiFile.NODE.path(), PkiFile.CLIENT.path(), CLIENT)) {
            assertRootAccepts(file);
        }
        String leaf =
                new PemSection(node.read(PkiFile.NODE.path())).certificates().getFirst();
        assertEquals(leaf + signer.trusted() + upper, node.read(PkiFile.NODE.path()));
        assertEquals("", commands.run("renew"));

        node.write(PkiFile.NODE.path(), leaf); // as earlier releases wrote it
        assertTrue(commands.plan("renew").contains("it lacks the current intermediate authorities"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "basicConstraints=CA:TRUE,pathlen:0|path length of 0",
                "basicConstraints=CA:TRUE nameConstraints=excluded;DNS:localhost|exclude localhost"
            })
    void aFaultAboveTheSignerIsAWarningBecauseNodesStillConnect(String extensions, String warning) throws IOException {
        String root = node.certify("root", "", extensions).trusted();
        node.write(AUTHORITY, node.certify("signer", "root", PLAIN.extensions).text() + root);
        assertEquals("1\n", commands.run("check --authority " + AUTHORITY));
        assertTrue(commands.lines.errors().contains(warning), commands.lines.errors());
    }
}
