package io.etcdaws.platform.etcd.credentials;

import static io.etcdaws.platform.etcd.credentials.PemFixtures.CA;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.CLIENT_CERTIFICATE;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.CLIENT_KEY_PKCS8;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.CLIENT_KEY_SEC1;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.CLIENT_KEY_SEC1_AFTER_PARAMETERS;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.CLIENT_KEY_SEC1_WITHOUT_CURVE;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.ED25519_CERTIFICATE;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.ED25519_KEY;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.EXPIRED_CERTIFICATE;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.OTHER_CA;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.RSA_CERTIFICATE;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.RSA_KEY_PKCS1;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.RSA_KEY_PKCS8;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.SERVER_KEY;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.block;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.pem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.etcd.client.SettingsBuilder;
import io.etcdaws.platform.etcd.credentials.Credentials.Expiry;
import io.etcdaws.platform.etcd.credentials.Credentials.Port;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialFilesTest {
    @TempDir
    Path folder;

    private final SettingsBuilder settings = new SettingsBuilder();

    @BeforeEach
    void writeValidFiles() throws IOException {
        settings.useTls(folder, CA, CLIENT_CERTIFICATE, CLIENT_KEY_SEC1);
    }

    @Test
    void refusesABundleWithABlockThatIsCutOff() {
        String cut = OTHER_CA.substring(0, 200);
        for (String bundle : List.of(CA + cut, CA + cut + "\n" + CA)) {
            assertEquals(
                    "the file test.pem contains an incomplete block 'CERTIFICATE' at line "
                            + (CA.lines().count() + 1),
                    assertThrows(CredentialsException.class, () -> pem(bundle).certificates())
                            .getMessage());
        }
    }

    @Test
    void readsAFileAsWindowsWritesItAndRefusesUtf16AndAHugeOne() throws Exception {
        Files.writeString(folder.resolve("ca.pem"), "\ufeff" + CA.replace("\n", "\r\n"));
        assertEquals(List.of(), files().load().warnings());
        Files.writeString(folder.resolve("ca.pem"), CA, StandardCharsets.UTF_16);
        String utf16 = String.valueOf(
                assertThrows(CredentialsException.class, () -> files().load()).getMessage());
        assertTrue(utf16.contains("ca.pem cannot be read: UTF-16"), utf16);
        Files.write(folder.resolve("ca.pem"), new byte[5_000_000]);
        String message = String.valueOf(
                assertThrows(CredentialsException.class, () -> files().load()).getMessage());
        assertTrue(message.contains("ca.pem is larger than the limit of 4 MiB"), message);
    }

    @Test
    void acceptsEveryFormOfKeyThatOpensslAndCfsslWrite() throws Exception {
        for (String key : List.of(CLIENT_KEY_PKCS8, CLIENT_KEY_SEC1, CLIENT_KEY_SEC1_AFTER_PARAMETERS)) {
            load(CA, CLIENT_CERTIFICATE, key);
        }
        // etcd cannot read this one either.
        assertRefused("key.pem", CLIENT_KEY_SEC1_WITHOUT_CURVE, "a private key that is incomplete");
        load(CA, RSA_CERTIFICATE, RSA_KEY_PKCS8);
        load(CA, RSA_CERTIFICATE, RSA_KEY_PKCS1);
        load(CA, ED25519_CERTIFICATE, ED25519_KEY);
    }

    @Test
    void acceptsABundleOfAuthoritiesAndAChainWithRemarksAndForeignLineEnds() throws Exception {
        String bundle = "# ours\n" + CA + "\n--- the other one ---\n" + OTHER_CA;
        String chain = CLIENT_CERTIFICATE + CA;
        assertEquals(2, pem(bundle.replace("\n", "\r\n")).certificates().size());
        assertEquals(List.of(), load(bundle, chain, CLIENT_KEY_SEC1).warnings());
    }

    @Test
    void offersNothingButHttp11AndChecksNames() throws Exception {
        SSLEngine engine = files().load().engineFor(Port.CLIENT, "127.0.0.1", 2379);
        assertEquals(List.of("http/1.1"), List.of(engine.getSSLParameters().getApplicationProtocols()));
        assertEquals("HTTPS", engine.getSSLParameters().getEndpointIdentificationAlgorithm());
    }

    @Test
    void reportsWhenEachCertificateExpiresAndWarnsOfAnExpiredOne() throws Exception {
        Credentials credentials = load(CA + OTHER_CA, EXPIRED_CERTIFICATE, CLIENT_KEY_PKCS8);
        String ca = folder.resolve("ca.pem").toString();
        String client = folder.resolve("cert.pem").toString();
        Instant end = Instant.parse("2021-01-01T00:00:00Z");

        List<Expiry> expiries = credentials.expiries();
        assertEquals(
                List.of(ca, ca, client),
                expiries.stream().map(Expiry::file).sorted().toList());
        assertTrue(expiries.contains(new Expiry(client, end)), expiries.toString());
        String warning = "the certificate of 'CN=expired client' in " + client + " expired on " + end;
        assertEquals(List.of(warning), credentials.warnings());
        assertEquals(List.of(), Credentials.none().expiries());
    }

    @Test
    void namesTheFileAndWhatIsWrongWithIt() throws IOException {
        assertRefused("ca.pem", "", "ca.pem contains no PEM certificate");
        assertRefused("ca.pem", SERVER_KEY, "ca.pem contains no PEM certificate, only EC PRIVATE KEY");
        assertRefused("ca.pem", block("CERTIFICATE", "AAAA"), "ca.pem contains an unreadable certificate");
        assertRefused(
                "cert.pem", CA + CLIENT_CERTIFICATE, "must be the client certificate, followed by its intermediates");
        assertRefused("key.pem", CLIENT_CERTIFICATE, "key.pem contains no PEM private key, only CERTIFICATE");
        assertRefused("key.pem", SERVER_KEY, "does not belong to the certificate");
        assertRefused("key.pem", RSA_KEY_PKCS1, "does not belong to the certificate");
        String encrypted = "key.pem contains an encrypted private key";
        assertRefused("key.pem", block("ENCRYPTED PRIVATE KEY", "MIHs"), encrypted);
        assertRefused("key.pem", block("EC PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\n\nQnf6"), encrypted);
        Files.delete(folder.resolve("ca.pem"));
        assertRefused("ca.pem does not exist");
        Files.createDirectory(folder.resolve("ca.pem"));
        assertRefused("ca.pem is a directory");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "MA==", "MAA=", "MIA=", "MIR/////", "MIT/////", "MCUCAQEEIA==", "oA==", "!!"})
    void refusesATruncatedKey(String base64) {
        assertThrows(CredentialsException.class, pem(block("EC PRIVATE KEY", base64))::privateKey);
    }

    @Test
    void keepsTheContextWhileTheFilesAreTheSameAndReportsABrokenRotationUntilItIsRepaired() throws Exception {
        CredentialFiles files = files();
        Credentials first = files.load();
        assertSame(first, files.load());

        Files.writeString(folder.resolve("cert.pem"), RSA_CERTIFICATE);
        assertThrows(CredentialsException.class, files::load);
        assertThrows(CredentialsException.class, files::load);
        writeValidFiles();
        assertSame(first, files.load());

        settings.useTls(folder, CA, RSA_CERTIFICATE, RSA_KEY_PKCS8);
        Credentials second = files.load();
        assertNotSame(first, second);
        assertSame(second, files.load());
    }

    @Test
    void noTlsContextIsMadeAndNoCertificateReadForPlainHttp() throws Exception {
        settings.set("clientScheme", "http");
        Optional<Path> missing = Optional.of(folder.resolve("missing"));
        settings.set("tls.client.caFile", missing)
                .set("tls.client.certFile", missing)
                .set("tls.client.keyFile", missing);
        Credentials credentials = files().load();
        assertThrows(IllegalStateException.class, () -> credentials.engineFor(Port.CLIENT, "127.0.0.1", 2379));
    }

    @Test
    void readsAPasswordWithoutItsLineEndAndNeverPrintsIt() throws Exception {
        settings.set("clientScheme", "http");
        Path password = Files.writeString(folder.resolve("password"), " pass wörd \n");
        settings.set("login.username", Optional.of("root")).set("login.passwordFile", Optional.of(password));
        Credentials.Login login = files().load().login().orElseThrow();
        assertEquals(new Credentials.Login("root", " pass wörd "), login);
        assertEquals("root", login.toString());
        Files.writeString(password, "\ufeff pass wörd \r\n");
        assertEquals(Optional.of(login), files().load().login());
        Files.writeString(password, " pass wörd \n", StandardCharsets.ISO_8859_1);
        assertRefused("password is not text in UTF-8");
        assertRefused("password", "\n", "password is empty");
    }

    private void assertRefused(String file, String content, String message) throws IOException {
        writeValidFiles();
        Files.writeString(folder.resolve(file), content);
        assertRefused(message);
    }

    private void assertRefused(String message) {
        String said = assertThrows(CredentialsException.class, files()::load).toString();
        assertTrue(said.contains(message) && said.contains(folder.toString()), said);
    }

    private Credentials load(String ca, String certificate, String key) throws IOException, CredentialsException {
        settings.useTls(folder, ca, certificate, key);
        return files().load();
    }

    private CredentialFiles files() {
        return new CredentialFiles(settings.build());
    }

    @Test
    void refusesAKeyThatIsNestedWithoutEnd() {
        String body = Base64.getMimeEncoder().encodeToString(HexFormat.of().parseHex("3080".repeat(100_000)));
        Pem pem = new Pem(
                Path.of("test.pem"), "-----BEGIN EC PRIVATE KEY-----\n" + body + "\n-----END EC PRIVATE KEY-----");
        assertEquals(
                "the file test.pem contains a private key that is incomplete, or of an unsupported type",
                assertThrows(CredentialsException.class, pem::privateKey).getMessage());
    }
}
