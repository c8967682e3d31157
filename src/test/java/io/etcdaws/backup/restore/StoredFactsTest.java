package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.snapshot.BackupPruning;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotCatalog;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.simulation.program.ToolsModel;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the plan, the list and the jobs make of the facts in the store. {@link RestoreSelectionTableTest} has the choices. */
@Tag("thorough")
class StoredFactsTest {
    @TempDir
    Path directory = Path.of("unset");

    private SnapshotRepository backup(BackupCase kind) throws IOException {
        return SnapshotRepository.of(kind.create(directory.resolve("store")), "etcd");
    }

    private String plan(SnapshotRepository backup, String source, boolean isAutomatic) throws Exception {
        Path data = GroupCase.LOST.createData(directory.resolve("data"));
        RestoreExecutor.Gate gate = new RestoreExecutor.Gate() {
            @Override
            public boolean isAutomatic() {
                return isAutomatic;
            }
        };
        Runnable endClock = GroupCase.useClock();
        try (RestoreExecutor restore = new RestoreExecutor(
                GroupCase.LOST.ports(data, Optional.of(backup.group().store())),
                new EtcdSnapshotTool(Path.of("etcdutl"), ToolsModel::etcdutl),
                new RestoreExecutor.Target(
                        data,
                        new EtcdData(data, EtcdData.Origin.SETTING, Optional.empty()),
                        Samples.policy(DecisionPolicy.Role.MEMBER, false),
                        false),
                RestoreExecutor.Invocation.unattended(RestoreRequest.of(source), Duration.ZERO),
                gate)) {
            return String.join("\n", restore.plan().lines());
        } finally {
            endClock.run();
        }
    }

    private static void assertSays(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    private static Snapshot listed(SnapshotRepository backup, long revision) throws IOException {
        return new BackupReader(backup).find(BackupCase.idOf(revision)).orElseThrow();
    }

    private static void pass(SnapshotRepository backup, long revision) throws Exception {
        backup.drillNotes().drill(listed(backup, revision), (_, _, _) -> "good", GroupCase.SERVES.observe());
    }

    private static void fail(SnapshotRepository backup, long revision, String why) {
        assertThrows(
                RestoreDrill.WrongData.class,
                () -> backup.drillNotes()
                        .drill(
                                listed(backup, revision),
                                (_, _, _) -> {
                                    throw new RestoreDrill.WrongData(why);
                                },
                                GroupCase.SERVES.observe()));
    }

    @Test
    void aSnapshotWithOtherKeysCountsNowhere() throws Exception {
        SnapshotRepository backup = backup(BackupCase.NEWEST_HAD_OTHER_KEYS_IN_A_DRILL);

        assertSays(
                "It is suspect, because its drill has failed: the restored keys differ", plan(backup, "latest", false));
        assertTrue(listed(backup, 20).summary().endsWith("(compared with b)"), listed(backup, 20)::summary);
        assertEquals(List.of(BackupCase.idOf(10)), backup.unmarked().toList());
        assertEquals(
                List.of("c1/2026-01-01T121000Z"),
                new BackupInventoryBuilder(new BackupReader(backup))
                        .rankingAt(25, Samples.CLUSTER).toReadKeysFrom().stream()
                                .map(RestoreCandidate::name)
                                .toList());
    }

    @Test
    void itStaysSuspectUntilItPassesADrillItself() throws Exception {
        SnapshotRepository backup = backup(BackupCase.DRILL_FAILED_FOR_THE_MACHINE);
        fail(backup, 20, BackupCase.OTHER_KEYS);
        fail(backup, 20, "a file of changes is damaged");
        fail(backup, 10, "a file of changes is damaged");
        pass(backup, 10);
        assertTrue(listed(backup, 20).isSuspect());
        assertEquals("", listed(backup, 10).provenance().remark());

        pass(backup, 20);

        assertFalse(listed(backup, 20).isSuspect());
    }

    @Test
    void anotherFailureOfADrillIsOnlyNamed() throws Exception {
        SnapshotRepository backup = backup(BackupCase.DRILL_FAILED_FOR_THE_MACHINE);

        assertSays("not proven, because its drill has failed: etcd did not start", plan(backup, "latest", true));
        assertSays(
                " kB, etcd 3.6.7, its drill has failed: etcd did not start",
                listed(backup, 20).summary());
        assertEquals(2, backup.unmarked().count());
    }

    @Test
    void theOnlySnapshotIsKeptAndCanBeNamed() throws Exception {
        SnapshotRepository backup = backup(BackupCase.ONLY_SNAPSHOT_HAD_OTHER_KEYS);

        assertEquals(
                List.of(),
                new BackupPruning(backup, Duration.ofDays(1), Samples.T0.plus(Duration.ofDays(400)))
                        .unneededSnapshots());
        assertThrows(RestoreRefusedException.class, () -> plan(backup, "latest", true));
        assertSays(
                "This snapshot is suspect, because its drill has failed",
                plan(backup, BackupCase.idOf(20).toString(), false));
    }

    @ParameterizedTest
    @CsvSource({"NEWEST_HAD_OTHER_KEYS_IN_A_DRILL, false", "DRILL_FAILED_FOR_THE_MACHINE, true"})
    void theDataFileOfAnUnreadableSnapshotIsNotAdvisedIfItHadOtherKeys(BackupCase kind, boolean advised)
            throws Exception {
        SnapshotRepository backup = backup(kind);
        Files.writeString(directory.resolve("store/etcd/" + BackupCase.idOf(20) + ".json"), "damaged");

        assertEquals(
                List.of(advised),
                new BackupInventoryBuilder(new BackupReader(backup))
                        .snapshots(Optional.empty())
                        .all(InventoryEntry.Hidden.class)
                        .map(it -> it.dataUrl().isPresent())
                        .toList());
    }

    @Test
    void aRestoreWithoutAnOperatorAcceptsUnsavedWritesAndSaysSo() throws Exception {
        SnapshotRepository backup = backup(BackupCase.SIGN_OF_LIFE_AT_33);

        assertSays("a sign of life shows revision 33", plan(backup, "latest", true));
        assertSays(
                "a sign of life shows revision 33", plan(backup, backup.group().toString(), true));
    }

    @Test
    void aRestoreWithoutAnOperatorAcceptsNoDeletedFile() throws Exception {
        SnapshotRepository backup = backup(BackupCase.NEWEST_FILE_OF_CHANGES_IS_DELETED);

        assertThrows(RestoreRefusedException.class, () -> plan(backup, "latest", true));
        assertThrows(
                RestoreRefusedException.class, () -> plan(backup, backup.group().toString(), true));
    }

    @ParameterizedTest
    @CsvSource({
        "INTACT, 0",
        "CHANGES_FROM_21_ARE_MISSING, 0",
        "SIGN_OF_LIFE_AT_30, 0",
        "FRESH_SIGN_OF_LIFE_AT_33, 0",
        "SIGN_OF_LIFE_AT_33, 1",
        "NEWEST_FILE_OF_CHANGES_IS_DELETED, 1",
        "LATER_CLUSTER_HAS_ONLY_A_SIGN_OF_LIFE, 1"
    })
    void theListWarnsOfRevisionsBeyondTheBackup(BackupCase kind, int warnings) throws Exception {
        assertEquals(
                warnings,
                new BackupInventoryBuilder(new BackupReader(backup(kind)))
                        .lostRevisions(GroupCase.NOW)
                        .size());
    }

    @Test
    void aDescriptionGivesTheLeastRevisionAndThePlanThatOfTheData() throws Exception {
        SnapshotRepository backup = backup(BackupCase.NEWEST_HAS_22_AND_NO_CHANGES);

        assertSays("revision 20 at least", listed(backup, 20).summary());
        assertSays(
                "(revision 20 at least, ",
                BackupInventoryBuilder.candidateOf(listed(backup, 20)).toString());
        assertSays("Data to restore: " + BackupCase.idOf(20) + " (revision 22, ", plan(backup, "latest", false));
    }

    @Test
    void aNoteThatCannotBeReadMakesItsSnapshotUnreadable() throws Exception {
        SnapshotRepository backup = backup(BackupCase.NEWEST_HAD_OTHER_KEYS_IN_A_DRILL);
        SnapshotStore files = backup.group().store();
        SnapshotRepository failing = SnapshotRepository.of(
                (SnapshotStore) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, (_, method, arguments) -> {
                            if (method.getName().equals("open")
                                    && arguments[0].toString().endsWith(".failed")) {
                                throw new IOException("no answer");
                            }
                            return method.invoke(files, arguments);
                        }),
                "etcd");

        assertEquals(
                List.of(BackupCase.idOf(20)),
                failing.catalog().unreadable().stream()
                        .map(SnapshotCatalog.Unreadable::id)
                        .toList());
        assertEquals(List.of(BackupCase.idOf(10)), failing.unmarked().toList());
    }

