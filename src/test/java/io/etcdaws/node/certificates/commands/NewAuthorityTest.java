package io.etcdaws.node.certificates.commands;

import static io.etcdaws.node.certificates.TestNode.AUTHORITY;
import static io.etcdaws.node.certificates.TestNode.openssl;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.certificates.AuthorityIssuer;
import io.etcdaws.node.certificates.TestNode;
import io.etcdaws.node.rules.certificates.AuthorityRotationStage;
import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A new authority never certifies a node's old key, and no key changes under an etcd that can still use it. */
@Tag("thorough")
class NewAuthorityTest {
    private final NodeCommands commands;
    private final TestNode node;
    private final CertificateAuthority old;
    private final String oldKey;
    private final String oldCertificate;

    NewAuthorityTest(@TempDir Path root) throws IOException {
        commands = new NodeCommands(root);
        node = commands.node;
        // It expires in 50 days.
        old = AuthorityIssuer.newAuthority(node.clock.now.minus(Duration.ofDays(3600)));
        node.write(AUTHORITY, old.content());
        commands.setUp("--tls-authority", AUTHORITY);
        commands.run("renew");
        oldKey = node.read(PkiFile.NODE_KEY.path());
        oldCertificate = node.read(PkiFile.NODE.path());
    }

    private void storePasses(int count) throws IOException {
        CertificateAuthority authority = old;
        for (int pass = 0; pass < count; pass++) {
            authority = AuthorityRotationStage.nextPass(authority)
                    .applyTo(authority, AuthorityIssuer.newAuthority(node.clock.now));
        }
        node.write(AUTHORITY, authority.content());
    }

    private void assertRenewsWithANewKey() throws IOException {
        commands.run("renew");
        assertNotEquals(oldKey, node.read(PkiFile.NODE_KEY.path()));
        assertEquals(
                openssl("pkey", "-pubout", "-in", node.path(PkiFile.NODE_KEY)),
                openssl("x509", "-noout", "-pubkey", "-in", node.path(PkiFile.NODE)));
        assertEquals("[]", commands.plan("renew"));
    }

    @ParameterizedTest
    @CsvSource({"0, 4711", "1, ''"})
    void theNewKeyWaitsUntilSystemdSaysThatEtcdHasNoProcess(int code, String process) throws IOException {
        node.programs = command -> new ProgramRunner.Result(command.contains("is-active") ? 3 : code, process, "");
        storePasses(2);
        commands.run("renew");
        assertEquals(oldKey + oldCertificate, node.read(PkiFile.NODE_KEY.path()) + node.read(PkiFile.NODE.path()));

        node.programs = _ -> new ProgramRunner.Result(0, "0\n", "");
        assertRenewsWithANewKey();
    }

    @Test
    void aSingleAuthorityAlsoRestartsEtcdForTheNewKey() throws IOException {
        ScratchDirectory.deleteTree(node.machine.path(PkiFile.DIRECTORY));
        node.write(AUTHORITY, old.members().text());
        commands.run("renew");
        assertEquals("[]", commands.plan("restart-etcd"));

        node.write(
                AUTHORITY,
                AuthorityIssuer.newAuthority(node.clock.now).members().text()
                        + old.members().trusted());
        commands.run("renew");
        assertTrue(commands.plan("restart-etcd").contains("restart etcd"));
    }

    @Test
    void itDoesNotWaitIfTheOldSignerIsNoLongerTrusted() throws IOException {
        storePasses(3);
        assertRenewsWithANewKey();
    }

    @Test
    void itDoesNotWaitIfTheOldSignerHasExpired() throws IOException {
        storePasses(2);
        node.clock.sleep(Duration.ofDays(51));
        assertRenewsWithANewKey();
    }

    @Test
    void itDoesNotWaitIfTheOldCertificateIsForAnotherAddress() throws IOException {
        storePasses(2);
        node.address = "10.0.0.2";
        assertRenewsWithANewKey();
    }

    @Test
    void aMemberWithAnotherDataDirectoryRefusesTheAuthorityOfAnotherCluster() throws IOException {
        commands.setUp("--tls-authority", AUTHORITY, "--set", "ETCD_AWS_ETCD_DATA_DIR=/data");
        node.write("/data/member/wal", "");
        storePasses(3);
        commands.assertFails("renew", "the authority of another cluster");
    }

    @Test
    void aDeletedCertificateDoesNotSaveTheOldKey() throws IOException {
        storePasses(2);
        Files.delete(node.path(PkiFile.NODE));
        assertRenewsWithANewKey();
    }

    @Test
    void aRoundBetweenTheTwoFilesGetsTheNewPair() throws Exception {
        CredentialFiles files = new CredentialFiles(Defaults.ETCD
                .with("clientScheme", "https")
                .with("tls.client.certFile", Optional.of(node.path(PkiFile.NODE)))
                .with("tls.client.keyFile", Optional.of(node.path(PkiFile.NODE_KEY)))
                .build());
        Credentials before = files.load();
        storePasses(3);
        commands.run("renew");
        String certificate = node.read(PkiFile.NODE.path());
        node.write(PkiFile.NODE.path(), oldCertificate);

        Runnable undo = Threads.use(new Threads.Scheduler() {
            @Override
            public Runnable start(String name, Runnable work) {
                throw new AssertionError(name);
            }

            @Override
            public void await(CompletableFuture<?> future, Duration limit) {
                assertDoesNotThrow(() -> node.write(PkiFile.NODE.path(), certificate));
            }

            @Override
            public long nanoTime() {
                return 0;
            }
        });
        try {
            assertNotEquals(before, files.load());
        } finally {
            undo.run();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rotate", "renew", "client shop"})
    void anExpiredAuthorityNamesItsRunbook(String command) throws IOException {
        node.clock.sleep(Duration.ofDays(51));
        commands.assertFails(command, "follow \"The authority has expired\" in /opt/etcd-aws/docs/connect/tls.md");
    }
}
