package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrphanedSnapshotsTest {
    private static final Instant NOW = Instant.parse("2026-01-10T12:00:00Z");

    /** The cluster a1 has lost its group. b2 formed by accident, and was deleted. */
    private final Map<SnapshotId, Long> revisions = new HashMap<>(Map.of(
            id("a1/2026-01-01T110000Z"), 500L, id("a1/2026-01-01T120000Z"), 490L, id("b2/2026-01-02T120000Z"), 1L));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            before a cluster forms         |    |                | 2026-01-10 | 0    | true
            the tag names a lost cluster   |    | a1             | 2026-01-10 | 0    | false
            before the first snapshot      | c3 | c3             | 2026-01-10 | 0    | true
            a new cluster                  | c3 | c3             | 2026-01-08 | 7    | true
            without a tag                  | c3 |                | 2026-01-08 | 7    | true
            it has served for days         | c3 | c3             | 2026-01-06 | 7    | false
            it was restored                | c3 | c3             | 2026-01-10 | 500  | false
            it has replaced another        | c3 | c3 replaces b2 | 2026-01-10 | 7    | false
            """)
    void namesTheSnapshotWithTheMostChanges(
            String situation, @Nullable String cluster, @Nullable String tag, String since, long began, boolean named) {
        if (began > 0) {
            revisions.put(id("c3/" + since + "T000000Z"), began);
            revisions.put(id("c3/2026-01-10T110000Z"), 9000L);
        }
        Optional<ClusterId> serving = Optional.ofNullable(cluster).map(ClusterId::parseHex);

        Optional<OrphanedSnapshots> found = OrphanedSnapshots.among(revisions, serving)
                .filter(it -> OrphanedSnapshots.mayExist(
                        revisions.keySet(), serving, Optional.ofNullable(tag).map(ClusterTag::parse), NOW));

        assertEquals(
                Optional.of(new OrphanedSnapshots(id("a1/2026-01-01T110000Z"), 500))
                        .filter(it -> named),
                found,
                situation);
    }

    @Test
    void namesNoSnapshotOfAnEmptyCluster() {
        assertEquals(
                Optional.empty(), OrphanedSnapshots.among(Map.of(id("b2/2026-01-02T120000Z"), 1L), Optional.empty()));
    }

    private static SnapshotId id(String text) {
        return SnapshotId.parse(text).orElseThrow();
    }
}
