package io.etcdaws.backup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/** Opens the backups of the releases that record changes. */
@ParameterizedClass
@EachRelease(since = "e5468a21", rows = "backup")
class ReleasedBackupTest {
    private final Path stored;
    private final SnapshotId id;
    private final MemberId savedBy;
    private final String deletedAt;

    ReleasedBackupTest(Release release, String snapshot, String savedBy, String deletedAt) {
        this.stored = release.files().resolve("stored");
        this.id = SnapshotId.parse(snapshot).orElseThrow();
        this.savedBy = MemberId.parseHex(savedBy);
        this.deletedAt = deletedAt;
    }

    @Test
    void listsEachRecordedChangeWithItsValue() {
        CommandLines lines = new CommandLines();
        lines.environment.put("ETCD_AWS_METADATA_ENDPOINT", "http://127.0.0.1:1");

        ExitCode code = lines.run("history --prefix shop/ --values --since 2020-01-01T00:00:00Z --from "
                + stored.resolve("snapshots/etcd-1").toUri());

        assertEquals(ExitCode.DONE, code, lines::errors);
        String expected = "(?s).*revision 2  created shop/apples[^\n]*12.*revision 3  created shop/till[^\n]*open"
                + ".*revision 4  changed shop/apples[^\n]*11.*" + deletedAt + "  revision 5  deleted shop/apples.*";
        assertTrue(lines.results().matches(expected), lines::results);
    }

    @Test
    void readsTheSnapshotWithItsMemberAndItsDrill() throws IOException {
        SnapshotRepository snapshots = in("snapshots");
        Snapshot snapshot = snapshots.find(id).orElseThrow();

        assertEquals(Optional.of(savedBy), snapshot.provenance().member());
        assertEquals(Optional.of(id), snapshots.drillNotes().lastDrilled());
        try (InputStream data = snapshots.open(snapshot)) {
            assertEquals(snapshot.size() + 32, data.readAllBytes().length, "the database and its checksum");
        }
    }

    @Test
    void readsTheMarksAndTheGap() throws IOException {
        ChangeFileDirectory changes = in("marked").changesOf(id.cluster());
        Instant at = Instant.parse("2026-12-27T15:52:00Z");

        assertEquals(List.of(id), in("snapshots").unmarked().toList());
        assertEquals(List.of(id), in("marked").list());
        assertEquals(List.of(), in("marked").unmarked().toList());
        assertEquals(List.of(new ChangeFileName(4, 5, at, 0, false)), changes.suspectBetween(1, 9));
        assertEquals("etcd has compacted them", changes.reasonOf(new ChangeFileName(6, 9, at, 0, true)));
    }

    private SnapshotRepository in(String directory) {
        return SnapshotRepository.of(new DirectoryStore(stored.resolve(directory)), "etcd-1");
    }
}
