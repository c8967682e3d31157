package io.etcdaws.node.rules.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.node.setup.SetupOptionsReader;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdOptionTranslatorTest {
    private static EtcdOptionTranslator of(String flags) {
        Map<String, String> variables = Map.of(
                "ETCD_LISTEN_PEER_URLS",
                "https://10.0.0.1:2380",
                "ETCD_LISTEN_CLIENT_URLS",
                "https://0.0.0.0:2379",
                "ETCD_NAME",
                "");
        return new EtcdOptionTranslator(
                EtcdOption.ofProcess(List.of(flags.split(" ")), variables).values(), "/srv");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --pre-vote --name a | ETCD_PRE_VOTE=true
            -quota-backend-bytes -1 | ETCD_QUOTA_BACKEND_BYTES=-1
            --max-wals 1 --max-wals=2 | ETCD_MAX_WALS=2
            --pre-vote | ETCD_AWS_ETCD_DATA_DIR=/srv/default.etcd
            --name a | ETCD_DATA_DIR=/srv/a.etcd
            --wal-dir ./.wal/ | ETCD_AWS_ETCD_WAL_DIR=/srv/.wal
            --auth-token jwt,priv-key=k,ttl=1m | ETCD_AUTH_TOKEN=jwt,priv-key=/srv/k,ttl=1m
            --log-outputs stderr,log | ETCD_AWS_ETCD_LOG_FILE=/srv/log
            --listen-peer-urls http://[::]:7001 | ETCD_AWS_ETCD_PEER_PORT=7001
            --listen-client-urls http://127.0.0.1:2379,https://10.0.0.1:2379 | ETCD_AWS_ETCD_CLIENT_SCHEME=https
            --listen-client-urls http://:4001,http://:4002 --advertise-client-urls http://a:4002 | ETCD_AWS_ETCD_CLIENT_PORT=4002
            --listen-client-http-urls https://10.0.0.1:2382 | ETCD_AWS_ETCD_CLIENT_HTTP_PORT=2382
            --trusted-ca-file /a --cert-file /s --client-cert-file /c | ETCD_AWS_ETCD_TLS_CERT_FILE=/c
            --trusted-ca-file /a --peer-trusted-ca-file /p | ETCD_AWS_ETCD_PEER_TLS_CA_FILE=/p
            --peer-client-cert-auth --peer-key-file /k | ETCD_AWS_ETCD_PEER_TLS_KEY_FILE=/k
            --initial-advertise-peer-urls https://[fd00::1]:2380 | ETCD_AWS_GROUP_IP_FAMILY=ipv6
            """)
    void anOptionGivesItsSetting(String flags, String expected) {
        List<String> settings = of(flags).settings().stream()
                .map(it -> it.name() + "=" + it.value())
                .toList();
        assertTrue(settings.contains(expected), settings::toString);
        assertEquals(List.of(), of(flags).obstacles());
    }

    @ParameterizedTest
    @CsvSource({
        "--force-new-cluster, forms a new cluster",
        "--listen-peer-urls http://localhost:2380, no other node can reach",
        "--listen-metrics-urls unix://metrics:0, only TCP ports",
        "--listen-client-urls https://0.0.0.0:443, from 1024",
        "--key-file /root/key.pem, cannot use /root/key.pem",
        "--data-dir /var/lib/, must not own /var/lib"
    })
    void whatCannotBeKeptIsNamed(String flags, String reason) {
        assertTrue(of(flags).obstacles().toString().contains(reason), of(flags).obstacles()::toString);
    }

    private static NewInstanceInstructions newInstance(String flags) {
        List<String> words = of(flags).settings().stream()
                .flatMap(it -> Stream.of(it.option(), it.name() + "=" + it.value()))
                .toList();
        return NewInstanceInstructions.of(SetupOptionsReader.of(words), "3.5.16", Map.of());
    }

    @Test
    void aNewInstanceGetsNothingThatBelongsToThisNode() {
        NewInstanceInstructions next = newInstance(
                "--name etcd1 --initial-cluster-state new --data-dir /var/lib/etcd/default --cert-file /c.pem");

        assertFalse(next.command().matches(".*(etcd1|10.0.0.1|INITIAL|ADVERTISE|default).*"), next.command());
        assertTrue(
                next.needs().toString().contains("/c.pem: a certificate for its own address"), next.needs()::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            client | https://10.0.0.1:2379,http://127.0.0.1:2379 | https://self:2379,http://127.0.0.1:2379
            client | https://10.0.0.1:2379,https://127.0.0.1:2379 | https://self:2379,https://127.0.0.1:2379
            client | https://[fd00::1]:2379 | https://self:2379
            client | https://0.0.0.0:2379 | https://0.0.0.0:2379
            client | http://10.0.0.1:2379,http://10.0.0.1:4001,http://localhost:4001 | http://self:2379,http://self:4001,http://localhost:4001
            peer | https://10.0.0.1:2380,https://10.0.1.1:2380 | https://self:2380
            metrics | https://10.0.0.1:2381,http://[::]:2382 | https://self:2381,http://[::]:2382
            """)
    void aNewInstanceListensWithTheSameSchemes(String port, String ofMember, String ofNewInstance) {
        NewInstanceInstructions next = newInstance("--listen-" + port + "-urls " + ofMember);

        assertTrue(
                List.of(next.command().replace("'", "").split(" "))
                        .contains("ETCD_LISTEN_" + port.toUpperCase(Locale.ROOT) + "_URLS=" + ofNewInstance),
                next.command());
    }
}
