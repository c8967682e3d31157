package io.etcdaws.backup.restore;

import io.etcdaws.Samples;
import io.etcdaws.backup.changes.ChangeFileWriter;
import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.restore.rules.recovery.SignOfLife;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.SnapshotConfirmation;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.snapshot.SignOfLifeFiles;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Keys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * The backups of {@link RestoreSelectionTableTest}. The intact one has the snapshots 10 and 20 of cluster c1, and its changes up to revision 30.
 * Revision N was made N minutes after noon.
 */
public enum BackupCase {
    INTACT,
    NO_LOCATION,
    EMPTY,
    STORE_IS_DOWN,
    WITHOUT_CHANGES,
    NEWEST_IS_DAMAGED,
    NEWEST_IS_DAMAGED_AFTER_A_GAP,
    BOTH_ARE_DAMAGED,
    NEWEST_LACKS_ITS_DATA,
    BOTH_LACK_THEIR_DATA,
    NEWEST_LACKS_ITS_DESCRIPTION,
    NEWEST_DESCRIPTION_IS_DAMAGED,
    NEWEST_IS_SUSPECT,
    CHANGES_FROM_26_ARE_DAMAGED,
    CHANGES_FROM_21_ARE_MISSING,
    CHANGES_FROM_26_ARE_A_GAP,
    CHANGES_FROM_23_ARE_SUSPECT,
    HASHES_DIFFER,
    SAVED_BEFORE_A_RESTORE_AT_32,
    LATER_CLUSTER_HAS_ONLY_CHANGES,
    EARLIER_CLUSTER_HAS_THE_SAME_REVISIONS,
    EARLIER_CLUSTER_ENDS_AT_5,
    NEWEST_HAD_OTHER_KEYS_IN_A_DRILL,
    NEWEST_HAD_OTHER_KEYS_AND_NO_CHANGES,
    ONLY_SNAPSHOT_HAD_OTHER_KEYS,
    BOTH_ARE_UNCONFIRMED_AND_NEWEST_HAD_OTHER_KEYS,
    DRILL_FAILED_FOR_THE_MACHINE,
    NEWEST_FILE_OF_CHANGES_IS_DELETED,
    SIGN_OF_LIFE_AT_30,
    SIGN_OF_LIFE_AT_33,
    FRESH_SIGN_OF_LIFE_AT_33,
    LATER_CLUSTER_HAS_ONLY_A_SIGN_OF_LIFE,
    NEWEST_HAS_22_AND_NO_CHANGES,
    ROLLED_BACK_TO_15,
    ROLLED_BACK_WITHOUT_A_NEW_SNAPSHOT,
    ROLLED_BACK_AND_AN_EARLIER_RELEASE_HAS_SAVED_32;

    static final String OTHER_KEYS =
            "the restored keys differ from the cluster's (compared with b). To fix: find the member whose data differs";

    private static final ClusterId EARLIER = new ClusterId(0xc0);
    private static final ClusterId LATER = new ClusterId(0xc2);
    static final ClusterId NEW_HISTORY = BackupHistories.successorOf(Samples.CLUSTER);

    static Instant timeOf(ClusterId cluster, long revision) {
        return Samples.T0
                .plus(Duration.ofDays(cluster.equals(EARLIER) ? -1 : 0))
                .plus(Duration.ofMinutes(cluster.equals(NEW_HISTORY) ? 16 : 0))
                .plusSeconds(60 * revision);
    }

    public static SnapshotId idOf(long revision) {
        return new SnapshotId(Samples.CLUSTER, timeOf(Samples.CLUSTER, revision));
    }

    static Keys keysAt(long revision) {
        Keys keys = Keys.EMPTY;
        while (keys.revision() < revision) {
            keys = keys.write(Map.of("k", "v" + keys.revision()));
        }
        return keys;
    }

    /** Writes the backup of the group {@code etcd} into a directory. */
    public SnapshotStore create(Path store) throws IOException {
        Files.createDirectories(store);
        if (this == STORE_IS_DOWN) {
            return down();
        }
        if (this != EMPTY && this != NO_LOCATION) {
            snapshot(store, Samples.CLUSTER, 10, false);
            snapshot(store, Samples.CLUSTER, 20, false);
            for (long first = 11; first < 30 && hasChanges(); first += 5) {
                changes(store, Samples.CLUSTER, first);
            }
            damage(store);
        }
        return new DirectoryStore(store);
    }

    private boolean hasChanges() {
        return this != WITHOUT_CHANGES
                && this != NEWEST_HAD_OTHER_KEYS_AND_NO_CHANGES
                && this != NEWEST_HAS_22_AND_NO_CHANGES;
    }

