package io.etcdaws.backup.commands;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.usage.DatabaseContents;
import io.etcdaws.backup.rules.usage.KeyUsageRanking;
import io.etcdaws.backup.rules.usage.KeyUsageTotals;
import io.etcdaws.backup.usage.DatabaseCopy;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseUsageReportTest {
    private static final long MB = 1 << 20;

    private static String text(String key, long current, long old, long free, long quota, int hoursOfHistory) {
        KeyUsageRanking ranking = new KeyUsageRanking();
        IntStream.range(0, 3)
                .forEach(it -> ranking.add(
                        new EtcdKey(key + it), new KeyUsageTotals(1, current * MB / 3, old * MB / 3, 2), 2));
        KeyUsageRanking.Result keys = ranking.end();
        DatabaseContents contents = new DatabaseContents(
                new DatabaseStatus((current + old + free) * MB, (current + old) * MB, false, false), 9, 2, keys, keys);
        DatabaseCopy copy = new DatabaseCopy(
                Path.of("none"),
                "a test",
                new ClusterId(1),
                Instant.EPOCH.plus(Duration.ofHours(hoursOfHistory)),
                OptionalLong.of(quota * MB),
                Optional.empty());
        return new DatabaseUsageReport(copy, contents, Optional.of(Instant.EPOCH))
                .report()
                .text();
    }

    @ParameterizedTest
    @CsvSource({
        "/a/, 10, 20, 20, 2048, has enough room",
        "/a/, 1300, 50, 600, 2048, step: defragment",
        "/a/, 100, 0, 500, 2048, step: defragment",
        "/a/, 1600, 0, 440, 2048, step: delete",
        "/a/, 1600, 0, 0, 2048, has enough room",
        "/a/, 1300, 600, 0, 2048, step: compact",
        "/a/, 100, 500, 0, 2048, step: compact",
        "/a/, 1800, 100, 100, 2048, Most of the data is in /a/",
        "/registry/, 1800, 100, 100, 2048, ETCD_QUOTA_BACKEND_BYTES=4294967296",
        "/registry/, 8000, 0, 0, 8192, delete keys that you do not need."
    })
    void endsWithTheMildestStepThatIsEnough(String key, long current, long old, long free, long quota, String advice) {
        String text = text(key, current, old, free, quota, 1);
        assertTrue(text.contains(advice), text);
    }

    @Test
    void oneCompactionLongAgoIsNotEnough() {
        assertTrue(text("/a/", 1, 1, 1, 2048, 48).contains("Nothing compacts this cluster"));
        assertFalse(text("/a/", 1, 1, 1, 2048, 2).contains("Nothing compacts this cluster"));
    }
}
