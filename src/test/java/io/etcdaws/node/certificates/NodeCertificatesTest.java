package io.etcdaws.node.certificates;

import static io.etcdaws.node.certificates.TestNode.AUTHORITY;
import static io.etcdaws.node.certificates.TestNode.CLIENT;
import static io.etcdaws.node.certificates.TestNode.openssl;
import static io.etcdaws.node.certificates.TestNode.released;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.Downloader;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.ClientCredentials;
import io.etcdaws.node.rules.certificates.PemSection;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Renews certificates from files. OpenSSL checks the results. */
@Tag("thorough")
class NodeCertificatesTest {
    private static final TlsOptions PROXY = new TlsOptions(Optional.empty(), Optional.of(CLIENT), List.of());

    private final TestNode node;
    private final NodeCertificates certificates;
    private final Runnable endClock;

    NodeCertificatesTest(@TempDir Path root) throws IOException {
        node = new TestNode(root);
        Downloader downloader = new Downloader(node.machine.programs(), Map.of(), () -> {
            throw new AssertionError("a file needs no AWS");
        });
        certificates = new NodeCertificates(node.machine, downloader);
        node.write(AUTHORITY, AuthorityIssuer.newAuthority(node.clock.now).content());
        endClock = Threads.use(node.clock);
    }

    @AfterEach
    void useRealClocks() {
        endClock.run();
    }

    private static TlsOptions member(String... names) {
        return new TlsOptions(Optional.of(AUTHORITY), Optional.empty(), List.of(names));
    }

    private String renew(String... names) throws IOException {
        return String.join(" ", certificates.renew(member(names))).replace(PkiFile.DIRECTORY + "/", "");
    }

    private String show(String... what) throws IOException {
        return openssl(Stream.concat(Stream.of("x509", "-noout", "-in", node.path(PkiFile.NODE)), Stream.of(what))
                .toArray());
    }

    private String verify(Path certificate, PkiFile trusted, String purpose) throws IOException {
        return openssl(
                "verify",
                "-attime",
                node.clock.now.getEpochSecond(),
                "-purpose",
                purpose,
                "-CAfile",
                node.path(trusted),
                certificate);
    }

    private static void assertHas(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    private void assertRefused(TlsOptions options, String message) throws IOException {
        Map<Path, String> before = node.files();
        assertHas(
                message,
                String.valueOf(assertThrows(IOException.class, () -> certificates.renew(options))
                        .getMessage()));
        assertEquals(before, node.files());
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "fd00::2"})
    void theCertificateIsForTheAddressAndForEachName(String address) throws IOException {
        node.address = address;
        String balancer = "etcd-Netwo-1.elb.us-east-1.amazonaws.com";
        assertEquals(
                "node-key.pem node.pem client-ca.pem ca.pem client.pem token token-key.pem",
                renew(balancer, "etcd.internal"));

        for (String name : List.of(balancer, "etcd.internal", "localhost")) {
            assertHas("does match", show("-checkhost", name));
        }
        assertHas("does match", show("-checkip", address));
        assertHas("does NOT match", show("-checkhost", "other.internal"));
        assertEquals("subject=O=etcd\n", show("-subject", "-nameopt", "RFC2253"));
        assertHas(": OK", verify(node.path(PkiFile.NODE), PkiFile.CA, "sslserver"));
        assertHas(": OK", verify(node.path(PkiFile.NODE), PkiFile.CA, "sslclient"));
        assertEquals("", renew(balancer, "etcd.internal"));
    }

    @ParameterizedTest
    @CsvSource({"auto, 10.0.0.1", "ipv6, FD00:0:0:0:0:0:0:7", "'\"IPv6\"', FD00:0:0:0:0:0:0:7"})
    void theCertificateOfANodeWithBothFamiliesNamesTheAddressThatEtcdUses(String family, String address)
            throws IOException {
        node.ipv6Address = Optional.of("fd00::7");
        node.write(StoredSetupOptions.FILE, "--set\nETCD_AWS_GROUP_IP_FAMILY=" + family + "\n");
        renew();
        assertHas("IP Address:" + address + ",", show("-ext", "subjectAltName"));
    }

    @ParameterizedTest
    @CsvSource({
        "ETCD_AWS_ETCD_CLIENT_PORT=, 2379",
        "ETCD_AWS_ETCD_CLIENT_PORT=4001, 4001",
        "ETCD_CLIENT_PORT=4001, 4001",
        "ETCD_CLIENT_PORT=4001 ETCD_AWS_ETCD_CLIENT_HTTP_PORT=4002, 4002"
    })
    void callsEtcdAtThePortThatSetupHasSet(String settings, int port) throws IOException {
        node.write(StoredSetupOptions.FILE, "--set\n" + settings.replace(" ", "\n--set\n") + "\n");
        assertEquals("127.0.0.1:" + port, LocalEtcdClient.endpointOn(node.machine));
    }

