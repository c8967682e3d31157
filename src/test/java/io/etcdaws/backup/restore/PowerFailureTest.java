package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.RewritingLoader;
import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.SetAsideDatabases;
import io.etcdaws.platform.files.WatchedDisk;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.MemberFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Cuts the power after each write, rename, flush and tag of a restore, drops what was not flushed, and repeats the command. */
@Tag("thorough")
class PowerFailureTest {
    private static final RewritingLoader WATCHED = WatchedDisk.loader();

    /** The node has revision 35, and the backup has the snapshots 10 and 20. */
    enum Command {
        LATEST(35),
        /** The same words mean snapshot 20 when they are repeated. */
        RELATIVE_TIME(10),
        /** The cluster serves at first, and is down when the command is repeated. */
        LAST_SNAPSHOT(20),
        /** etcd takes one more write after the plan, which cancels the restore. */
        OVERTAKEN_BY_A_WRITE(36);

        final long revision;

        Command(long revision) {
            this.revision = revision;
        }

        void runOn(NodeWithKeys node, boolean isLater) throws CommandFailedException, IOException {
            node.oldClusterServes = revision < 35;
            RestoreRequest call = RestoreRequest.of(
                            this == LAST_SNAPSHOT ? BackupCase.idOf(20).toString() : "latest")
                    .with(RestoreOption.REPLACE, node.oldClusterServes);
            if (this == RELATIVE_TIME) {
                node.restore(
                        call.at(PointInTime.at(BackupCase.timeOf(Samples.CLUSTER, isLater ? 25 : 15))),
                        " --at 45 minutes ago");
            } else {
                node.restore(call, "");
            }
        }
    }

    /** The world after a failure, and whether the operator has read that the restore has begun, or has succeeded. */
    private record Failure(Map<String, String> disk, String tag, boolean begun, boolean done) {}

    @TempDir
    Path directory = Path.of("unset");

    @ParameterizedTest
    @EnumSource
    void theRepeatedCommandEndsWithTheDataThatWasAskedFor(Command command) throws Exception {
        for (boolean hasSeparateLog : List.of(false, true)) {
            int failures = (int) WATCHED.call(
                    getClass(),
                    "failEverywhere",
                    directory.resolve("log-" + hasSeparateLog),
                    command.name(),
                    hasSeparateLog,
                    "nothing");
            assertTrue(failures > 15, "only " + failures + " states were tried");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RestoreRecordFile.write",
                "DurableFiles.rename",
                "DurableFiles.keep",
                "DurableFiles.flushTree",
                "DurableFiles.copy",
                "DurableFiles.link",
                "DurableFiles.delete",
                "EtcdData.setAside",
                "EtcdData.claim"
            })
    void thatTestFailsWithoutTheFlushesOf(String method) {
        Exception failure = assertThrows(
                ReflectiveOperationException.class,
                () -> WATCHED.call(getClass(), "failEverywhere", directory, "RELATIVE_TIME", true, method));
        assertInstanceOf(AssertionError.class, failure.getCause());
    }

    /** Returns the number of different states that a failure can leave. */
    static int failEverywhere(Path directory, String name, boolean hasSeparateLog, String withoutFlushOf)
            throws Exception {
        Command command = Command.valueOf(name);
        SnapshotStore store = BackupCase.WITHOUT_CHANGES.create(directory.resolve("store"));
        Set<Failure> failures =
                new FirstRun(directory.resolve("disk"), hasSeparateLog, store).failuresOf(command, withoutFlushOf);
        for (Failure failure : failures) {
            NodeWithKeys node = new NodeWithKeys(
                    WatchedDisk.mount(failure.disk(), Files.createTempDirectory(directory, "disk")),
                    hasSeparateLog,
                    store);
            node.tag = failure.tag();
            node.clock = node.clock.plus(Duration.ofMinutes(5));
            assertDoesNotThrow(
                    () -> repeat(command, failure, node),
                    () -> failure.tag() + " " + failure.disk().keySet() + "\n" + node.said);
        }
        return failures.size();
    }

    private static void repeat(Command command, Failure failure, NodeWithKeys node) throws Exception {
        try {
            if (!failure.done()) {
                // Until the restore has begun, the operator must give the exact time.
                command.runOn(node, failure.begun());
            }
        } catch (CommandFailedException refusal) {
            if (command == Command.OVERTAKEN_BY_A_WRITE) {
                assertEquals("c1", node.tag);
                assertEquals(
                        Optional.of(Samples.CLUSTER),
                        node.data.inspect().directory().cluster());
                command.runOn(node, true);
            } else if (command == Command.RELATIVE_TIME && failure.tag().equals("c1")) {
                node.restore(Advised.by(refusal), "");
            } else {
                throw refusal;
            }
        }
        node.assertServes(command.revision);
        Path old = new SetAsideDatabases(node.directory).list().getFirst();
        assertEquals(
                Math.max(35, command.revision),
                DatabaseImage.of(Files.readAllBytes(old)).keys().revision());
        assertEquals(Optional.of(Samples.CLUSTER), SetAsideDatabases.clusterOf(old));
    }

    /** Runs to its end, and notes what a failure would leave at each moment. */
    private static final class FirstRun extends NodeWithKeys {
        private final Set<Failure> failures = new LinkedHashSet<>();
        private Optional<WatchedDisk> watched = Optional.empty();

        FirstRun(Path disk, boolean hasSeparateLog, SnapshotStore store) {
            super(disk, hasSeparateLog, store);
        }

        Set<Failure> failuresOf(Command command, String withoutFlushOf) throws Exception {
            createData();
            try (WatchedDisk disk = new WatchedDisk(directory.resolveSibling(""), withoutFlushOf, this::note)) {
                watched = Optional.of(disk);
                if (command == Command.OVERTAKEN_BY_A_WRITE) {
                    beforeLock = () -> assertDoesNotThrow(this::takeWrite);
                    assertThrows(CommandFailedException.class, () -> command.runOn(this, false));
                } else {
                    command.runOn(this, false);
                }
                note(disk);
            }
            return failures;
        }

        private void takeWrite() throws IOException {
            MemberFiles files = MemberFiles.in(directory);
            files.write(new DatabaseImage(BackupCase.keysAt(36), 0));
            try (FileChannel database = FileChannel.open(files.database())) {
                database.force(true);
            }
            failures.clear();
        }

        private void note(WatchedDisk disk) {
            for (WatchedDisk.Loss loss : WatchedDisk.Loss.values()) {
                failures.add(new Failure(
                        disk.image(loss),
                        tag,
                        said.contains("The new cluster gets the id"),
                        said.contains("serves the restored data")));
            }
        }

        @Override
        public void writeTag(ClusterTag next, Observation seen) throws CommandFailedException {
            assertAllIsFlushed();
            super.writeTag(next, seen);
            watched.ifPresent(this::note);
        }

        @Override
        public void say(String line) {
            assertAllIsFlushed();
            super.say(line);
            watched.ifPresent(this::note);
        }

        /** Others rely on the files once they are told, and etcd does once the lock is free. */
        @Override
        public void unlock() {
            assertAllIsFlushed();
        }

        private void assertAllIsFlushed() {
            Map<String, String> written = watched.orElseThrow().image(WatchedDisk.Loss.NOTHING);
            Map<String, String> saved = watched.orElseThrow().image(WatchedDisk.Loss.EVERYTHING);
            assertEquals(
                    List.of(),
                    Stream.concat(written.keySet().stream(), saved.keySet().stream())
                            .filter(path -> !path.contains(".unfinished-")
                                    && !Objects.equals(written.get(path), saved.get(path)))
                            .toList());
        }
    }
}
