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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyCopiesTest {
    private static final String CERTIFICATE = "/etc/ssl/member.pem";
    private static final String KEY = "/etc/ssl/member-key.pem";

    private NodeCommands commands;
    private TestNode node;

    @BeforeEach
    void copyTheFirstKey(@TempDir Path root) throws IOException {
        commands = new NodeCommands(root);
        node = commands.node;
        node.write(KeyCopies.LIST, CERTIFICATE + "\n" + KEY + "\n");
        install(node.certify("first", "", ""));
        commands.run("renew");
    }

    private void install(PemSection pair) throws IOException {
        node.write(KEY, pair.keys().get(0));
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
        node.write(KEY, second.keys().get(0));
        commands.assertRefused("renew", "belongs to one of the certificates");

        node.write(CERTIFICATE, second.trusted().substring(0, 100));
        commands.assertRefused("renew", CERTIFICATE + " has a certificate");

        Files.delete(node.machine.path(KEY));
        commands.assertRefused("renew", KEY);
    }
}