    private void damage(Path store) throws IOException {
        Path data = store.resolve("etcd/" + idOf(20) + ".db.gz");
        Path description = store.resolve("etcd/" + idOf(20) + ".json");
        ChangeFileDirectory changes = changesOf(store, Samples.CLUSTER);
        switch (this) {
            case NEWEST_IS_DAMAGED -> Files.writeString(data, "");
            case NEWEST_IS_DAMAGED_AFTER_A_GAP -> {
                Files.writeString(data, "");
                gap(store, 16);
            }
            case BOTH_ARE_DAMAGED -> {
                Files.writeString(data, "");
                Files.writeString(store.resolve("etcd/" + idOf(10) + ".db.gz"), "");
            }
            case NEWEST_LACKS_ITS_DATA -> Files.delete(data);
            case BOTH_LACK_THEIR_DATA -> {
                Files.delete(data);
                Files.delete(store.resolve("etcd/" + idOf(10) + ".db.gz"));
            }
            case NEWEST_LACKS_ITS_DESCRIPTION -> Files.delete(description);
            case NEWEST_DESCRIPTION_IS_DAMAGED -> Files.writeString(description, "damaged");
            case NEWEST_IS_SUSPECT -> Files.createFile(store.resolve("etcd/c1/suspect-2026-01-01T122000Z.txt"));
            case CHANGES_FROM_26_ARE_DAMAGED ->
                Files.writeString(store.resolve("@changes/etcd/c1/" + fileFrom(Samples.CLUSTER, 26, false)), "damaged");
            case CHANGES_FROM_21_ARE_MISSING -> changes.delete(List.of(fileFrom(Samples.CLUSTER, 21, false)), _ -> {});
            case CHANGES_FROM_26_ARE_A_GAP -> gap(store, 26);
            case CHANGES_FROM_23_ARE_SUSPECT ->
                changes.markSuspect(fileFrom(Samples.CLUSTER, 26, false).from(23));
            case SAVED_BEFORE_A_RESTORE_AT_32 -> snapshot(store, Samples.CLUSTER, 32, true);
            case LATER_CLUSTER_HAS_ONLY_CHANGES -> changes(store, LATER, 51);
            case EARLIER_CLUSTER_HAS_THE_SAME_REVISIONS -> {
                snapshot(store, EARLIER, 20, false);
                changes(store, EARLIER, 21);
            }
            case EARLIER_CLUSTER_ENDS_AT_5 -> snapshot(store, EARLIER, 5, false);
            case NEWEST_HAD_OTHER_KEYS_IN_A_DRILL,
                    NEWEST_HAD_OTHER_KEYS_AND_NO_CHANGES,
                    BOTH_ARE_UNCONFIRMED_AND_NEWEST_HAD_OTHER_KEYS -> failDrill(store, OTHER_KEYS);
            case ONLY_SNAPSHOT_HAD_OTHER_KEYS -> {
                failDrill(store, OTHER_KEYS);
                Files.delete(store.resolve("etcd/" + idOf(10) + ".json"));
                Files.delete(store.resolve("etcd/" + idOf(10) + ".db.gz"));
            }
            case DRILL_FAILED_FOR_THE_MACHINE -> failDrill(store, "etcd did not start: No space left on device");
            case NEWEST_FILE_OF_CHANGES_IS_DELETED ->
                Files.delete(store.resolve("@changes/etcd/c1/" + fileFrom(Samples.CLUSTER, 26, false)));
            case SIGN_OF_LIFE_AT_30 -> signOfLife(store, Samples.CLUSTER, 30, timeOf(Samples.CLUSTER, 45));
            case SIGN_OF_LIFE_AT_33 -> signOfLife(store, Samples.CLUSTER, 33, timeOf(Samples.CLUSTER, 33));
            case FRESH_SIGN_OF_LIFE_AT_33 -> signOfLife(store, Samples.CLUSTER, 33, GroupCase.NOW.minusSeconds(5));
            case LATER_CLUSTER_HAS_ONLY_A_SIGN_OF_LIFE -> signOfLife(store, LATER, 51, timeOf(LATER, 51));
            case ROLLED_BACK_WITHOUT_A_NEW_SNAPSHOT -> abandon(store);
            case ROLLED_BACK_TO_15 -> rollBack(store);
            case ROLLED_BACK_AND_AN_EARLIER_RELEASE_HAS_SAVED_32 -> {
                rollBack(store);
                snapshot(store, Samples.CLUSTER, 32, false);
            }
            default -> {}
        }
    }

    private static void abandon(Path store) throws IOException {
        Files.createFile(store.resolve("etcd/" + idOf(31) + ".abandoned"));
    }