    /** The snapshot that {@code snapshot verify} tests if the operator names none. */
    private Optional<SnapshotId> toVerify() throws IOException {
        return new BackupInventoryBuilder(
                        new BackupReader(SnapshotRepository.of(new DirectoryStore(directory), "etcd")))
                .toVerify(Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "INTACT, 20",
        "NEWEST_LACKS_ITS_DATA, 20",
        "NEWEST_DESCRIPTION_IS_DAMAGED, 20",
        "NEWEST_IS_SUSPECT, 10",
        "NEWEST_HAD_OTHER_KEYS_IN_A_DRILL, 10",
        "ONLY_SNAPSHOT_HAD_OTHER_KEYS, 20",
        "SAVED_BEFORE_A_RESTORE_AT_32, 20"
    })
    void aDrillTakesTheSnapshotThatARestoreMeansEvenIfItIsDamaged(BackupCase backup, long revision) throws IOException {
        backup.create(directory);

        assertEquals(Optional.of(BackupCase.idOf(revision)), toVerify());
    }

    @Test
    void aDrillTakesTheStateBeforeARestoreIfThereIsNoOtherSnapshot() throws IOException {
        BackupCase.SAVED_BEFORE_A_RESTORE_AT_32.create(directory);
        Files.delete(directory.resolve("etcd/" + BackupCase.idOf(10) + ".json"));
        Files.delete(directory.resolve("etcd/" + BackupCase.idOf(20) + ".json"));

        assertEquals(Optional.of(BackupCase.idOf(32)), toVerify());
    }

    @Test
    void aDrillFailsIfAClusterThatMayBeLaterCannotBeListed() throws IOException {
        BackupCase.INTACT.create(directory);
        // Permissions would not stop root, but a path that is too long does.
        Path deep = Path.of(("d".repeat(250) + "/").repeat(10));
        Path outer = directory.resolve("inner");
        Path inner = Files.createDirectories(directory.resolve("etcd/c9").resolve(deep))
                .resolve("inner");
        Files.createDirectories(outer.resolve(deep));
        Files.move(outer, inner);
        try {
            assertThrows(IOException.class, this::toVerify);
        } finally {
            Files.move(inner, outer);
        }
    }
}
