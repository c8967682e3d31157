package io.etcdaws.platform.etcd.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.platform.config.Defaults;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PeersFileContentTest {
    private static final InitialCluster PROMISED = new InitialCluster(
            State.EXISTING,
            "i-694fad83",
            List.of(
                    new Entry("i-694fad83", "http://10.0.0.2:2380"), //
                    new Entry("i-5fc4c9e1", "http://10.0.0.1:2380")),
            "",
            false);
    private static final InitialCluster PROXY =
            new InitialCluster(State.EXISTING, "i-0aaaaaaa", PROMISED.entries(), "", true);
    private static final Path PATH = Path.of("/etc/peers");

    @Test
    void isThePromisedFileByteForByteInEachFormat() {
        Map<PeersFileFormat, String> promised = Map.of(
                PeersFileFormat.SYSTEMD, """
                ETCD_INITIAL_CLUSTER_STATE=existing
                ETCD_NAME=i-694fad83
                ETCD_INITIAL_CLUSTER="i-5fc4c9e1=http://10.0.0.1:2380,i-694fad83=http://10.0.0.2:2380"
                """,
                PeersFileFormat.DOCKER, """
                ETCD_INITIAL_CLUSTER_STATE=existing
                ETCD_NAME=i-694fad83
                ETCD_INITIAL_CLUSTER=i-5fc4c9e1=http://10.0.0.1:2380,i-694fad83=http://10.0.0.2:2380
                """,
                PeersFileFormat.EXPORT, """
                export ETCD_INITIAL_CLUSTER_STATE="existing"
                export ETCD_NAME="i-694fad83"
                export ETCD_INITIAL_CLUSTER="i-5fc4c9e1=http://10.0.0.1:2380,i-694fad83=http://10.0.0.2:2380"
                """,
                PeersFileFormat.FLAGS, """
                --initial-cluster-state=existing
                --name=i-694fad83
                --initial-cluster=i-5fc4c9e1=http://10.0.0.1:2380,i-694fad83=http://10.0.0.2:2380
                """,
                PeersFileFormat.JSON, """
                {
                  "initial-cluster-state": "existing",
                  "name": "i-694fad83",
                  "initial-cluster": "i-5fc4c9e1=http://10.0.0.1:2380,i-694fad83=http://10.0.0.2:2380"
                }
                """,
                PeersFileFormat.ETCD_YAML, """
                initial-cluster-state: "existing"
                name: "i-694fad83"
                initial-cluster: "i-5fc4c9e1=http://10.0.0.1:2380,i-694fad83=http://10.0.0.2:2380"
                """);
        assertEquals(Set.of(PeersFileFormat.values()), promised.keySet());
        promised.forEach((format, content) -> assertEquals(content, content(PROMISED, format)));
    }

    @Test
    void holdsTheTokenOfANewCluster() {
        String content = content(toForm("blue-1234"), PeersFileFormat.SYSTEMD);

        assertTrue(content.startsWith("ETCD_INITIAL_CLUSTER_STATE=new\n"), content);
        assertTrue(content.endsWith("\nETCD_INITIAL_CLUSTER_TOKEN=blue-1234\n"), content);
    }

    @Test
    void turnsTheProxyOnInTheProxyRole() {
        assertEquals("""
                ETCD_INITIAL_CLUSTER_STATE=existing
                ETCD_NAME=i-0aaaaaaa
                ETCD_INITIAL_CLUSTER="i-5fc4c9e1=http://10.0.0.1:2380,i-694fad83=http://10.0.0.2:2380"
                ETCD_PROXY=on
                """, content(PROXY, PeersFileFormat.SYSTEMD));
        assertTrue(content(PROXY, PeersFileFormat.FLAGS).endsWith("\n--proxy=on\n"));
        assertTrue(content(PROXY, PeersFileFormat.ETCD_YAML).endsWith("\nproxy: \"on\"\n"));
        assertTrue(content(PROXY, PeersFileFormat.JSON).endsWith(",\n  \"proxy\": \"on\"\n}\n"));
    }

    @Test
    void holdsAllThatEtcdNeedsWhenExtended() {
        assertEquals("""
                ETCD_INITIAL_CLUSTER_STATE=existing
                ETCD_NAME=i-694fad83
                ETCD_INITIAL_CLUSTER="i-5fc4c9e1=http://10.0.0.1:2380,i-694fad83=http://10.0.0.2:2380"
                ETCD_DATA_DIR=/mnt/etcd
                ETCD_LISTEN_PEER_URLS=http://10.0.0.2:2380
                ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.2:2380
                ETCD_LISTEN_CLIENT_URLS=https://10.0.0.2:2379,https://127.0.0.1:2379
                ETCD_ADVERTISE_CLIENT_URLS=https://10.0.0.2:2379
                """, extended(PROMISED, PeersFileFormat.SYSTEMD, Optional.of(Path.of("/mnt/etcd"))));
    }

    @Test
    void listensEverywhereIfTheOwnHostIsANameSinceEtcdBindsToAddressesOnly() {
        String content = extended(aloneAt("https://a.example.org:2380"), PeersFileFormat.DOCKER, Optional.empty());

        assertTrue(content.contains("\nETCD_LISTEN_PEER_URLS=https://0.0.0.0:2380\n"), content);
        assertTrue(content.contains("\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://a.example.org:2380\n"), content);
        assertTrue(content.contains("\nETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:2379\n"), content);
        assertTrue(content.endsWith("\nETCD_ADVERTISE_CLIENT_URLS=https://a.example.org:2379\n"), content);
    }

    @Test
    void namesEveryPeerUrlOfTheNode() {
        InitialCluster two = aloneAt("http://[fd00::1]:2380", "http://127.0.0.2:2380");

        String content = extended(two, PeersFileFormat.FLAGS, Optional.empty());

        assertTrue(
                content.contains("\n--initial-advertise-peer-urls=http://127.0.0.2:2380,http://[fd00::1]:2380\n"),
                content);
        assertTrue(
                content.contains("\n--listen-peer-urls=http://127.0.0.2:2380,http://[fd00:0:0:0:0:0:0:1]:2380\n"),
                content);
    }

    @Test
    void givesAnExtendedProxyNothingButALoopbackPort() {
        String content = extended(PROXY, PeersFileFormat.DOCKER, Optional.empty());

        assertTrue(content.endsWith("\nETCD_PROXY=on\nETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379\n"), content);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "two words",
                "a\nETCD_X=1",
                "quo\"te",
                "it's",
                "back\\slash",
                "$HOME",
                "`id`",
                "h\u00e9",
                "*",
                "a;b"
            })
    void refusesWhatALineCannotHoldSafely(String token) {
        String message = assertRefused(toForm(token), PeersFileFormat.SYSTEMD);

        assertTrue(message.contains("ETCD_INITIAL_CLUSTER_TOKEN"), message);
        assertTrue(message.contains("json or etcd-yaml"), message);
        assertTrue(message.lines().count() == 1, message);
    }

    @Test
    void escapesInJsonWhatALineCannotHold() {
        JsonObject read = JsonParser.parseString(content(toForm("two \"words\"\n\u00e9"), PeersFileFormat.JSON))
                .getAsJsonObject();

        assertEquals("two \"words\"\n\u00e9", read.get("initial-cluster-token").getAsString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a,b", "a=b", "a b", "a\nb", "\u0007"})
    void refusesNamesThatWouldBreakTheInitialClusterInAnyFormat(String name) {
        assertRefused(withOther(name, "http://10.0.0.2:2380"), PeersFileFormat.ETCD_YAML);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "http://",
                "10.0.0.2:2380",
                "http://10.0.0.2",
                "http://10.0.0.2:2380,http://x:1",
                "http://a b:1"
            })
    void refusesInvalidPeerUrls(String url) {
        assertRefused(withOther("other", url), PeersFileFormat.JSON);
    }

    @ParameterizedTest
    @EnumSource(PeersFileFormat.class)
    void refusesAClusterThatDoesNotHoldTheNode(PeersFileFormat format) {
        InitialCluster without = new InitialCluster(State.NEW, "i-0aaaaaaa", PROMISED.entries(), "", false);
        InitialCluster empty = new InitialCluster(State.NEW, "i-0aaaaaaa", List.of(), "", false);

        assertRefused(without, format);
        assertRefused(empty, format);
    }

    private static String content(InitialCluster cluster, PeersFileFormat format) {
        var settings = Defaults.PEERS_FILE.with("path", PATH).with("format", format);
        return PeersFileContent.of(cluster, settings.build());
    }

    private static String extended(InitialCluster cluster, PeersFileFormat format, Optional<Path> dataDirectory) {
        var settings = Defaults.PEERS_FILE
                .with("path", PATH)
                .with("format", format)
                .with("extended", true)
                .with("clientScheme", "https")
                .with("dataDirectory", dataDirectory);
        return PeersFileContent.of(cluster, settings.build());
    }

    private static String assertRefused(InitialCluster cluster, PeersFileFormat format) {
        return assertThrows(InvalidPeersFileValueException.class, () -> content(cluster, format))
                .toString();
    }

    private static InitialCluster withOther(String name, String url) {
        List<Entry> entries = List.of(new Entry("me", "http://10.0.0.1:2380"), new Entry(name, url));
        return new InitialCluster(State.EXISTING, "me", entries, "", false);
    }

    private static InitialCluster aloneAt(String... urls) {
        List<Entry> entries = Stream.of(urls).map(url -> new Entry("a", url)).toList();
        return new InitialCluster(State.NEW, "a", entries, "", false);
    }

    private static InitialCluster toForm(String token) {
        return new InitialCluster(State.NEW, PROMISED.name(), PROMISED.entries(), token, false);
    }
}
