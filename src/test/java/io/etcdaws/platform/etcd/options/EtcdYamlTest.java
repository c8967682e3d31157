package io.etcdaws.platform.etcd.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class EtcdYamlTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "---\n# about\nname: 'it''s' # mine\nwal-dir:\nlog-outputs:\n- stderr\n- /a#b\ntls:\n  on-too: yes\n\n  url: http://a:1\n",
                "\ufeffName: it's\r\ntls: {on-too: True, url: 'http://a:1'}\r\nlog-outputs: [stderr, /a#b]\r\nwal-dir: ~\r\n",
                "name: old\nname:\n  \"it's\"\ntls:\n    on-too: on\n    url: http://a:1\n    none:\nlog-outputs:\n  - stderr\n  - '/a#b'\nwal-dir:",
                "{\"name\":\"it's\",\n\"log-outputs\":[\"stderr\",\"\\/a#b\"],\"tls\":{\"on-too\":true,\"url\":\"http://a:1\"}}",
                "{\n\t\"name\":\t\"it's\",\n\t\"log-outputs\": [\n\t\t\"stderr\", \"/a#b\"],\n\t\"tls\": {\"on-too\": true, \"url\": \"http://a:1\"}\n}",
                "name: it's\nNAME: other\nlog-outputs: [stderr, /a#b]\ntls:\n  <<: [{on-too: y}, {on-too: n, url: a}]\n  url: http://a:1\n---\nname: second"
            })
    void eachSpellingGivesTheSameValues(String text) {
        assertEquals(
                Map.of("name", "it's", "log-outputs", "stderr,/a#b", "tls.on-too", "true", "tls.url", "http://a:1"),
                EtcdYaml.parse(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            >-\\n  a,\\n  b | a, b
            a\\n  b | a b
            "a\\\\n  b" | ab
            "\\u0041" | A
            *x | 7
            1e4 | 10000
            8.5E+9 | 8500000000
            1_000 | 1000
            0x1F | 31
            010 | 8
            0o10 | 8
            -0b11 | -3
            '1e4' | 1e4
            !!str 010 | 010
            !!int "010" | 8
            10:20 | 10:20
            2026-01-01 | 2026-01-01
            oFF | oFF
            """)
    void aValueMeansWhatItMeansToEtcd(String written, String meaning) {
        assertEquals(
                meaning,
                EtcdYaml.parse("a: &x 7\nb: " + written.replace("\\n", "\n")).get("b"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"b: *x", "b: c: d", "b: !!binary QQ==", "b: !!java.lang.Object c", "b: &x {<<: *x}", "<<: 1"})
    void whatCannotBeReadIsRefusedWithItsLine(String line) {
        assertTrue(refusal("a: 1\n" + line).startsWith("line 2 "), refusal("a: 1\n" + line));
    }

    @Test
    void sizeDepthAndAliasesAreLimited() {
        for (String text : List.of(
                "a: b\n".repeat(300_000),
                "a: " + "[".repeat(10_000) + "]".repeat(10_000),
                "a: &x [b]\nc: [" + "*x, ".repeat(100) + "]",
                "a: [" + "b,".repeat(500_000) + "]",
                "a: &x " + "b".repeat(500_000) + "\nc: [" + "*x, ".repeat(1000) + "]",
                "? " + "k".repeat(500_000) + "\n: {a: 1, b: 2, c: 3}")) {
            assertEquals(
                    "it exceeds a limit: 1 MiB, also with its aliases replaced, 10000 items, 20 levels or 50 aliases",
                    refusal(text));
        }
    }

    @Test
    void utf16IsNamed() {
        String misread = new String("name: a\n".getBytes(StandardCharsets.UTF_16), StandardCharsets.UTF_8);
        assertTrue(refusal(misread).contains("UTF-16"), refusal(misread));
    }

    private static String refusal(String text) {
        return String.valueOf(assertThrows(IllegalArgumentException.class, () -> EtcdYaml.parse(text))
                .getMessage());
    }
}
