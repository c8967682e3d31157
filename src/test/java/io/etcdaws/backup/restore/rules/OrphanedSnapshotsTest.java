package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.MemoryStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OrphanedSnapshotsTest {
    private static final Instant NOW = Instant.parse("2026-01-10T12:00:00Z");

    private final MemoryStore store = new MemoryStore();

    @BeforeEach
    void aClusterHasFormedByAccidentAndWasDeleted() {
        save("b2/2026-01-02T120000Z", 1);
    }

    private void save(String name, long revision) {
        SnapshotId id = SnapshotId.parse(name).orElseThrow();
        store.snapshot(id.cluster(), id.at(), id.at(), revision);
    }

    private Optional<String> advice(Optional<ClusterId> serving, Optional<ClusterTag> tag) throws IOException {
        return new BackupInventoryBuilder(new BackupReader(SnapshotRepository.of(store, "etcd")))
                .orphaned(serving, tag, NOW)
                .map(it -> it.request().commandLine().line());
    }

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
            String situation, @Nullable String cluster, @Nullable String tag, String since, long began, boolean named)
            throws IOException {
        save("a1/2026-01-01T110000Z", 500);
        save("a1/2026-01-01T120000Z", 490);
        if (began > 0) {
            save("c3/" + since + "T000000Z", began);
            save("c3/2026-01-10T110000Z", 9000);
        }

        assertEquals(
                Optional.of("etcd-aws snapshot restore a1/2026-01-01T110000Z --replace")
                        .filter(_ -> named),
                advice(
                        Optional.ofNullable(cluster).map(ClusterId::parseHex),
                        Optional.ofNullable(tag).map(ClusterTag::parse)),
                situation);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 50})
    void advisesTheChangesAfterTheLastSnapshotUpToAHole(long snapshot) throws IOException {
        save("a1/2026-01-01T110000Z", snapshot);
        for (long first : List.of(2, 52, 202)) {
            store.changes(
                    ClusterId.parseHex("a1"),
                    new ChangeFileName(first, first + 49, NOW.minusSeconds(1000 - first), 0, false));
        }

        assertEquals(
                Optional.of("etcd-aws snapshot restore latest --revision 101@a1 --replace"),
                advice(Optional.empty(), Optional.empty()));
    }

    @Test
    void namesNoSnapshotOfAnEmptyCluster() throws IOException {
        assertEquals(Optional.empty(), advice(Optional.empty(), Optional.empty()));
    }
}