    /** The new history leads from revision 15 to 20, and has a sign of life on each side of its beginning. */
    private void rollBack(Path store) throws IOException {
        abandon(store);
        snapshot(store, NEW_HISTORY, 15, false);
        changes(store, NEW_HISTORY, 16);
        signOfLife(store, Samples.CLUSTER, 30, timeOf(Samples.CLUSTER, 30));
        signOfLife(store, Samples.CLUSTER, 20, timeOf(NEW_HISTORY, 20));
    }

    private static void failDrill(Path store, String why) throws IOException {
        Files.writeString(store.resolve("etcd/" + idOf(20) + ".failed"), why + "\n");
    }

    private static void signOfLife(Path store, ClusterId cluster, long revision, Instant at) throws IOException {
        new SignOfLifeFiles(new GroupBackupLocation(new DirectoryStore(store), "etcd"), Duration.ZERO)
                .write(new SignOfLife(at, cluster, revision), List.of());
    }

    /** The store must not remember the file that the gap replaces. */
    private static void gap(Path store, long first) throws IOException {
        ChangeFileDirectory changes = changesOf(store, Samples.CLUSTER);
        changes.delete(List.of(fileFrom(Samples.CLUSTER, first, false)), _ -> {});
        Files.delete(store.resolve("@recent/changes/etcd/c1"));
        changes.writeGap(fileFrom(Samples.CLUSTER, first, true), "etcd had compacted them");
    }

    private void snapshot(Path store, ClusterId cluster, long revision, boolean beforeRestore) throws IOException {
        SnapshotId id = new SnapshotId(cluster, timeOf(cluster, revision));
        byte[] bytes = new DatabaseImage(
                        keysAt(this == NEWEST_HAS_22_AND_NO_CHANGES && revision == 20 ? 22 : revision), 0)
                .toBytes();
        int size = bytes.length - 32;
        Snapshot description = new Snapshot(
                id,
                id.at(),
                revision,
                size,
                HexFormat.of().formatHex(bytes, size, bytes.length),
                "3.6.7",
                Stream.of(Samples.A, Samples.B, Samples.C)
                        .map(it -> new Snapshot.SnapshotMember(
                                it.name(), it.peerUrls().getFirst().text()))
                        .toList(),
                beforeRestore,
                this == BOTH_ARE_UNCONFIRMED_AND_NEWEST_HAD_OTHER_KEYS
                        ? SnapshotProvenance.UNKNOWN.savedBy(Samples.A.id()).with(SnapshotConfirmation.ALONE)
                        : SnapshotProvenance.UNKNOWN,
                List.of(),
                OptionalLong.empty(),
                OptionalLong.empty());
        Files.createDirectories(store.resolve("etcd/" + cluster));
        Files.writeString(store.resolve("etcd/" + id + ".json"), description.toJson());
        try (OutputStream file = new GZIPOutputStream(Files.newOutputStream(store.resolve("etcd/" + id + ".db.gz")))) {
            file.write(bytes);
        }
    }

    private static ChangeFileName fileFrom(ClusterId cluster, long first, boolean gap) {
        return new ChangeFileName(first, first + 4, timeOf(cluster, first + 4), 0, gap);
    }

    private void changes(Path store, ClusterId cluster, long first) throws IOException {
        ChangeFileName file = fileFrom(cluster, first, false);
        Keys keys = keysAt(file.last());
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (ChangeFileWriter writer = new ChangeFileWriter(content, cluster)) {
            for (KeyChange change : keys.history()) {
                if (change.revision() >= first) {
                    writer.beginRevision(change.revision(), timeOf(cluster, change.revision()));
                    writer.change(change);
                }
            }
            KeysHash hash = keys.hash(file.last(), this == HASHES_DIFFER ? 1 : 0);
            writer.hash(new RecordedKeyHash(file.last(), hash.compacted(), hash.hash()));
            writer.end();
        }
        changesOf(store, cluster).write(file, content::writeTo);
    }

    private static ChangeFileDirectory changesOf(Path store, ClusterId cluster) {
        return SnapshotRepository.of(new DirectoryStore(store), "etcd").changesOf(cluster);
    }

    private static SnapshotStore down() {
        return (SnapshotStore) Proxy.newProxyInstance(
                BackupCase.class.getClassLoader(),
                new Class<?>[] {SnapshotStore.class},
                (_, method, _) -> switch (method.getName()) {
                    case "toString" -> "s3://down";
                    case "versions" -> Optional.empty();
                    case "pageSize" -> 1000;
                    default -> throw new IOException("the store does not answer");
                });
    }
}
