package io.etcdaws.backup.restore;

import static io.etcdaws.Samples.monotonic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.RestoreInventory;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.MemoryStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.simulation.etcd.MemberFiles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot with revision 20 is restored by its name. An earlier release may have restored cluster c2 from it before. */
class FirstRevisionTest {
    private static final ClusterId LATER = new ClusterId(0xc2);
    private static final Instant AT = Samples.T0.plusSeconds(1500);
    private static final long HIGH = AT.toEpochMilli() * 1_000;

    @TempDir
    Path directory = Path.of("unset");

    /** What the backup has now. The restore reads it as it was before. */
    private final MemoryStore present = new MemoryStore();

    private long firstRevision() throws Exception {
        NodeWithKeys node = new NodeWithKeys(directory, false, BackupCase.INTACT.create(directory.resolve("store"))) {
            @Override
            public Optional<SnapshotRepository> snapshotsForSaving(Observation seen) {
                return Optional.of(SnapshotRepository.of(present, "etcd")).filter(_ -> written.isEmpty());
            }
        };
        node.restore(RestoreRequest.of("c1/2026-01-01T122000Z").with(RestoreOption.ACCEPT_LOSS), "");
        node.assertServes(20);
        return MemberFiles.in(node.directory).read().keys().revision();
    }

    @Test
    void hasAtMost14Digits() throws Exception {
        long first = firstRevision();

        assertTrue(first > 1e9 && first < 1e14, "revision " + first);
    }

    @Test
    void isAboveALaterSnapshot() throws Exception {
        present.snapshot(LATER, AT, AT, HIGH);

        assertTrue(firstRevision() > HIGH);
    }

    @Test
    void isAboveChangesWithoutASnapshot() throws Exception {
        present.changes(LATER, new ChangeFileName(HIGH, HIGH, AT, 0, false));

        assertTrue(firstRevision() > HIGH);
    }

    @Test
    void isAboveASignOfLife() throws Exception {
        present.files.put("@alive/etcd/2026-01-01T122500.000Z_c2_" + HIGH + ".txt", new byte[0]);

        assertTrue(firstRevision() > HIGH);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "restoring c3 on i-0000000a replaces c2 c2@1296",
                "restoring c3 on i-0000000a replaces c2 data:c2:1296",
                "c3 replaces c2 auto:c3:b:1:100:0:0"
            })
    void theRevisionsInTheTagCount(String tag) {
        ScalingGroup group =
                new ScalingGroup("etcd", 1, List.of(Samples.instance(1)), Optional.of(ClusterTag.parse(tag)));
        Observation seen = Samples.observation(monotonic(AT), Samples.SELF, group, DataDirectory.EMPTY, Map.of());

        assertEquals(1296, new RestoreInventory(Optional.empty(), Optional.of(seen), List.of()).highestRevision());
    }

    @Test
    void theRevisionOfAMemberOutsideTheGroupCounts() {
        InventoryEntry member = new InventoryEntry.Outsider(LATER, Samples.address(9), OptionalLong.of(HIGH));

        assertEquals(HIGH, new RestoreInventory(Optional.empty(), Optional.empty(), List.of(member)).highestRevision());
    }
}
