package io.etcdaws.node.rules.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsSourceWriteRulesTest {
    private static final InstalledPkiFiles NEW_NODE = new InstalledPkiFiles(Map.of(), false);

    private static TlsSourceContent value(String source, String content) {
        return new TlsSourceContent(
                new TlsSource(source), content, Optional.of(content).filter(it -> !it.isEmpty()));
    }

    @ParameterizedTest
    @CsvSource({"secretsmanager:a, true", "/a.pem, true", "ssm:a, false", "s3://b/a, false", "https://b/a, false"})
    void onlyANewNodeFillsAnEmptySecretOrFile(String source, boolean writable) {
        assertEquals(writable, TlsSourceWriteRules.mayFill(value(source, ""), NEW_NODE));
        assertFalse(TlsSourceWriteRules.mayFill(value(source, "x"), NEW_NODE));
        assertFalse(
                TlsSourceWriteRules.mayFill(value(source, ""), new InstalledPkiFiles(Map.of(PkiFile.CA, "x"), false)));
    }

    @Test
    void theNextVersionIsTheOneThatFb450a68Computes() {
        // echo v1 | sha256sum
        assertEquals(
                "2d27fbdf4e8ca207afbfa388ca9172fbcc6c70e534af2476b3b704f87debadcf",
                TlsSourceWriteRules.nextVersion(value("secretsmanager:a", "v1")));
    }

    @Test
    void theReplacedVersionOfASecretIsAStaleAnswer() {
        TlsSourceContent replaced = value("secretsmanager:a", "v1");
        assertTrue(TlsSourceWriteRules.isStale(replaced, replaced));
        assertTrue(TlsSourceWriteRules.isStale(value("secretsmanager:a", ""), replaced));
        assertFalse(TlsSourceWriteRules.isStale(value("secretsmanager:a", "v2"), replaced));
        assertFalse(TlsSourceWriteRules.isStale(value("/a.pem", ""), value("/a.pem", "")));
    }

    @ParameterizedTest
    @CsvSource({"ssm:a, a", "ssm:a/b, /a/b", "ssm:/a/b, /a/b", "secretsmanager:arn:aws:a/b, arn:aws:a/b"})
    void onlyAParameterWithASlashStartsWithOne(String source, String name) {
        assertEquals(name, new TlsSource(source).name());
    }
}
