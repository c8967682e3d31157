package io.etcdaws.node.rules.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientEndpointsTest {
    private static final String FILE = """
            ETCD_INITIAL_CLUSTER_STATE=existing
            ETCD_INITIAL_CLUSTER="i-2=https://[fd00::2]:2380,i-1=https://10.0.0.1:2380,i-1=https://10.0.0.1:7001"
            """;

    private static ClientEndpoints in(String file) {
        return ClientEndpoints.of(PeersFileMembers.in(file).hosts(), Optional.empty(), "2379");
    }

    @Test
    void eachFormatMatchesItsConsumer() {
        String joined = "https://10.0.0.1:2379,https://[fd00::2]:2379";
        assertEquals(
                "https://10.0.0.1:2379\nhttps://[fd00::2]:2379\n",
                EndpointsFormat.parse("plain").render(in(FILE)));
        assertEquals(
                "export ETCDCTL_ENDPOINTS=" + joined + "\n",
                EndpointsFormat.parse("etcdctl").render(in(FILE)));
        assertEquals(
                "--etcd-servers=" + joined + "\n",
                EndpointsFormat.parse("kube-apiserver").render(in(FILE)));
        assertEquals(
                "ETCDCTL_ENDPOINTS=" + joined + "\nETCD_SERVERS=--etcd-servers=" + joined
                        + "\nETCD_GATEWAY_ENDPOINTS=10.0.0.1:2379,[fd00::2]:2379\n",
                EndpointsFormat.parse("env").render(in(FILE)));
    }

    @Test
    void everyWayToSaveThePeersFileGivesTheSameEndpoints() {
        List<String> forms = List.of(
                FILE.replace("\"", ""),
                FILE.replace('"', '\''),
                FILE.replace("ETCD_", "export ETCD_"),
                FILE.replace("ETCD_", "  ETCD_").replace("=\"", " = \""),
                FILE.replace("\n", "\r\n"),
                FILE.strip(),
                FILE.replace("ETCD_INITIAL_CLUSTER=", "--initial-cluster="),
                FILE.replace("ETCD_INITIAL_CLUSTER=", "initial-cluster: "),
                FILE.replace("ETCD_INITIAL_CLUSTER=", "\"initial-cluster\": ").replace("\n", ",\n"),
                "\uFEFF" + FILE.substring(FILE.indexOf('\n') + 1),
                FILE + "# ETCD_INITIAL_CLUSTER=i-9=http://10.0.0.9:2380\n");
        for (String form : forms) {
            assertEquals(in(FILE), in(form), form);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$(id)",
                "`id`",
                "a;id;",
                "a\tid #",
                "a&b",
                "a'b",
                "a\"b",
                "a\\b",
                "-a",
                "[::1",
                "ä",
                "",
                "a\u001b[2J",
                "a\u0085b"
            })
    void aHostThatMeansSomethingToAShellIsRefused(String host) {
        for (String before : List.of("", "i-1=http://10.0.0.1:2380,")) {
            String file = "ETCD_INITIAL_CLUSTER=\"" + before + "i-2=http://" + host + ":2380\"\n";
            String message =
                    assertThrows(IllegalArgumentException.class, () -> in(file)).getMessage();
            assertTrue(String.valueOf(message).matches("'[ -&(-~]*' is not a host name or address"), message);
        }
    }
}
