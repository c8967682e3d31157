package io.etcdaws.backup.rules.usage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.rules.undo.EtcdKey;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyUsageRankingTest {
    private static List<String> largest(String... sorted) {
        KeyUsageRanking ranking = new KeyUsageRanking();
        Stream.of(sorted).forEach(key -> ranking.add(new EtcdKey(key), KeyUsageTotals.NONE.followedBy(10, false), 1));
        return ranking.end().largest().stream()
                .filter(it -> !it.isKey())
                .map(it -> it.name() + " " + it.totals().keys())
                .toList();
    }

    @Test
    void leavesOutAPrefixThatOnlyRepeatsALongerOne() {
        assertEquals(List.of("/r/ 3", "/r/a/x/ 2"), largest("/r/a/x/1", "/r/a/x/2", "/r/b/1"));
    }

    @Test
    void keysWithoutSlashesHavePrefixesToo() {
        assertEquals(List.of("user: 3"), largest("other", "user:1", "user:2/a-b", "user:3"));
    }

    @Test
    void keysThatShareNothingHaveNoPrefix() {
        assertEquals(List.of(), largest("a/1", "b/1", "c"));
    }

    @Test
    void eachPrefixHasExactlyTheKeysThatBeginWithIt() {
        Random random = new Random(1);
        String[] keys = Stream.generate(() -> random.ints(1 + random.nextInt(40), 0, 4)
                        .mapToObj(it -> "a/:b".substring(it, it + 1))
                        .collect(Collectors.joining()))
                .limit(3000)
                .distinct()
                .sorted()
                .toArray(String[]::new);
        List<String> found = largest(keys);
        assertEquals(10, found.size());
        for (String line : found) {
            String prefix = line.substring(0, line.indexOf(' '));
            assertEquals(
                    prefix + " "
                            + Stream.of(keys)
                                    .filter(it -> it.startsWith(prefix))
                                    .count(),
                    line);
        }
    }
}
