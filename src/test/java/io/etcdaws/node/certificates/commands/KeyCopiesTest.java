package io.etcdaws.node.certificates.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.certificates.TestNode;
import io.etcdaws.node.rules.certificates.PemSection;
import io.etcdaws.node.rules.setup.KeyCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class KeyCopiesTest {
    private static final String CERTIFICATE = "/etc/ssl/member.pem";
    private static final String KEY = "/etc/ssl/member-key.pem";

    private static final String CA = "/etc/ssl/ca.pem";

    private NodeCommands commands;
    private TestNode node;

    @BeforeEach
    void copyTheFirstKey(@TempDir Path root) throws IOException {
        commands = new NodeCommands(root);
        node = commands.node;
        node.write(KeyCopies.LIST, CERTIFICATE + "\n");
        commands.setUp(Stream.of(
                        "ETCD_CERT_FILE=" + CERTIFICATE,
                        "ETCD_KEY_FILE=" + KEY,
                        "ETCD_PEER_CERT_FILE=/root/peer.pem",
                        "ETCD_PEER_KEY_FILE=/root/peer.pem",
                        "ETCD_TRUSTED_CA_FILE=" + CA,
                        "ETCD_AUTH_TOKEN=jwt,pub-key=/jwt.pub,priv-key=/root/jwt.pem")
                .flatMap(setting -> Stream.of("--etcd-set", setting))
                .toArray(String[]::new));
        node.write(CA, node.certify("peer", "", "").trusted());
        node.certify("jwt", "", "");
        publishTokenKey();
        install(node.certify("first", "", ""));
        commands.run("renew");
    }

    private void publishTokenKey() throws IOException {
        node.write("/jwt.pub", TestNode.openssl("pkey", "-pubout", "-in", node.machine.path("/root/jwt.pem")));
    }

    private void install(PemSection pair) throws IOException {
        node.write(KEY, pair.keys().getFirst());
        node.write(CERTIFICATE, pair.trusted());
    }

    @Test
    void aRenewedKeyIsCopiedForEtcdsUserAlone() throws IOException {
        assertEquals("[]", commands.plan("renew"));
        install(node.certify("second", "", ""));
        assertTrue(commands.plan("renew").contains("write " + KeyCopies.copyOf(KEY)));

        commands.run("renew");

        for (String file : List.of(CERTIFICATE, KEY)) {
            assertEquals(node.read(file), node.read(KeyCopies.copyOf(file)));
        }
        assertEquals(
                PosixFilePermissions.fromString("rw-r-----"),
                Files.getPosixFilePermissions(node.machine.path(KeyCopies.copyOf(KEY))));
    }

    @Test
    void theOldCopiesStayWhileARenewalIsIncomplete() throws IOException {
        PemSection second = node.certify("second", "", "");
        node.write(KEY, second.keys().getFirst());
        commands.assertRefused("renew", KEY + " does not belong to the certificate");

        node.write(CERTIFICATE, second.trusted().substring(0, 100));
        commands.assertRefused("renew", CERTIFICATE + " contains an incomplete block");

        Files.delete(node.machine.path(KEY));
        commands.assertRefused("renew", KEY + ": no such file");
    }

    @Test
    void theKeyOfAnotherCertificateIsNotCopied() throws IOException {
        node.write(KEY, node.read("/root/peer.pem"));
        commands.assertRefused("renew", KEY + " does not belong to the certificate");
    }

    @Test
    void theKeyOfAnAuthorityIsNotCopied() throws IOException {
        node.write(CA, node.read("/root/peer.pem"));
        commands.assertRefused("renew", "must have only certificates");
    }

    @Test
    void theKeysOfTokensAreCopiedTogether() throws IOException {
        node.certify("jwt", "", "");
        commands.assertRefused("renew", "does not belong to the public key");

        publishTokenKey();

        assertEquals(2, commands.run("renew").lines().count());
    }

    @Test
    void theEarlierCopiesDoNotDecideWhichFilesAreUsable() throws IOException {
        node.write(CERTIFICATE, node.read("/root/first.pem"));
        commands.run("renew");
        install(node.certify("second", "", ""));

        commands.run("renew");

        assertEquals(node.read(CERTIFICATE), node.read(KeyCopies.copyOf(CERTIFICATE)));
    }
}
