package io.etcdaws.etcd;

import static io.etcdaws.etcd.PemFixtures.CA;
import static io.etcdaws.etcd.PemFixtures.OTHER_CA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerState.Rejected;
import io.etcdaws.membership.PeerState.Serving;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpEtcdClientTlsTest {
    @TempDir
    Path folder;

    private ScriptedServer server;

    @BeforeEach
    void start() throws Exception {
        server = Transcripts.serving(ScriptedServer.tls(PemFixtures.serverContext(), 1), "3.5.16");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void readsAnEtcdThatRequiresAClientCertificate() throws Exception {
        EtcdSettings settings = settings(CA, true, false);
        Credentials credentials = new CredentialFiles(settings).load();
        assertInstanceOf(Serving.class, probe(settings, credentials, "https://127.0.0.1:" + server.port()));
        assertEquals(
                Optional.of(Pem.certificates(PemFixtures.SERVER_CERTIFICATE)
                        .get(0)
                        .getNotAfter()
                        .toInstant()),
                credentials.expiryAt("127.0.0.1"));
        assertEquals(Optional.empty(), credentials.expiryAt("127.0.0.2"));
    }

    @Test
    void isRejectedWithoutAClientCertificate() throws Exception {
        assertRejected("", CA, false, "https://127.0.0.1:" + server.port());
    }

    @Test
    void trustsOnlyItsOwnAuthorities() throws Exception {
        assertRejected("TLS", OTHER_CA, true, "https://127.0.0.1:" + server.port());
    }

    @Test
    void trustsEveryAuthorityOfABundle() throws Exception {
        assertInstanceOf(Serving.class, probe(OTHER_CA + CA, true, false, "https://127.0.0.1:" + server.port()));
    }

    @Test
    void checksTheNameOfTheServerUnlessToldNotTo() throws Exception {
        try (ScriptedServer other = Transcripts.serving(ScriptedServer.tls(PemFixtures.serverContext(), 2), "3.5.16")) {
            String url = "https://127.0.0.2:" + other.port();
            assertRejected("No subject alternative names matching IP address 127.0.0.2", CA, true, url);
            assertInstanceOf(Serving.class, probe(CA, true, true, url));
            assertInstanceOf(Serving.class, probe(OTHER_CA, true, true, url));
        }
    }

    @Test
    void aWrongSchemeIsRejectedInBothDirections() throws Exception {
        assertRejected("", CA, true, "http://127.0.0.1:" + server.port());
        try (ScriptedServer plain = Transcripts.serving(ScriptedServer.start(), "3.5.16")) {
            assertRejected("", CA, true, "https://127.0.0.1:" + plain.port());
        }
    }

    private void assertRejected(String why, String ca, boolean withCertificate, String url) throws Exception {
        Rejected seen = assertInstanceOf(Rejected.class, probe(ca, withCertificate, false, url));
        assertTrue(seen.detail().contains(why), seen.detail());
    }

    private PeerState probe(String ca, boolean withCertificate, boolean insecure, String url) throws Exception {
        EtcdSettings settings = settings(ca, withCertificate, insecure);
        return probe(settings, new CredentialFiles(settings).load(), url);
    }

    private static PeerState probe(EtcdSettings settings, Credentials credentials, String url) {
        return HttpEtcdClientFixture.await(
                HttpEtcdClient.create(HttpEtcdClientFixture.KIT.system(), settings, credentials)
                        .probe(new Endpoint(Address.parse("127.0.0.1"), url, url), HttpEtcdClientFixture.PATIENT));
    }

    private EtcdSettings settings(String ca, boolean withCertificate, boolean insecure) throws IOException {
        Files.writeString(folder.resolve("ca.pem"), ca);
        Files.writeString(folder.resolve("cert.pem"), PemFixtures.CLIENT_CERTIFICATE);
        Files.writeString(folder.resolve("key.pem"), PemFixtures.CLIENT_KEY_SEC1);
        return PemFixtures.settings("https", folder, withCertificate, insecure, Optional.empty());
    }
}
