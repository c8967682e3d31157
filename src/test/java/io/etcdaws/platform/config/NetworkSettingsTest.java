package io.etcdaws.platform.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.etcd.credentials.PemFixtures;
import io.etcdaws.platform.http.NetworkRoute;
import io.etcdaws.platform.http.ProxyServer;
import io.etcdaws.platform.http.ProxyServer.Login;
import io.etcdaws.platform.os.ShellWordSplitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkSettingsTest {
    /** Names with a dot are properties, and the others variables. */
    private static NetworkRoute load(String assignments) {
        Map<String, String> environment = new HashMap<>();
        Properties properties = new Properties();
        for (String word : ShellWordSplitter.split(assignments)) {
            String[] pair = word.split("=", 2);
            if (pair[0].contains(".")) {
                properties.setProperty(pair[0], pair[1]);
            } else {
                environment.put(pair[0], pair[1]);
            }
        }
        return new NetworkSettings(environment, properties).load(List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HTTPS_PROXY=http://p:3128/                           | true  | the proxy p:3128 (HTTPS_PROXY)
            HTTPS_PROXY=p:3128                                   | true  | the proxy p:3128 (HTTPS_PROXY)
            HTTPS_PROXY=HTTP://my_proxy                          | true  | the proxy my_proxy:80 (HTTPS_PROXY)
            HTTPS_PROXY=http://[fd00::1]:8080                    | true  | the proxy [fd00:0:0:0:0:0:0:1]:8080 (HTTPS_PROXY)
            HTTPS_PROXY=p:1 https_proxy=q:2                      | true  | the proxy q:2 (https_proxy)
            HTTPS_PROXY=p:1 https_proxy=                         | true  | the proxy p:1 (HTTPS_PROXY)
            HTTPS_PROXY=p:1 https.proxyHost=q https.proxyPort=2  | true  | the proxy q:2 (https.proxyHost)
            https.proxyHost=q                                    | true  | the proxy q:443 (https.proxyHost)
            HTTPS_PROXY=p:1                                      | false | none
            HTTP_PROXY=p:1                                       | true  | none
            http_proxy=p:1                                       | false | the proxy p:1 (http_proxy)
            http.proxyHost=q                                     | false | the proxy q:80 (http.proxyHost)
            NO_PROXY=only/read/with/a/proxy                      | true  | none
            """)
    void choosesTheProxyByTheSchemeOfTheEndpoint(String assignments, boolean https, String expected) {
        Optional<ProxyServer> proxy = load(assignments).proxyFor(https, HostAddress.parse("s3.example"), 443);
        assertEquals(expected, proxy.map(ProxyServer::toString).orElse("none"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            NO_PROXY=*                           ; s3.example.com ; true
            NO_PROXY=example.com                 ; s3.example.com ; true
            no_proxy=.Example.com                ; example.com    ; true
            NO_PROXY=*.example.com               ; s3.example.com ; true
            NO_PROXY=ample.com                   ; s3.example.com ; false
            NO_PROXY="a, <local> ,,example.com." ; example.com    ; true
            NO_PROXY=example.com:443             ; s3.example.com ; true
            NO_PROXY=example.com:9000            ; s3.example.com ; false
            NO_PROXY=10.0.0.1                    ; 10.0.0.1       ; true
            NO_PROXY=0.1                         ; 10.0.0.1       ; false
            NO_PROXY=10.*                        ; 10.0.0.1       ; true
            NO_PROXY=10.0.0.0/9                  ; 10.127.0.1     ; true
            NO_PROXY=10.0.0.0/9                  ; 10.128.0.1     ; false
            NO_PROXY=0.0.0.0/0                   ; example.com    ; false
            NO_PROXY=0.0.0.0/0                   ; fd00::1        ; false
            NO_PROXY=fd00::/8                    ; fd12::1        ; true
            NO_PROXY=fd00::1                     ; fd00:0::1      ; true
            NO_PROXY=[fd00::1]:443               ; fd00::1        ; true
            http.nonProxyHosts=a|*.example.com   ; s3.example.com ; true
            http.nonProxyHosts=example.com       ; s3.example.com ; false
            http.nonProxyHosts=[fd00::1]         ; fd00::1        ; true
            NO_PROXY=                            ; localhost      ; true
            NO_PROXY=                            ; 127.1.2.3      ; true
            NO_PROXY=                            ; ::1            ; true
            """)
    void callsTheListedServersAndThisMachineDirectly(String list, String host, boolean direct) {
        assertEquals(
                direct,
                load("HTTPS_PROXY=p:1 " + list)
                        .proxyFor(true, HostAddress.parse(host), 443)
                        .isEmpty());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HTTPS_PROXY=http://me:se%40cret+@p:1                            | se@cret+
            HTTPS_PROXY=me:se@c:r/et@p:1                                    | se@c:r/et
            https.proxyHost=p https.proxyUser=me https.proxyPassword=secret | secret
            """)
    void readsTheLoginAndNeverShowsThePassword(String assignments, String password) {
        NetworkRoute network = load(assignments);
        assertEquals(
                Optional.of(new Login("me", password)), network.httpsProxy().flatMap(ProxyServer::login));
        String shown = network
                + network.describeProxies().orElseThrow()
                + network.httpsProxy().orElseThrow().login();
        assertFalse(shown.contains(password), shown);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HTTPS_PROXY=https://me:secret@p:1        | HTTPS_PROXY must be a URL
            http_proxy=socks5://me:secret@p:1        | http_proxy must be a URL
            HTTPS_PROXY=http://me:secret@p:99999     | HTTPS_PROXY must be a URL
            HTTPS_PROXY=http://me:secret%@p:1        | %25 for a percent sign
            HTTPS_PROXY=http://me:secret             | HTTPS_PROXY must be a URL
            HTTPS_PROXY=http://p:1/proxy.pac         | HTTPS_PROXY must be a URL
            https.proxyHost=me:secret@p              | https.proxyHost must be a host name
            https.proxyHost=p https.proxyPort=x      | https.proxyPort a port
            HTTPS_PROXY=p:1 NO_PROXY=a,10.0.0.0/33   | NO_PROXY contains '10.0.0.0/33'
            HTTPS_PROXY=p:1 NO_PROXY=http://s3       | NO_PROXY contains 'http://s3'
            """)
    void refusesAnInvalidValueWithoutShowingThePassword(String assignments, String expected) {
        String message = String.valueOf(assertThrows(ConfigurationException.class, () -> load(assignments))
                .getMessage());
        assertTrue(message.contains(expected), message);
        assertFalse(message.contains("secret"), message);
    }

    private static Settings withBundle(Path file) {
        return Settings.load(Defaults.PERIODIC_MODE, Map.of("AWS_CA_BUNDLE", file.toString()));
    }

    @Test
    void readsABundleWithCommentsAndFindsItUnchangedAtAReload(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(directory.resolve("ca.pem"), ("# Our authority\n" + PemFixtures.CA + "\n").repeat(2));
        assertEquals(2, withBundle(file).aws().network().authorities().size());
        assertEquals(withBundle(file), withBundle(file));
    }

    @ParameterizedTest
    @CsvSource({", a readable file", "'', one or more certificates", "some text, one or more certificates"})
    void refusesABundleWithoutCertificates(String content, String expected, @TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("ca.pem");
        if (content != null) {
            Files.writeString(file, content);
        }
        String message = String.valueOf(assertThrows(ConfigurationException.class, () -> withBundle(file))
                .getMessage());
        assertTrue(
                message.contains(file + "' (environment variable AWS_CA_BUNDLE)") && message.contains(expected),
                message);
    }
}
