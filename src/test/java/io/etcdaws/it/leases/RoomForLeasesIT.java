package io.etcdaws.it.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restore counts the pages that the keys with a lease add to its database, and leaves the serving etcd its reserve. */
@Tag("large-leases")
class RoomForLeasesIT extends RecordingTest {
    private static final long MEGABYTE = 1_000_000;
    private static final long RESERVE = 256L * 1024 * 1024;

    private Optional<Path> mounted = Optional.empty();

    @AfterEach
    void unmount() {
        mounted.ifPresent(disk -> Processes.run("umount --lazy " + disk));
    }

    private static void writeLeased(KeyClient etcd, String letter) {
        long lease = etcd.grant(3600);
        for (int key = 0; key < 100; key++) {
            etcd.call("kv/put", KeyClient.put("leased/" + key, letter.repeat(400_000), lease));
        }
    }

    private static void leaveFree(Path disk, long bytes) throws IOException {
        Path filler = disk.resolve("filler");
        Files.deleteIfExists(filler);
        Processes.run("fallocate -l " + (Files.getFileStore(disk).getUsableSpace() - bytes) + " " + filler);
    }

    /** Leaves room for both databases and for sorting their keys, but not for further pages. */
    private static void leaveRoomForBoth(LabNode node, Snapshot snapshot) throws IOException {
        long present = JsonParser.parseString(etcdctl(node, "endpoint status --write-out=json"))
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .getAsJsonObject("Status")
                .get("dbSize")
                .getAsLong();
        leaveFree(node.dataDirectory(), snapshot.size() + present + RESERVE + 20 * MEGABYTE);
    }

    @Test
    void keysThatHaveChangedNeedTheRoomThatTheRefusalNames() throws IOException {
        LabGroup group = groupOf(1);
        LabNode node = backedUp(group.node(0));
        Path disk = Files.createDirectory(node.dataDirectory());
        Processes.run("mount -t tmpfs -o size=900m,mode=700 etcd " + disk);
        mounted = Optional.of(disk);
        group.serving();
        KeyClient etcd = new KeyClient(node);
        writeLeased(etcd, "a");
        etcd.write("data", "good");
        node.run("snapshot", "save").succeeded();
        Snapshot snapshot = store(group).catalog().readable().getFirst();
        etcd.write("data", "bad");
        leaveRoomForBoth(node, snapshot);
        assertSays(restore(node, snapshot.id() + " --replace").succeeded(), "Keys with a lease that stay: 100");

        Files.delete(disk.resolve("filler"));
        writeLeased(etcd, "b");
        leaveRoomForBoth(node, snapshot);
        long free = Files.getFileStore(disk).getUsableSpace();
        Processes.Running dryRun =
                node.start("snapshot", "restore", snapshot.id().toString(), "--replace", "--dry-run");
        LongAccumulator least = new LongAccumulator(Math::min, free);
        Awaitility.await("the dry run").pollInterval(Duration.ofMillis(5)).until(() -> {
            least.accumulate(Files.getFileStore(disk).getUsableSpace());
            return !dryRun.process().isAlive();
        });

        Processes.Result refusal = dryRun.await(LabNode.LIMIT);
        assertEnds(ExitCode.PEERS_FILE.code(), "the transfer of the leases and users needs", refusal);
        assertTrue(least.get() >= RESERVE, () -> "only " + least + " bytes were left");
        Matcher missing = Pattern.compile("needs (\\d+) MB more free space").matcher(refusal.stderr());
        assertTrue(missing.find(), refusal::toString);
        leaveFree(disk, free + Long.parseLong(missing.group(1)) * MEGABYTE);
        node.machine().boot();
        node.run("snapshot", "restore", snapshot.id().toString(), "--replace", "--yes")
                .succeeded();
        assertEquals("good\n", etcdctl(node, "get data --print-value-only"));
        assertEquals("b".repeat(400_000) + "\n", etcdctl(node, "get leased/99 --print-value-only"));
    }
}
