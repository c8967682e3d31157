package io.etcdaws.backup.rules.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.os.ShellWordSplitter;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeySelectionTest {
    private static KeySelection of(String... prefixes) {
        return new KeySelection(
                Optional.empty(), Stream.of(prefixes).map(KeyPrefix::parse).toList(), List.of());
    }

    @Test
    void anyKeyIsPrintedAsSafeTextThatSelectsItAgain() {
        Random random = new Random(1);
        for (int round = 0; round < 2000; round++) {
            byte[] bytes = new byte[1 + random.nextInt(6)];
            random.nextBytes(bytes);
            EtcdKey key = EtcdKey.of(bytes);

            assertTrue(key.toString().matches("(?!-)( |[^*'\\p{C}\\p{Z}])+"), key::toString);
            assertEquals(List.of(key.toString()), ShellWordSplitter.split(key.quoted()));
            assertEquals(key, EtcdKey.parse(key.toString()));
            assertEquals(List.of(key), KeyPrefix.parse(key.toString()).parts());
        }
    }

    @Test
    void typedTextIsUtf8() {
        assertEquals("gr\u00f6\\x5c$1", EtcdKey.parse("gr\u00f6\\\\$1").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a\\", "a\\n", "\\x4", "\\xzz", "a\uFFFD"})
    void refusesTextThatCouldMeanOtherKeys(String text) {
        assertThrows(IllegalArgumentException.class, () -> EtcdKey.parse(text));
        assertThrows(IllegalArgumentException.class, () -> KeyPrefix.parse(text));
    }

    @ParameterizedTest
    @CsvSource({
        "/r/*/shop/, /r/pods/shop/a, true",
        "/r/*/shop/, /r/pods/shopping/a, false",
        "/r/*/shop/, /r/services/specs/shop/a, false",
        "/r/*/*/shop/, /r/services/specs/shop/a, true",
        "/r/*/shop/, /r/\\x0a\\xff/shop/a, true",
        "/a.c, /abc, false",
        "/a\\x2a, /ab, false",
        "/a\\x2a, /a*b, true",
        "\\x5cE., \\x5cEx, false",
        "*, /anything, true"
    })
    void aStarStandsForAnyBytesButASlash(String prefix, String key, boolean matches) {
        assertEquals(matches, of(prefix).contains(EtcdKey.parse(key)));
    }

    @Test
    void theRangesHaveEachSelectedKeyOnceAndInOrder() {
        Random random = new Random(2);
        List<String> pieces = List.of("a", "b", "/", "\\xff", "\\x00", "*");
        Supplier<String> text = () -> random.ints(1 + random.nextInt(3), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
        List<EtcdKey> keys = Stream.generate(text)
                .limit(2000)
                .map(EtcdKey::parse)
                .distinct()
                .sorted()
                .toList();
        for (int round = 0; round < 500; round++) {
            KeySelection selection = new KeySelection(
                    Optional.of(EtcdKey.parse(text.get())),
                    Stream.generate(text)
                            .limit(random.nextInt(4))
                            .map(KeyPrefix::parse)
                            .toList(),
                    List.of());

            Stream<EtcdKey> read = selection.ranges().stream()
                    .flatMap(range -> keys.stream()
                            .filter(it -> it.compareTo(range.first()) >= 0
                                    && (range.end().bytes().equals("\0") || it.compareTo(range.end()) < 0)));

            assertEquals(
                    keys.stream().filter(selection::contains).toList(),
                    read.filter(selection::contains).toList(),
                    selection::toString);
        }
    }

    @Test
    void theCommandThatItPrintsHasAllItsParts() {
        KeySelection selection = new KeySelection(
                Optional.of(EtcdKey.parse("-k")),
                List.of(KeyPrefix.parse("/r/*/$x/")),
                List.of(KeyPrefix.parse("/r/pods/")));

        assertFalse(selection.contains(EtcdKey.parse("/r/pods/$x/a")));
        assertEquals(
                "etcd-aws undo '\\x2dk' --prefix '/r/*/$x/' --except /r/pods/ --revision 7 --delete-new",
                selection.undoCommand(7, true).line());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/cfg/K\u00e4se",
                "/\u8a2d\u5b9a",
                "/\u043a\u043b\u044e\u0447",
                "/\u0939\u093f\u0902",
                "5\u20ac",
                "\ud83e\uddc0"
            })
    void printableUtf8IsShownAsItIs(String text) {
        assertEquals(text, EtcdKey.parse(text).toString());
        assertEquals(text, TerminalEscaper.ofValue(EtcdKey.parse(text).toBytes()));
    }

    @ParameterizedTest
    @CsvSource({
        "a control, \\xc2\\x9b",
        "a change of direction, \\xe2\\x80\\xae",
        "a zero-width space, \\xe2\\x80\\x8b",
        "a no-break space, \\xc2\\xa0",
        "a line separator, \\xe2\\x80\\xa8",
        "a filler, \\xe3\\x85\\xa4",
        "a separate accent, a\\xcc\\x88",
        "a false slash, \\xe2\\x88\\x95",
        "Cyrillic among Latin, p\\xd0\\xb0y",
        "the replacement character, \\xef\\xbf\\xbd",
        "an overlong slash, \\xc0\\xaf",
        "a surrogate, \\xed\\xa0\\x80",
        "half a character, \\xe2\\x82",
        "Latin-1, K\\xe4se"
    })
    void whatCanControlOrDeceiveStaysEscaped(String kind, String text) {
        assertEquals(text, EtcdKey.parse(text).toString(), kind);
    }
}
