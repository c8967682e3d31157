package io.etcdaws.node.rules.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdConfigFileOptionsTest {
    private static final Set<String> KNOWN =
            Set.of(("heartbeat-interval grpc-keepalive-interval cert-file allowed-cn cipher-suites version"
                            + " client-transport-security peer-transport-security skip-client-san-verification next-key discovery-config token")
                    .split(" "));
    private static final Set<String> FLAGS = Set.of(
            "heartbeat-interval",
            "grpc-keepalive-interval",
            "cert-file",
            "peer-cert-file",
            "peer-cert-allowed-cn",
            "cipher-suites");

    private static EtcdConfigFileOptions of(String key, String value) {
        Set<String> flags = new HashSet<>(EtcdConfigFileOptions.flagsToCheck(Set.of(key)));
        flags.retainAll(FLAGS);
        return EtcdConfigFileOptions.of("/f", Map.of(key, value), KNOWN, flags);
    }

    @ParameterizedTest
    @CsvSource({
        "heartbeat-interval, heartbeat-interval=5",
        "grpc-keepalive-interval, grpc-keepalive-interval=5ns",
        "client-transport-security.cert-file, cert-file=5",
        "peer-transport-security.cert-file, peer-cert-file=5",
        "peer-transport-security.allowed-cn, peer-cert-allowed-cn=5",
        "discovery-config.token, discovery-config.token=5"
    })
    void aKeyBecomesItsFlag(String key, String flag) {
        assertEquals(
                List.of(flag),
                of(key, "5").options().stream()
                        .map(it -> it.name() + "=" + it.value())
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cert-file",
                "peer-cert-file",
                "allowed-cn",
                "version",
                "unknown-key",
                "client-transport-security.cipher-suites"
            })
    void aKeyThatEtcdDoesNotReadThereIsLeftOut(String key) {
        assertEquals(new EtcdConfigFileOptions(List.of(), List.of(key + " in /f"), List.of()), of(key, "5"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "client-transport-security.allowed-cn",
                "client-transport-security.skip-client-san-verification",
                "peer-transport-security.next-key",
                "next-key",
                "clienttlsinfo.crlfile"
            })
    void aKeyThatEtcdReadsWithoutAFlagIsRefusedUnlessItIsOff(String key) {
        assertTrue(of(key, "true").obstacles().toString().contains("etcd has no flag for " + key + " in /f"));
        assertEquals(List.of(), of(key, "false").obstacles());
    }
}
