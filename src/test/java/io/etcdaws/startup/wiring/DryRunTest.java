package io.etcdaws.startup.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.sandbox.aws.EmulatedAws;
import io.etcdaws.sandbox.aws.EmulatedGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the snapshot commands with {@code --dry-run} on an emulated AWS, with five snapshots in a directory. */
@Tag("thorough")
final class DryRunTest {
    private static final List<String> PROPERTIES = List.of("aws.accessKeyId", "aws.secretAccessKey", "aws.endpointUrl");

    private final ActorTestKit kit = ActorTestKit.create();
    private final ScriptedServer clientPort = ScriptedServer.start();
    private final ScriptedServer peerPort = ScriptedServer.start();
    private final CommandLines program = new CommandLines();
    private final Map<String, String> environment = program.environment;

    @TempDir
    Path directory;

    @BeforeEach
    void serve() throws IOException {
        EmulatedGroup emulatedGroup = new EmulatedGroup("etcd", "127.0.0", 1, InstantSource.system());
        EmulatedAws aws = new EmulatedAws(kit.system(), emulatedGroup);
        PROPERTIES.forEach(name -> System.setProperty(name, "none"));
        String apis = aws.serveApis("127.0.0.1").toCompletableFuture().join();
        String metadata =
                aws.serveMetadata(emulatedGroup.add()).toCompletableFuture().join();
        System.setProperty("aws.endpointUrl", apis);
        environment.put("ETCD_AWS_METADATA_ENDPOINT", metadata);
        environment.put("ETCD_AWS_ETCD_CLIENT_PORT", portOf(clientPort));
        environment.put("ETCD_AWS_ETCD_PEER_PORT", portOf(peerPort));
        environment.put("ETCD_AWS_ETCD_DATA_DIR", directory + "/data");
        environment.put("ETCD_AWS_PEERS_FILE_PATH", directory + "/peers");
        environment.put("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + directory);
        Path snapshots = Files.createDirectories(directory.resolve("etcd/c1"));
        for (int month = 1; month <= 5; month++) {
            SnapshotId id =
                    SnapshotId.parse("c1/2020-0" + month + "-01T000000Z").orElseThrow();
            Files.writeString(
                    directory.resolve("etcd/" + id + ".json"),
                    new Snapshot(id, id.at(), month, 0, "", "3.6.17", List.of()).toJson());
            Files.createFile(snapshots.resolve("2020-0" + month + "-01T000000Z.db.gz"));
        }
    }

    @AfterEach
    void stop() {
        PROPERTIES.forEach(System::clearProperty);
        clientPort.close();
        peerPort.close();
        kit.shutdownTestKit();
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot prune --dry-run", "--dry-run snapshot prune"})
    void pruneListsWhatItWouldDeleteAndDeletesNothing(String line) throws IOException {
        List<Path> before = files();

        assertEquals(ExitCode.DONE, run(line));

        assertEquals("""
                would delete c1/2020-02-01T000000Z (taken at 2020-02-01T00:00:00Z)
                would delete c1/2020-01-01T000000Z (taken at 2020-01-01T00:00:00Z)
                nothing was changed
                """, program.results());
        assertEquals(before, files());
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot prune --dry-run", "snapshot prune"})
    void pruneKeepsASnapshotThatItCannotReadAndFails(String line) throws IOException {
        Files.writeString(directory.resolve("etcd/c1/2020-01-01T000000Z.json"), "{");

        assertEquals(ExitCode.PEERS_FILE, run(line));

        assertTrue(Files.exists(directory.resolve("etcd/c1/2020-01-01T000000Z.db.gz")));
    }

    @Test
    void pruneDeletesTheSameSnapshotsWithoutTheOption() throws IOException {
        int before = files().size();

        assertEquals(ExitCode.DONE, run("snapshot prune"));

        assertEquals(
                "deleted c1/2020-02-01T000000Z (taken at 2020-02-01T00:00:00Z)\ndeleted c1/2020-01-01T000000Z (taken at 2020-01-01T00:00:00Z)\n",
                program.results());
        assertEquals(before - 4, files().size());
    }

    @Test
    void listAndPruneIncludeTheRecordedChanges() throws IOException {
        Path changes = Files.createDirectories(directory.resolve("@changes/etcd/c1"));
        for (int revision = 3; revision <= 6; revision++) {
            Instant at = Instant.parse("2020-0" + revision + "-01T00:00:00Z");
            Files.createFile(changes.resolve(new ChangeFileName(revision, revision, at, 0, false).toString()));
        }
        List<Path> before = files();

        assertEquals(ExitCode.DONE, run("snapshot prune --dry-run"));
        assertTrue(program.results().startsWith("would delete 2 files with the changes of c1 up to revision 4\n"));
        assertEquals(before, files());

        assertEquals(ExitCode.DONE, run("snapshot prune"));
        assertEquals(ExitCode.DONE, run("snapshot list"));
        assertEquals(
                List.of(
                        "changes of c1: restorable from 2020-04-01T00:00:00Z to 2020-06-01T00:00:00Z (revisions 4 to 6)"),
                program.results().lines().skip(3).toList());
    }

    @Test
    void listsAnArrayOrOneObjectAfterTheOther() throws IOException {
        assertEquals(ExitCode.DONE, run("snapshot list --output json"));
        assertEquals(5, program.json().getAsJsonArray().size());

        assertEquals(ExitCode.DONE, run("snapshot list --output json-stream"));
        StringBuilder stored = new StringBuilder();
        for (int month = 5; month >= 1; month--) {
            stored.append(Files.readString(directory.resolve("etcd/c1/2020-0" + month + "-01T000000Z.json")));
        }
        assertEquals(stored.toString(), program.results());
    }

    @Test
    void listsByTheTimeOfTheDataAndNotOfTheId() throws IOException {
        SnapshotId late = SnapshotId.parse("c2/2020-01-15T000000Z").orElseThrow();
        new DirectoryStore(directory)
                .writeText(
                        "etcd/" + late + ".json",
                        new Snapshot(late, Instant.parse("2020-06-01T00:00:00Z"), 9, 0, "", "3.6.17", List.of())
                                .toJson());

        assertEquals(ExitCode.DONE, run("snapshot list"));
        assertTrue(program.results().startsWith(late.toString()), program.results());
    }

    @ParameterizedTest
    @CsvSource({"snapshot list, there is no snapshot in", "snapshot prune, has expired"})
    void saysWhyItHasFoundNothing(String line, String reason) throws IOException {
        ScratchDirectory.deleteTree(directory.resolve("etcd"));

        assertEquals(ExitCode.DONE, run(line));
        assertEquals("", program.results());
        assertTrue(program.errors().contains(reason), program.errors());
    }

    private static String portOf(ScriptedServer server) {
        return String.valueOf(server.url().getPort());
    }

    private ExitCode run(String line) {
        return program.run(line);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.sorted().toList();
        }
    }
}
