package io.etcdaws.etcd;

import static io.etcdaws.etcd.PemFixtures.CA;
import static io.etcdaws.etcd.PemFixtures.CLIENT_CERTIFICATE;
import static io.etcdaws.etcd.PemFixtures.CLIENT_KEY_PKCS8;
import static io.etcdaws.etcd.PemFixtures.CLIENT_KEY_SEC1;
import static io.etcdaws.etcd.PemFixtures.CLIENT_KEY_SEC1_AFTER_PARAMETERS;
import static io.etcdaws.etcd.PemFixtures.CLIENT_KEY_SEC1_WITHOUT_CURVE;
import static io.etcdaws.etcd.PemFixtures.ED25519_CERTIFICATE;
import static io.etcdaws.etcd.PemFixtures.ED25519_KEY;
import static io.etcdaws.etcd.PemFixtures.EXPIRED_CERTIFICATE;
import static io.etcdaws.etcd.PemFixtures.OTHER_CA;
import static io.etcdaws.etcd.PemFixtures.RSA_CERTIFICATE;
import static io.etcdaws.etcd.PemFixtures.RSA_KEY_PKCS1;
import static io.etcdaws.etcd.PemFixtures.RSA_KEY_PKCS8;
import static io.etcdaws.etcd.PemFixtures.SERVER_KEY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialFilesTest {
    @TempDir
    Path folder;

    @Test
    void acceptsEveryFormOfKeyThatOpensslAndCfsslWrite() throws Exception {
        for (String key : List.of(
                CLIENT_KEY_PKCS8, CLIENT_KEY_SEC1, CLIENT_KEY_SEC1_AFTER_PARAMETERS, CLIENT_KEY_SEC1_WITHOUT_CURVE)) {
            load(CA, CLIENT_CERTIFICATE, key);
        }
        load(CA, RSA_CERTIFICATE, RSA_KEY_PKCS8);
        load(CA, RSA_CERTIFICATE, RSA_KEY_PKCS1);
        load(CA, ED25519_CERTIFICATE, ED25519_KEY);
    }

    @Test
    void acceptsABundleOfAuthoritiesAndAChainWithRemarksAndForeignLineEnds() throws Exception {
        String bundle = "# ours\n" + CA + "\n--- the other one ---\n" + OTHER_CA;
        String chain = CLIENT_CERTIFICATE + CA;
        assertEquals(2, Pem.certificates(bundle.replace("\n", "\r\n")).size());
        assertEquals(List.of(), load(bundle, chain, CLIENT_KEY_SEC1).warnings());
    }

    @Test
    void offersNothingButHttp11AndChecksNames() throws Exception {
        SSLEngine engine = load(CA, CLIENT_CERTIFICATE, CLIENT_KEY_SEC1).engineFor("127.0.0.1", 2379);
        assertEquals(List.of("http/1.1"), List.of(engine.getSSLParameters().getApplicationProtocols()));
        assertEquals("HTTPS", engine.getSSLParameters().getEndpointIdentificationAlgorithm());
    }

    @Test
    void anExpiredCertificateIsAWarningWithItsDate() throws Exception {
        Credentials credentials = load(CA, EXPIRED_CERTIFICATE, CLIENT_KEY_PKCS8);
        assertEquals(1, credentials.warnings().size());
        String warning = credentials.warnings().get(0);
        assertTrue(warning.contains("expired on 2021-01-01"), warning);
        assertTrue(warning.contains("cert.pem"), warning);
    }

    @Test
    void reportsUntilWhenEachCertificateIsValid() throws Exception {
        Credentials credentials = load(CA + OTHER_CA, EXPIRED_CERTIFICATE, CLIENT_KEY_PKCS8);
        assertEquals(
                List.of("ca.pem", "ca.pem", "cert.pem"),
                credentials.expiries().stream()
                        .map(it -> Path.of(it.file()).getFileName().toString())
                        .sorted()
                        .toList());
        assertTrue(credentials.expiries().stream()
                .anyMatch(it -> it.file().endsWith("cert.pem")
                        && it.notAfter().toString().startsWith("2021-01-01")));
        assertEquals(List.of(), Credentials.none().expiries());
    }

    @Test
    void namesTheFileAndWhatIsWrongWithIt() {
        assertRefused("ca.pem contains no PEM certificate", "", CLIENT_CERTIFICATE, CLIENT_KEY_SEC1);
        assertRefused(
                "ca.pem contains no PEM certificate, only EC PRIVATE KEY",
                SERVER_KEY,
                CLIENT_CERTIFICATE,
                CLIENT_KEY_SEC1);
        assertRefused(
                "key.pem contains no PEM private key, only CERTIFICATE", CA, CLIENT_CERTIFICATE, CLIENT_CERTIFICATE);
        assertRefused("does not belong to the certificate", CA, CLIENT_CERTIFICATE, SERVER_KEY);
        assertRefused("does not belong to the certificate", CA, CLIENT_CERTIFICATE, RSA_KEY_PKCS1);
        assertRefused(
                "must be the client certificate, followed by its intermediates",
                CA,
                CA + CLIENT_CERTIFICATE,
                CLIENT_KEY_SEC1);
        assertRefused(
                "key.pem contains an encrypted private key",
                CA,
                CLIENT_CERTIFICATE,
                block("ENCRYPTED PRIVATE KEY", "MIHs"));
        assertRefused(
                "key.pem contains an encrypted private key",
                CA,
                CLIENT_CERTIFICATE,
                block("EC PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\n\nQnf6"));
        assertRefused(
                "ca.pem contains an unreadable certificate",
                block("CERTIFICATE", "AAAA"),
                CLIENT_CERTIFICATE,
                CLIENT_KEY_SEC1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "MA==", "MAA=", "MIA=", "MIR/////", "MCUCAQEEIA==", "oA==", "!!"})
    void refusesATruncatedKey(String base64) {
        assertThrows(CredentialsException.class, () -> Pem.privateKey(block("EC PRIVATE KEY", base64)));
    }

    private static String block(String label, String content) {
        return "-----BEGIN " + label + "-----\n" + content + "\n-----END " + label + "-----\n";
    }

    @Test
    void namesAFileThatIsNotThere() {
        CredentialFiles files = new CredentialFiles(settings("https", Optional.empty()));
        String said = String.valueOf(
                assertThrows(CredentialsException.class, files::load).getMessage());
        assertTrue(said.contains("ca.pem does not exist"), said);
    }

    @Test
    void namesADirectoryInPlaceOfAFile() throws IOException {
        Files.createDirectory(folder.resolve("ca.pem"));
        CredentialFiles files = new CredentialFiles(settings("https", Optional.empty()));
        String said = String.valueOf(
                assertThrows(CredentialsException.class, files::load).getMessage());
        assertTrue(said.contains("ca.pem is a directory"), said);
    }

    @Test
    void readsTheFilesAgainAndKeepsTheContextWhileTheyAreTheSame() throws Exception {
        write(CA, CLIENT_CERTIFICATE, CLIENT_KEY_SEC1);
        CredentialFiles files = new CredentialFiles(settings("https", Optional.empty()));
        Credentials first = files.load();
        assertSame(first, files.load());
        write(CA, RSA_CERTIFICATE, RSA_KEY_PKCS8);
        Credentials second = files.load();
        assertNotSame(first, second);
        assertSame(second, files.load());
    }

    @Test
    void aBrokenRotationIsReportedUntilItIsRepaired() throws Exception {
        write(CA, CLIENT_CERTIFICATE, CLIENT_KEY_SEC1);
        CredentialFiles files = new CredentialFiles(settings("https", Optional.empty()));
        Credentials first = files.load();
        Files.writeString(folder.resolve("cert.pem"), RSA_CERTIFICATE);
        assertThrows(CredentialsException.class, files::load);
        assertThrows(CredentialsException.class, files::load);
        Files.writeString(folder.resolve("cert.pem"), CLIENT_CERTIFICATE);
        assertSame(first, files.load());
    }

    @Test
    void noTlsContextIsMadeAndNoCertificateReadForPlainHttp() throws Exception {
        Credentials credentials = new CredentialFiles(settings("http", Optional.empty())).load();
        assertThrows(IllegalStateException.class, () -> credentials.engineFor("127.0.0.1", 2379));
    }

    @Test
    void readsAPasswordWithoutItsLineEnd() throws Exception {
        Path file = folder.resolve("password");
        Files.writeString(file, " pass wörd \n");
        Credentials credentials = new CredentialFiles(settings("http", Optional.of(file))).load();
        assertEquals(Optional.of(new Credentials.Login("root", " pass wörd ")), credentials.login());
        Files.writeString(file, "\n");
        String said = String.valueOf(assertThrows(
                        CredentialsException.class,
                        () -> new CredentialFiles(settings("http", Optional.of(file))).load())
                .getMessage());
        assertTrue(said.contains("password is empty"), said);
    }

    @Test
    void neverPrintsAPassword() {
        assertEquals("root", new Credentials.Login("root", "secret").toString());
    }

    private void assertRefused(String message, String ca, String certificate, String key) {
        String said = String.valueOf(assertThrows(CredentialsException.class, () -> load(ca, certificate, key))
                .getMessage());
        assertTrue(said.contains(message), said);
        assertTrue(said.contains(folder.toString()), said);
    }

    private Credentials load(String ca, String certificate, String key) throws IOException, CredentialsException {
        write(ca, certificate, key);
        return new CredentialFiles(settings("https", Optional.empty())).load();
    }

    private void write(String ca, String certificate, String key) throws IOException {
        Files.writeString(folder.resolve("ca.pem"), ca);
        Files.writeString(folder.resolve("cert.pem"), certificate);
        Files.writeString(folder.resolve("key.pem"), key);
    }

    private EtcdSettings settings(String scheme, Optional<Path> password) {
        return PemFixtures.settings(scheme, folder, true, false, password);
    }
}
