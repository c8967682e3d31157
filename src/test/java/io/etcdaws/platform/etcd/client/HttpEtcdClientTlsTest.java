package io.etcdaws.platform.etcd.client;

import static io.etcdaws.platform.etcd.EtcdException.await;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.CA;
import static io.etcdaws.platform.etcd.credentials.PemFixtures.OTHER_CA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.etcd.EtcdSettings.TlsFiles;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.etcd.credentials.PemFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class HttpEtcdClientTlsTest extends HttpEtcdClientFixture {
    @TempDir
    Path folder;

    @AutoClose
    private ScriptedServer server;

    private Credentials credentials = Credentials.none();
    private String url;

    @BeforeEach
    void start() throws Exception {
        server = Transcripts.serving(ScriptedServer.tls(PemFixtures.serverContext(), 1), "3.5.16");
        url = "https://127.0.0.1:" + server.port();
        trust(CA);
    }

    @Test
    void readsAnEtcdThatRequiresAClientCertificate() throws Exception {
        assertInstanceOf(Serving.class, probe(url));
        X509Certificate shown =
                PemFixtures.pem(PemFixtures.SERVER_CERTIFICATE).certificates().getFirst();
        assertEquals(Optional.of(shown.getNotAfter().toInstant()), credentials.expiryAt("127.0.0.1"));
        assertEquals(Optional.empty(), credentials.expiryAt("127.0.0.2"));
        settings.set("tls.client.certFile", Optional.empty()).set("tls.client.keyFile", Optional.empty());
        assertRejected(probe(url));
    }

    @Test
    void trustsEveryAuthorityOfItsBundleAndNoOther() throws Exception {
        trust(OTHER_CA);
        assertRejected(probe(url), "TLS: its certificate is from the authority 'CN=");
        assertRejected(probe(url), "', which is not in /");
        trust(OTHER_CA + CA);
        assertInstanceOf(Serving.class, probe(url));
    }

    @Test
    void checksTheNameOfTheServerUnlessToldNotTo() throws Exception {
        try (ScriptedServer other = Transcripts.serving(ScriptedServer.tls(PemFixtures.serverContext(), 2), "3.5.16")) {
            url = "https://127.0.0.2:" + other.port();
            assertRejected(probe(url), "No subject alternative names matching IP address 127.0.0.2");
            settings.set("tls.insecureSkipVerify", true);
            assertInstanceOf(Serving.class, probe(url));
            trust(OTHER_CA);
            assertInstanceOf(Serving.class, probe(url));
        }
    }

    @Test
    void aWrongSchemeIsRejectedInBothDirections() throws Exception {
        assertRejected(probe("http://127.0.0.1:" + server.port()));
        Transcripts.serving(clientPort, "3.5.16");
        assertRejected(probe("https://127.0.0.1:" + clientPort.port()));
    }

    @Test
    void theAuthorityOfThePeerPortIsNotTrustedOnTheClientPort() throws Exception {
        trust(OTHER_CA);
        Path ofPeers = Files.writeString(folder.resolve("peer-ca.pem"), CA);
        settings.set("tls.peer", new TlsFiles(Optional.of(ofPeers), Optional.empty(), Optional.empty()));

        assertRejected(probe(url), "which is not in " + folder.resolve("ca.pem"));
        assertTrue(credentials.expiryAt("127.0.0.1").isPresent(), "the handshake with the peer port has succeeded");
        assertTrue(credentials.expiries().stream().anyMatch(it -> it.file().equals(ofPeers.toString())));
    }

    private void trust(String ca) throws IOException {
        settings.useTls(folder, ca, PemFixtures.CLIENT_CERTIFICATE, PemFixtures.CLIENT_KEY_SEC1);
    }

    private PeerState probe(String at) throws Exception {
        credentials = new CredentialFiles(settings.build()).load();
        client.use(credentials);
        return await(client.probe(new EtcdEndpoint(HostAddress.parse("127.0.0.1"), at, at), SettingsBuilder.TIMEOUT));
    }
}