    @Test
    void newCertificatesAndAuthoritiesAreValidForAClockThatIsBehind() throws IOException {
        renew();
        node.clock.now = node.clock.now.minus(Duration.ofMinutes(9));
        assertHas(": OK", verify(node.path(PkiFile.NODE), PkiFile.CA, "sslserver"));
        assertHas(": OK", verify(node.path(PkiFile.CLIENT), PkiFile.CLIENT_CA, "sslclient"));
        assertEquals("", renew());
    }

    @Test
    void onlyRootAndEtcdReadKeysAndTokens() throws IOException {
        renew();
        for (PkiFile file : List.of(PkiFile.NODE_KEY, PkiFile.CLIENT, PkiFile.TOKEN, PkiFile.TOKEN_KEY)) {
            assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(node.path(file))));
        }
        assertTrue(node.calls.contains("chown root:etcd " + node.machine.path(PkiFile.DIRECTORY)));
        String plan = certificates.plan(member("other")).toString();
        assertFalse(plan.contains("BEGIN"), plan);
    }

    @Test
    void itIsMadeAgainForAnotherNameOrAddressAndWhenTwoThirdsOfItsLifeAreOver() throws IOException {
        renew();
        assertEquals("node.pem", renew("one.internal"));
        node.address = "10.0.0.2";
        assertEquals("node.pem", renew("one.internal"));
        node.clock.sleep(Duration.ofDays(200));
        assertEquals("", renew("one.internal"));
        node.clock.sleep(Duration.ofDays(50));
        String authority = node.read(AUTHORITY);
        node.write(AUTHORITY, "members:\n");
        assertRefused(member("one.internal"), "does not contain the output of 'etcd-aws certificates authority'");
        node.write(AUTHORITY, authority);
        assertEquals("node.pem", renew("one.internal"));
    }

    @Test
    void filesThatACrashHasDamagedAreRepaired() throws IOException {
        renew();
        node.write(PkiFile.NODE_KEY.path(), "");
        assertEquals("node-key.pem node.pem", renew());
        for (String key : List.of(openssl("ecparam", "-name", "prime256v1", "-genkey"), openssl("genrsa", "2048"))) {
            node.write(PkiFile.NODE_KEY.path(), key);
            assertEquals("node.pem", renew());
            assertEquals(openssl("pkey", "-pubout", "-in", node.path(PkiFile.NODE_KEY)), show("-pubkey"));
        }
        node.write(PkiFile.TOKEN.path(), "");
        node.write(PkiFile.CLIENT.path(), new PemSection(node.read(PkiFile.CLIENT.path())).trusted());
        assertEquals("client.pem token", renew());
        assertEquals("", renew());
    }

    @Test
    void aPlanThatAnotherRenewalHasOvertakenIsMadeAgain() throws IOException {
        node.write(AUTHORITY, "");
        Map<Path, String> before = node.files();
        RenewalPlan overtaken = certificates.plan(member());
        assertEquals(
                CertificateAuthority.Format.SECTIONS,
                certificates.checkAuthority(AUTHORITY, List.of(), Assertions::fail));
        assertEquals(before, node.files());
        renew();
        Map<Path, String> after = node.files();

        assertEquals(List.of(), certificates.apply(overtaken));
        assertEquals(after, node.files());
    }

    @Test
    void theAuthorityOfAnotherClusterIsRefusedUnlessTheNodeHasNoData() throws IOException {
        renew();
        node.write(AUTHORITY, AuthorityIssuer.newAuthority(node.clock.now).content());
        node.write("/var/lib/etcd/member", "");
        assertRefused(member(), "contains the authority of another cluster; nothing was changed");
        Files.delete(node.machine.path("/var/lib/etcd/member"));
        assertHas(" ca.pem", renew());
    }

    @Test
    void aClientCanNeitherActAsAMemberNorSign() throws IOException {
        renew();
        ClientCredentials client = new AuthorityIssuer(CertificateAuthority.parse(node.read(AUTHORITY)), node.clock.now)
                .credentials("kube");
        node.write(CLIENT, client.content());
        Path file = node.machine.path(CLIENT);
        assertHas(": OK", verify(file, PkiFile.CLIENT_CA, "sslclient"));
        assertHas("unable to get local issuer", verify(file, PkiFile.CA, "sslclient"));

        openssl(
                "req",
                "-new",
                "-key",
                file,
                "-CA",
                file,
                "-CAkey",
                file,
                "-subj",
                "/CN=root",
                "-out",
                node.machine.path("/signed.pem"));
        assertHas(
                "verification failed",
                openssl(
                        "verify",
                        "-CAfile",
                        node.path(PkiFile.CLIENT_CA),
                        "-untrusted",
                        file,
                        node.machine.path("/signed.pem")));
    }

    @Test
    void aMemberOfFb450a68KeepsAllItsFilesAndItsFormat() throws IOException {
        node.restore("fb450a68", "member");
        assertEquals(List.of(), certificates.renew(TlsOptions.read(node.machine)));
        assertEquals(
                node.read(AUTHORITY),
                CertificateAuthority.parse(node.read(AUTHORITY)).content());
        Files.delete(node.path(PkiFile.NODE));
        assertEquals("node-key.pem node.pem", renew());
        assertHas(": OK", verify(node.path(PkiFile.NODE), PkiFile.CA, "sslserver"));

        node.write(AUTHORITY, released("eee2aa00", "authority.pem"));
        assertRefused(member(), "an authority of format 1, but this node uses format 2");
    }

    @Test
    void aProxyWritesTheSameFilesAsFb450a68() throws IOException {
        node.write(CLIENT, released("fb450a68", "client.pem"));
        assertEquals(4, certificates.renew(PROXY).size());
        for (PkiFile file : List.of(PkiFile.CLIENT, PkiFile.CA, PkiFile.JSON, PkiFile.TOKEN)) {
            assertEquals(released("fb450a68", "proxy" + file.path()), node.read(file.path()));
        }
    }

    @Test
    void aProxyWaitsTenMinutesForTheMembers() throws IOException {
        node.write(CLIENT, "");
        Instant start = node.clock.now;
        certificates.checkClient(CLIENT);
        assertHas(
                "the members have not stored",
                String.valueOf(assertThrows(IOException.class, () -> certificates.renew(PROXY))
                        .getMessage()));
        assertEquals(Duration.ofMinutes(10), Duration.between(start, node.clock.now));
    }

    @Test
    void aMemberOfEee2aa00KeepsItsCertificateAndTheCommonName() throws IOException {
        node.restore("eee2aa00", "member");
        assertEquals(
                CertificateAuthority.Format.SINGLE,
                certificates.checkAuthority(AUTHORITY, List.of(), Assertions::fail));
        assertEquals("client.pem", renew("etcd.example.internal"));
        Files.delete(node.path(PkiFile.NODE));
        assertEquals("node-key.pem node.pem client.pem", renew());
        assertHas("CN=10.0.0.1", show("-subject", "-nameopt", "RFC2253"));

        String certificate = new PemSection(node.read(AUTHORITY)).trusted();
        for (String content : List.of(certificate, certificate + X509Codec.newKey(), "")) {
            node.write(AUTHORITY, content);
            assertRefused(member(), "nor a certificate with its key");
        }
        node.write(AUTHORITY, released("fb450a68", "authority.pem"));
        assertRefused(member(), "an authority of format 2, but this node uses format 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa:2048", "ed25519"})
    void aSingleAuthorityIsReplacedInThreePassesAndNotInOne(String kind) throws IOException {
        node.restore("eee2aa00", "member");
        PemSection old = new PemSection(node.read(AUTHORITY));
        PemSection next = new PemSection(
                openssl("req", "-x509", "-newkey", kind, "-nodes", "-keyout", "-", "-subj", "/CN=etcd-2"));
        node.clock.now = Instant.now().plusSeconds(1);
        node.write(AUTHORITY, next.text());
        assertRefused(member(), "contains the authority of another cluster");

        for (String content : List.of(old.text() + next.trusted(), next.text() + old.trusted(), next.text())) {
            node.write(AUTHORITY, "Bag Attributes: \"etcd\"\n" + content);
            renew();
            assertEquals(new PemSection(content).trusted(), node.read(PkiFile.CA.path()));
            assertHas(": OK", verify(node.path(PkiFile.NODE), PkiFile.CA, "sslserver"));
        }
    }

    @Test
    void whatALaterVersionHasWrittenIsRefused() throws IOException {
        node.restore("fb450a68", "member");
        node.write(AUTHORITY, node.read(AUTHORITY) + "revoked:\n1\n");
        assertRefused(member(), "unknown section 'revoked', which a later version");
        node.write(AUTHORITY, "format: 3\n" + released("eee2aa00", "authority.pem"));
        assertRefused(member(), "unknown section 'format', which a later version");
        node.write(CLIENT, node.read(CLIENT) + "revoked:\n1\n");
        assertRefused(PROXY, "unknown section 'revoked', which a later version");
        node.write(StoredSetupOptions.FILE, "--tls-key-type\nrsa\n");
        assertHas(
                "unknown option --tls-key-type",
                String.valueOf(assertThrows(IOException.class, () -> TlsOptions.read(node.machine))
                        .getMessage()));
    }

    @Test
    void aMissingOrHugeFileIsNamed() throws IOException {
        node.write(AUTHORITY, "x".repeat(2 << 20));
        assertRefused(member(), "1 MiB");
        Files.delete(node.machine.path(AUTHORITY));
        assertRefused(member(), "cannot read /root/authority.pem; nothing was changed: it does not exist");
    }
}
