package io.etcdaws.node.rules.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OptionsFileTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "---\n# about\nname: 'it''s' # mine\nwal-dir:\nlog-outputs:\n- stderr\n- /a#b\ntls:\n  on-too: yes\n\n  url: http://a:1\n",
                "Name: it's\r\ntls: {on-too: True, url: 'http://a:1'}\r\nlog-outputs: [stderr, /a#b]\r\nwal-dir: ~\r\n",
                "name: old\nname:\n  \"it's\"\ntls:\n    on-too: on\n    url: http://a:1\n    none:\nlog-outputs:\n  - stderr\n  - '/a#b'\nwal-dir:",
                "{\"name\":\"it's\",\n\"log-outputs\":[\"stderr\",\"\\/a#b\"],\"tls\":{\"on-too\":true,\"url\":\"http://a:1\"}}"
            })
    void eachSpellingGivesTheSameValues(String text) {
        assertEquals(
                Map.of("name", "it's", "log-outputs", "stderr,/a#b", "tls.on-too", "true", "tls.url", "http://a:1"),
                SimpleYaml.parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "b: &x 1",
                "b: *x",
                "b: >-\n  text",
                "  continued",
                "b: \"\\u0041\"",
                "b: [c d]",
                "<<: {}",
                "b: [",
                "b: c: d",
                "---"
            })
    void whatCouldBeMisreadIsRefusedWithItsLine(String line) {
        assertEquals(
                "line 2",
                assertThrows(IllegalArgumentException.class, () -> SimpleYaml.parse("a: 1\n" + line))
                        .getMessage());
    }

    @Test
    void keysBecomeFlagsUnlessEtcdIgnoresThem() {
        OptionsFile file = OptionsFile.parse(
                "/f",
                """
                heartbeat-interval: 100
                grpc-keepalive-interval: 5000000000
                cert-file: /misplaced
                peer-cert-file: /misplaced
                client-transport-security: {cert-file: /c}
                peer-transport-security: {cert-file: /p, allowed-cn: [a, b]}
                """,
                Set.of(
                        "heartbeat-interval",
                        "grpc-keepalive-interval",
                        "cert-file",
                        "allowed-cn",
                        "client-transport-security",
                        "peer-transport-security"));
        assertEquals(
                List.of(
                        "heartbeat-interval=100",
                        "grpc-keepalive-interval=5000000000ns",
                        "cert-file=/c",
                        "peer-cert-file=/p",
                        "peer-cert-allowed-cn=a,b"),
                file.options().stream().map(it -> it.name() + "=" + it.value()).toList());
        assertEquals(List.of("cert-file in /f", "peer-cert-file in /f"), file.ignored());
    }
}
