package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the exit code of {@code snapshot save} promises, with real etcd. */
@Tag("snapshots")
class SaveIT extends WholeProgramTest {
    private LabNode withStore(LabNode node) {
        return node.with(
                "ETCD_AWS_SNAPSHOT_LOCATION", directory.resolve("store").toUri().toString());
    }

    private SnapshotRepository store(LabGroup group) {
        return SnapshotRepository.of(new DirectoryStore(directory.resolve("store")), group.name());
    }

    @Test
    void savesTheEarlierWriteAlthoughAnotherSnapshotHasTheNameOfThatSecond() throws IOException {
        LabGroup group = groupOf(1);
        LabNode node = withStore(group.serving().node(0));
        node.run("snapshot", "save").succeeded();
        SnapshotRepository snapshots = store(group);
        Snapshot old = snapshots.catalog().readable().getFirst();
        long revision = new KeyClient(node).write("key", "acknowledged");
        // Other nodes take each name until the command has tried one.
        Path files = directory.resolve("store").resolve(group.name());
        Processes.Running save = node.start("snapshot", "save", "--output", "json");
        Awaitility.await("the first stream of the command")
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    for (int ahead = 0; ahead < 2; ahead++) {
                        copy(
                                old,
                                new SnapshotId(old.id().cluster(), Instant.now().plusSeconds(ahead)),
                                files);
                    }
                    return Files.readString(node.directory().resolve("etcd.log"))
                                    .split("sending database snapshot to client", -1)
                                    .length
                            > 2;
                });

        JsonObject saved = JsonParser.parseString(
                        save.await(Duration.ofMinutes(1)).succeeded())
                .getAsJsonObject();

        assertTrue(saved.get("saved").getAsBoolean(), saved::toString);
        assertEquals(revision, saved.getAsJsonObject("snapshot").get("revision").getAsLong());
    }

    private static void copy(Snapshot snapshot, SnapshotId to, Path files) throws IOException {
        if (Files.notExists(files.resolve(to + ".db.gz"))) {
            Files.writeString(
                    files.resolve(to + ".json"),
                    snapshot.toJson().replace(snapshot.id().toString(), to.toString()));
            Files.copy(files.resolve(snapshot.id() + ".db.gz"), files.resolve(to + ".db.gz"));
        }
    }

    @Test
    void aMemberWithoutQuorumSavesItsDataButDoesNotClaimAllWrites() throws IOException {
        LabGroup group = groupOf(2);
        LabNode node = withStore(group.serving().node(0));
        long revision = new KeyClient(node).write("key", "acknowledged");
        group.node(1).killEtcd();

        Result result = node.run("snapshot", "save");

        assertEnds(7, "the snapshot is saved, but it may lack writes", result);
        assertEquals(revision, store(group).catalog().readable().getFirst().revision());
    }
}
