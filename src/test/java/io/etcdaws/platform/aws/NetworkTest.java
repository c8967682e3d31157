package io.etcdaws.platform.aws;

import static io.etcdaws.ScriptedServer.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.TestProxy;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.etcd.credentials.PemFixtures;
import io.etcdaws.platform.http.AddressChooser;
import io.etcdaws.platform.http.NetworkRoute;
import io.etcdaws.platform.http.PooledHttp;
import io.etcdaws.platform.http.ProxyServer;
import io.etcdaws.platform.http.UnreachableServerException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Proxies, private authorities and IPv6. Only the proxy knows the name {@code aws.test}. */
@Tag("thorough")
class NetworkTest extends HttpFixture {
    /** No other test listens here, so a port that was free at ::1 is also free at this address. */
    private static final String UNUSED_IPV4 = "127.0.0.250";

    @AutoClose
    private final TestProxy proxy = new TestProxy("127.0.0.1");

    @AutoClose
    private final ScriptedServer secure =
            ScriptedServer.tls(PemFixtures.serverContext()).otherwise(text("secure"));

    private final List<X509Certificate> authority = List.of((X509Certificate) CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(PemFixtures.CA.getBytes(UTF_8))));

    NetworkTest() throws Exception {}

    private NetworkRoute through(int port, String password) {
        Optional<ProxyServer> server = Optional.of(new ProxyServer(
                HostAddress.parse("localhost"),
                port,
                Optional.of(new ProxyServer.Login(TestProxy.USER, password)),
                "A_PROXY"));
        return new NetworkRoute(server, server, List.of(), authority);
    }

    private static CompletionStage<String> fetch(NetworkRoute network, String url) {
        return new PooledHttp(KIT.system(), TestSettings.TIMEOUT, network)
                .send(HttpRequest.GET(url), 1000)
                .thenApply(response -> response.body().utf8String());
    }

    private static AwsCallException failure(NetworkRoute network, String url) {
        return AwsCallException.from(
                "s3:GetObject", assertFails(fetch(network, url), UnreachableServerException.class));
    }

    @Test
    void tunnelsHttpsThroughTheProxyAndKeepsItsLoginFromTheServer() {
        assertEquals(
                "secure", get(fetch(through(proxy.port(), TestProxy.PASSWORD), "https://aws.test:" + secure.port())));
        assertEquals(List.of("CONNECT aws.test:" + secure.port()), proxy.asked());
        assertEquals(Optional.empty(), secure.requests().getFirst().header("Proxy-Authorization"));
    }

    @Test
    void sendsPlainRequestsToTheProxyWithTheirWholeUrl() {
        server.on("GET /a", text("plain"));
        String url = "http://aws.test:" + server.port() + "/a?b=c";
        assertEquals("plain", get(fetch(through(proxy.port(), TestProxy.PASSWORD), url)));
        assertEquals(List.of("GET " + url), proxy.asked());
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void namesAProxyThatFails(String scheme) {
        String named = "through the proxy localhost:" + proxy.port() + " (A_PROXY)";
        AwsCallException wrongLogin = failure(through(proxy.port(), "mistyped"), scheme + "://aws.test");
        assertSays(wrongLogin, named, "407", "user and password in A_PROXY");
        assertFalse(wrongLogin.getMessage().contains("mistyped"));
        assertSays(
                failure(through(proxy.port(), TestProxy.PASSWORD), scheme + "://forbidden.test"),
                named,
                "403",
                "NO_PROXY");
        assertSays(
                failure(through(ScriptedServer.refusingPort(), ""), scheme + "://aws.test"),
                "through the proxy",
                "refused");
    }

    @Test
    void trustsAPrivateAuthorityOnlyIfItIsConfigured() {
        String url = "https://localhost:" + secure.port();
        AwsCallException untrusted = failure(NetworkRoute.DIRECT, url);
        assertSays(untrusted, "the certificate of " + url + " is not trusted", "AWS_CA_BUNDLE");
        assertFalse(untrusted.getMessage().contains("NAT gateway"));

        assertEquals(
                "secure", get(fetch(new NetworkRoute(Optional.empty(), Optional.empty(), List.of(), authority), url)));
    }

    @Test
    void verifiesTheNameOfAServerBehindTheProxy() {
        assertSays(
                failure(through(proxy.port(), TestProxy.PASSWORD), "https://other.test:" + secure.port()),
                "is not trusted",
                "other.test");
    }

    @ParameterizedTest
    @CsvSource({UNUSED_IPV4 + ", ::1", "::1, " + UNUSED_IPV4})
    void choosesTheAddressFamilyThatAcceptsConnections(String firstText, String secondText) throws Exception {
        InetAddress first = InetAddress.getAllByName(firstText)[0];
        InetAddress second = InetAddress.getAllByName(secondText)[0];
        AddressChooser chooser = new AddressChooser(KIT.system(), TestSettings.TIMEOUT);
        List<InetAddress> both = List.of(first, second);
        try (ScriptedServer ipv6 = ScriptedServer.ipv6()) {
            assertEquals(InetAddress.getAllByName("::1")[0], get(chooser.choose(both, ipv6.port())));
        }
        try (ServerSocket ipv4 = new ServerSocket(0, 50, InetAddress.getAllByName(UNUSED_IPV4)[0])) {
            assertEquals(ipv4.getInetAddress(), get(chooser.choose(both, ipv4.getLocalPort())));
        }
        assertEquals(first, get(chooser.choose(both, ScriptedServer.refusingPort())));
    }

    @Test
    void triesEachAddressOfOneFamily() throws Exception {
        InetAddress open = InetAddress.getAllByName(UNUSED_IPV4)[0];
        List<InetAddress> all =
                List.of(InetAddress.getAllByName("127.0.0.251")[0], InetAddress.getAllByName("127.0.0.252")[0], open);

        try (ServerSocket last = new ServerSocket(0, 50, open)) {
            assertEquals(
                    open, get(new AddressChooser(KIT.system(), TestSettings.TIMEOUT).choose(all, last.getLocalPort())));
        }
    }

    /** As an IPv4 route without a NAT gateway does. */
    @Test
    void doesNotWaitForAnAddressFamilyThatDropsConnections() throws Exception {
        InetAddress ipv4 = InetAddress.getAllByName(UNUSED_IPV4)[0];
        InetAddress ipv6 = InetAddress.getAllByName("::1")[0];
        try (ScriptedServer open = ScriptedServer.ipv6();
                ServerSocket dropping = new ServerSocket(open.port(), 1, ipv4)) {
            fillBacklog(dropping);
            AddressChooser patient = new AddressChooser(KIT.system(), Duration.ofDays(1));
            assertEquals(
                    ipv6,
                    patient.choose(List.of(ipv4, ipv6), open.port())
                            .toCompletableFuture()
                            .get(1, TimeUnit.MINUTES));
        }
    }

    private static void fillBacklog(ServerSocket server) throws IOException {
        while (true) {
            try (Socket socket = new Socket()) {
                socket.connect(server.getLocalSocketAddress(), 200);
            } catch (SocketTimeoutException _) {
                return;
            }
        }
    }

    @Test
    void callsStsThroughTheProxyAndRenewsItsCredentials(@TempDir Path directory) throws IOException {
        setProperty("aws.webIdentityTokenFile", Files.writeString(directory.resolve("token"), "jwt"));
        setProperty("aws.roleArn", "arn:aws:iam::123456789012:role/etcd");
        setProperty("aws.region", "eu-west-1");
        setProperty("aws.endpointUrlSts", "https://aws.test:" + secure.port());
        setProperty("aws.ec2MetadataServiceEndpoint", server.url());
        settings.set("network", through(proxy.port(), TestProxy.PASSWORD));
        OffloadedCredentials credentials = new OffloadedCredentials(KIT.system(), settings.build());

        secure.on("POST /", StsAnswers.webIdentity("ASIA1", Instant.now().plusSeconds(30)));
        assertEquals("ASIA1", get(credentials.resolveIdentity()).accessKeyId());
        assertEquals(List.of("CONNECT aws.test:" + secure.port()), proxy.asked());
        assertTrue(secure.asked().getFirst().contains("Action=AssumeRoleWithWebIdentity"), secure.asked()::toString);

        secure.on("POST /", StsAnswers.webIdentity("ASIA2", Instant.now().plusSeconds(3600)));
        await().until(() -> get(credentials.resolveIdentity()).accessKeyId().equals("ASIA2"));
    }
}
