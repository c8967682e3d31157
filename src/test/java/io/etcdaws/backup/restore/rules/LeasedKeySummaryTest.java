package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.undo.EtcdKey;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LeasedKeySummaryTest {
    private static String summaryOf(Stream<String> keys) {
        LeasedKeySummary summary = new LeasedKeySummary();
        keys.map(EtcdKey::new).forEach(summary::add);
        return summary.toString();
    }

    @Test
    void namesTheFoldersOfEachApplicationWithTheLargestFirst() {
        assertEquals(
                "6 (3 below /service/shop/, 1 named /leader, 1 below /service/bank/, 1 below jobs/)",
                summaryOf(Stream.of(
                        "/leader",
                        "/service/bank/leader",
                        "/service/shop/leader",
                        "/service/shop/members/a",
                        "/service/shop/members/b",
                        "jobs/694d")));
    }

    @Test
    void manySubfoldersDoNotHideAnotherApplication() {
        Stream<String> locks = IntStream.range(0, 500).mapToObj(it -> "/locks/" + it + "/owner");

        assertEquals(
                "501 (500 below /locks/, 1 below /service/shop/)",
                summaryOf(Stream.concat(locks, Stream.of("/service/shop/leader"))));
    }

    @Test
    void countsTheKeysWhosePrefixesItDoesNotShow() {
        String summary = summaryOf(IntStream.range(0, 5_000).mapToObj(it -> "session-" + it));

        assertTrue(summary.startsWith("5000 (1 named session-0, ") && summary.endsWith(", 4990 elsewhere)"), summary);
    }

    @Test
    void aKeyCannotControlTheTerminal() {
        assertEquals("1 (1 below \\x1b[2J/)", summaryOf(Stream.of("\u001b[2J/lock")));
    }
}
