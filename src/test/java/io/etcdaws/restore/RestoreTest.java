package io.etcdaws.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.model.Policy.Role;
import io.etcdaws.model.SnapshotId;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.restore.Restore.Request;
import io.etcdaws.restore.Restore.Target;
import io.etcdaws.snapshot.DirectoryStore;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of a restore, with etcd's tool, AWS and the other nodes replaced. */
class RestoreTest {
    /** Stands for etcdutl: every snapshot is restored as the same cluster. */
    private static final String TOOL = """
            #!/bin/sh
            case "$2 $3" in
              status*) echo '{"hash":1,"revision":7,"totalKey":1,"totalSize":20480}' ;;
              "restore --help") echo "--bump-revision" ;;
              restore*)
                echo "$*" >>"${0%/*}/restored"
                for argument; do case "$argument" in --data-dir=*) target=${argument#*=} ;; esac; done
                mkdir -p "$target/member/wal" "$target/member/snap"
                echo restored >"$target/member/snap/db"
                cp "${0%/*}/log" "$target/member/wal/0000000000000000-0000000000000000.wal" ;;
            esac
            """;

    /** Odd, so that the last answer of {@link FakeSite} before the timeout lists both nodes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(21);

    @TempDir
    Path directory = Path.of("unset");

    private boolean replace;
    private Path data = Path.of("unset");
    private Path snapshot = Path.of("unset");
    private FakeSite site = new FakeSite(Path.of("unset"));

    @BeforeEach
    void anOldMemberWhoseClusterHasLostItsQuorum() throws IOException {
        Path tool = Files.writeString(directory.resolve("etcdutl"), TOOL);
        Files.setPosixFilePermissions(tool, PosixFilePermissions.fromString("rwx------"));
        Files.write(directory.resolve("log"), Samples.writeAheadLog(0));
        snapshot = Files.writeString(directory.resolve("snapshot"), "a snapshot");
        data = Files.createTempDirectory(directory, "data");
        Files.createDirectories(data.resolve("member/snap"));
        Files.writeString(data.resolve("member/snap/db"), "old");
        Files.createDirectories(data.resolve("member/wal"));
        Files.write(data.resolve("member/wal/0000000000000000-0000000000000000.wal"), Samples.writeAheadLog(1));
        site = new FakeSite(data);
    }

    private void restore(String source, boolean dryRun) throws CommandFailed, IOException {
        Target target = new Target(data, directory.resolve("peers"), Samples.policy(Role.MEMBER, false));
        Request request = new Request(source, Optional.empty(), replace, TIMEOUT);
        Restore restore = new Restore(site, new EtcdTool(directory.resolve("etcdutl")), target, request);
        try {
            RestorePlan plan = restore.plan();
            if (dryRun) {
                plan.lines().forEach(site::say);
            } else {
                restore.apply(plan);
            }
        } finally {
            restore.deleteFetched();
        }
    }

    private String inPlace() throws IOException {
        return Files.readString(data.resolve("member/snap/db")).strip();
    }

    private List<Path> setAside() throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.filter(file -> file.getFileName().toString().startsWith("member.old-"))
                    .toList();
        }
    }

    @Test
    void restoresASnapshotAndKeepsTheOldData() throws Exception {
        restore(snapshot.toString(), false);

        assertEquals("restored", inPlace());
        assertEquals("old", Files.readString(setAside().get(0).resolve("snap/db")));
        assertFalse(Files.exists(data.resolve("restoring")), "nothing else is left behind");
        assertTrue(site.tag.matches(FakeSite.RESTORED + " replaces [0-9a-f]+ c1"), site.tag);
        String command = Files.readString(directory.resolve("restored"));
        assertTrue(command.contains("--bump-revision=1000000000 --mark-compacted"), command);
        assertFalse(command.contains("--skip-hash-check"), command);
    }

    @Test
    void overwritesNeitherATagNorANoteThatItCannotRead() throws IOException {
        replace = true;
        site.tag = "c1 v2";
        assertRefused("tag is \"c1 v2\"", snapshot.toString());
        assertEquals("c1 v2", site.tag);

        site.tag = "c1";
        Files.writeString(data.resolve("etcd-aws-instance"), "v2");
        assertRefused("contains \"v2\"", snapshot.toString());
    }

    @Test
    void latestSkipsAnOlderSnapshotThatItCannotReadAndRefusesALaterOne() throws Exception {
        Path store = directory.resolve("store");
        Path files = Files.createDirectories(store.resolve("etcd/c1"));
        site.snapshots = Optional.of(Snapshots.of(new DirectoryStore(store), "etcd"));
        SnapshotId id = SnapshotId.parse("c1/2026-01-02T000000Z").orElseThrow();
        Snapshot good = new Snapshot(id, id.at(), 9, 1, "ab", "3.5.16", List.of());
        Files.writeString(files.resolve("2026-01-02T000000Z.json"), good.toJson());
        Files.writeString(files.resolve("2026-01-01T000000Z.json"), "damaged");

        restore("latest", true);
        assertTrue(site.said.contains("Data to restore: " + id), site.said);
        assertTrue(site.said.contains("2026-01-01T000000Z.json"), site.said);

        Files.writeString(files.resolve("2026-01-03T000000Z.json"), "{\"format\": 2}");
        assertRefused("it has format 2", "latest");
        assertRefused("run: etcd-aws snapshot restore " + id, "latest");

        site.said = "";
        restore(id.toString(), true);
        assertTrue(site.said.contains("Data to restore: " + id), site.said);
    }

    private void assertRefused(String said, String source) throws IOException {
        CommandFailed failed = assertThrows(CommandFailed.class, () -> restore(source, false));

        assertEquals(ExitCode.REFUSED, failed.exitCode());
        assertTrue(String.valueOf(failed.getMessage()).contains(said), failed::toString);
        assertEquals("old", inPlace());
    }

    @Test
    void aDryRunChangesNothing() throws Exception {
        restore(snapshot.toString(), true);

        assertEquals("old", inPlace());
        assertEquals("c1", site.tag);
        assertTrue(site.said.contains("Data to restore"), site.said);
        assertTrue(site.said.contains("the revision of the data on i-0000000b"), site.said);
    }

    @Test
    void restoresThisNodesOwnDataIfThereIsNoSnapshot() throws Exception {
        restore("latest", false);

        String command = Files.readString(directory.resolve("restored"));
        assertTrue(command.contains(setAside().get(0) + "/snap/db"), command);
        assertTrue(command.contains("--skip-hash-check"), command);
        assertEquals("restored", inPlace());
    }

    @Test
    void theRestoredClusterDoesNotStartBeforeTheOthersHaveConfirmed() throws Exception {
        site.othersConfirm = false;

        CommandFailed failed = assertThrows(CommandFailed.class, () -> restore(snapshot.toString(), false));

        assertEquals(ExitCode.TIMED_OUT, failed.exitCode());
        assertTrue(String.valueOf(failed.getMessage()).contains("i-0000000b"), failed::toString);
        assertFalse(Files.exists(data.resolve("member")));

        // Meanwhile another snapshot is refused, and its dry run says so.
        assertThrows(CommandFailed.class, () -> restore("latest", true));
        assertThrows(CommandFailed.class, () -> restore("latest", false));
        site.othersConfirm = true;
        restore(snapshot.toString(), false);

        assertEquals("restored", inPlace());
        assertEquals(1, restored(), "the prepared data was used");
    }

    @Test
    void aNodeThatMayNotTagTheGroupKeepsItsData() throws IOException {
        site.mayTag = false;

        assertThrows(CommandFailed.class, () -> restore("latest", false));

        assertEquals("old", inPlace());
    }

    @Test
    void beginsAgainIfTheOldDataMayHaveServedSinceItWasInterrupted() throws Exception {
        site.killedAfterTagging = true;
        assertThrows(FakeSite.Killed.class, () -> restore(snapshot.toString(), false));
        assertEquals("old", inPlace());

        site.killedAfterTagging = false;
        restore(snapshot.toString(), false);

        assertEquals("restored", inPlace());
        assertEquals(2, restored(), "the data was prepared again");
    }

    @Test
    void aCancelledRestorePutsTheDataBack() throws IOException {
        site.othersConfirm = false;
        site.othersCancel = true;

        CommandFailed failed = assertThrows(CommandFailed.class, () -> restore("latest", false));

        assertTrue(String.valueOf(failed.getMessage()).contains("--replace"), failed::toString);
        assertEquals("old", inPlace());
    }

    @Test
    void aRestoreThatAnotherNodeHasCompletedIsNotRepeated() throws Exception {
        restore(snapshot.toString(), false);
        // An interrupted restore leaves these files behind.
        Files.createDirectories(data.resolve("restoring/data"));
        Files.writeString(data.resolve("restoring/request"), snapshot.toString());

        replace = true;
        restore(snapshot.toString(), false);

        assertEquals(1, restored(), "writes since then are kept");
        assertFalse(Files.exists(data.resolve("restoring")));
    }

    /** How often etcd's tool has restored something. */
    private int restored() throws IOException {
        Path commands = directory.resolve("restored");
        return Files.exists(commands) ? Files.readAllLines(commands).size() : 0;
    }

    @Test
    void aRestoreThatIsInterruptedAtAnyStepIsFinishedByTheNext() throws Exception {
        boolean killed = true;
        for (int call = 1; killed; call++) {
            anOldMemberWhoseClusterHasLostItsQuorum();
            replace = false;
            int before = restored();
            site.callsLeft = call;
            try {
                restore("latest", false);
                killed = false;
                assertTrue(call > 1, "no run was interrupted");
            } catch (FakeSite.Killed e) {
                replace = site.tag.startsWith(FakeSite.RESTORED);
                restore("latest", false);
            }
            assertEquals("restored", inPlace(), "killed at call " + call);
            assertTrue(site.tag.startsWith(FakeSite.RESTORED + " replaces "), site.tag);
            if (replace) {
                assertEquals(1, restored() - before, "writes since then are kept");
            }
        }
    }
}
