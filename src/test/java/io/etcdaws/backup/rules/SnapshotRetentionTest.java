package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.WeekFields;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class SnapshotRetentionTest {
    private static final ClusterId CLUSTER = new ClusterId(0xc1);
    private static final ClusterId SUCCESSOR = new ClusterId(0xc2);
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void acceptsAnEmptyList() {
        assertEquals(Set.of(), SnapshotRetention.expired(Set.of()));
    }

    @Test
    void keepsTheNewestThreeHoweverOldTheyAre() {
        Set<SnapshotId> all = Set.of(
                of(CLUSTER, 0),
                of(CLUSTER, 1),
                of(CLUSTER, 2),
                of(CLUSTER, 3),
                of(SUCCESSOR, 9000),
                of(SUCCESSOR, 9999));

        assertEquals(Set.of(of(CLUSTER, 0)), SnapshotRetention.expired(all));
    }

    @Test
    void deletesNothingWhileNoNewSnapshotsAreSaved() {
        Set<SnapshotId> kept = afterHours(60 * 24, 1, CLUSTER, Set.of());

        assertEquals(Set.of(), SnapshotRetention.expired(kept));
    }

    /**
     * Regular snapshots over 70 days, with pauses in which all backups fail, pruned after each one as the program does.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void keepsWhatIsPromised(long seed) {
        Random random = new Random(seed);
        Set<SnapshotId> ever = new HashSet<>();
        Set<SnapshotId> kept = new HashSet<>();
        int pausedUntil = 0;
        for (int halfHour = 0; halfHour < 70 * 48; halfHour++) {
            if (random.nextInt(500) == 0) {
                pausedUntil = halfHour + random.nextInt(400);
            }
            if (halfHour < pausedUntil) {
                continue;
            }
            SnapshotId next = new SnapshotId(CLUSTER, START.plus(Duration.ofMinutes(30L * halfHour)));
            ever.add(next);
            kept.add(next);
            kept.removeAll(SnapshotRetention.expired(kept));
            if (random.nextInt(20) > 0) {
                continue; // checking is slower than pruning
            }

            assertKeepsLast(ever, kept, next.at(), Duration.ofDays(1), SnapshotId::at);
            assertKeepsLast(ever, kept, next.at(), Duration.ofDays(7), SnapshotRetentionTest::day);
            assertKeepsLast(ever, kept, next.at(), Duration.ofDays(28), SnapshotRetentionTest::week);
            assertTrue(kept.size() <= 49 + 7 + 4 + 3, () -> "too many: " + new TreeSet<>(times(kept)));
        }
    }

    @Test
    void keepsTheHighestRevisionWhileALaggingMemberSavesLaterSnapshots() {
        Map<SnapshotId, Long> kept = new HashMap<>(Map.of(of(CLUSTER, 0), 90L, of(CLUSTER, 1), 100L));
        for (int hour = 2; hour < 40 * 24; hour++) {
            SnapshotId next = of(CLUSTER, hour);
            kept.put(next, 95L);
            kept.keySet().removeAll(SnapshotRetention.unneeded(kept, List.of(), List.of(), next.at()));
        }

        assertTrue(kept.containsKey(of(CLUSTER, 1)));
        assertFalse(kept.containsKey(of(CLUSTER, 0)));
    }

    @Test
    void aNewClusterDeletesNothingOfTheEarlierOneForThreeWeeks() {
        Set<SnapshotId> kept = afterHours(40 * 24, 1, CLUSTER, Set.of());
        Set<SnapshotId> earlier = Set.copyOf(kept);
        int created = 100 * 24;
        for (int hour = 0; hour < 29 * 24; hour++) {
            kept.add(of(SUCCESSOR, created + hour));
            kept.removeAll(SnapshotRetention.expired(kept));
            assertTrue(hour >= 21 * 24 || kept.containsAll(earlier), "after hour " + hour);
        }

        assertEquals(3, earlier.stream().filter(kept::contains).count());
    }

    @Test
    void reducesAReplacedClusterToThreeSnapshots() {
        Set<SnapshotId> old = afterHours(48, 1, CLUSTER, Set.of());
        assertTrue(old.size() > 20);

        Set<SnapshotId> both = afterHours(40 * 24, 12, SUCCESSOR, old);

        assertEquals(
                3,
                both.stream()
                        .filter(snapshot -> snapshot.cluster().equals(CLUSTER))
                        .count());
    }

    /** For each period within a time, the last snapshot that was ever taken in it must still be there. */
    private static void assertKeepsLast(
            Set<SnapshotId> ever,
            Set<SnapshotId> kept,
            Instant now,
            Duration within,
            Function<SnapshotId, Object> period) {
        Set<Instant> keptTimes = times(kept);
        ever.stream()
                .filter(snapshot -> !snapshot.at().isBefore(now.minus(within)))
                .collect(Collectors.groupingBy(
                        period, Collectors.mapping(SnapshotId::at, Collectors.maxBy(Instant::compareTo))))
                .values()
                .forEach(last ->
                        assertTrue(keptTimes.contains(last.orElseThrow()), () -> last + " is missing at " + now));
    }

    private static LocalDate day(SnapshotId snapshot) {
        return LocalDate.ofInstant(snapshot.at(), ZoneOffset.UTC);
    }

    private static Object week(SnapshotId snapshot) {
        LocalDate day = day(snapshot);
        return List.of(day.get(WeekFields.ISO.weekBasedYear()), day.get(WeekFields.ISO.weekOfWeekBasedYear()));
    }

    private static Set<Instant> times(Set<SnapshotId> snapshots) {
        return snapshots.stream().map(SnapshotId::at).collect(Collectors.toSet());
    }

    private static Set<SnapshotId> afterHours(int hours, int step, ClusterId cluster, Set<SnapshotId> before) {
        Set<SnapshotId> kept = new HashSet<>(before);
        IntStream.iterate(0, hour -> hour < hours, hour -> hour + step).forEach(hour -> {
            kept.add(of(cluster, hour + 48));
            kept.removeAll(SnapshotRetention.expired(kept));
        });
        return kept;
    }

    private static SnapshotId of(ClusterId cluster, int hour) {
        return new SnapshotId(cluster, START.plus(Duration.ofHours(hour)));
    }
}
