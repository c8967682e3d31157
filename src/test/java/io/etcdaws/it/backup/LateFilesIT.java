package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.Advised;
import io.etcdaws.backup.restore.ChosenData;
import io.etcdaws.backup.restore.RestoreRefusedException;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.S3Server;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The files of a real backup reach a copy in any order. Each state of the copy gives its newest whole moment, as the client has written it. */
@Tag("s3-server")
@Tag("snapshots")
class LateFilesIT extends RecordingTest {
    private static final int ORDERS = Integer.getInteger("lab.orders", 30);
    private static final int ORDERS_WITH_ETCD = 3;

    private final Random random = new Random(Long.getLong("lab.seed", 1));

    /** The client's record: its keys from each revision on. */
    private final NavigableMap<Long, Map<String, String>> written = new TreeMap<>(Map.of(1L, Map.of()));

    private long prunedBefore;

    @Test
    void everyStateOfACopyGivesItsNewestWholeMoment() throws Exception {
        LabGroup group = recordHistory();
        Replication replication = new Replication(directory.resolve("store"));
        Set<Set<String>> states = new LinkedHashSet<>();
        for (int i = 0; i < ORDERS; i++) {
            List<Replication.Arrival> order = replication.order(random, prunedBefore);
            IntStream.rangeClosed(0, order.size())
                    .forEach(count -> states.add(Replication.visibleAfter(order.subList(0, count))));
        }
        for (Set<String> files : states) {
            assertAll(files.toString(), () -> assertChoices(replication, files));
        }
        System.out.println("checked " + states.size() + " states of " + ORDERS + " orders");

        S3Server.start();
        LabNode node = S3Server.use(loseAll(group), "late-own-" + group.name());
        for (int i = 1; i <= ORDERS_WITH_ETCD; i++) {
            List<Replication.Arrival> arrived = incompleteState(replication);
            String url = replicate(arrived, "late-" + i + "-" + group.name());
            long newest = replication.newestWhole(Replication.visibleAfter(arrived));
            Path file = directory.resolve(i + ".db");
            assertSays(
                    node.run("snapshot", "export", url, file.toString(), "--accept-data-loss")
                            .succeeded(),
                    ".db: revision " + newest + "\n");
            assertEquals(writtenAt(newest), ChosenData.keysIn(file), arrived::toString);
            if (i == ORDERS_WITH_ETCD) {
                assertServes(newest, url, node);
            }
        }
    }

    private Map<String, String> writtenAt(long revision) {
        return Objects.requireNonNull(written.floorEntry(revision)).getValue();
    }

    /** It has two snapshots of one revision, a gap, and a second cluster. */
    private LabGroup recordHistory() {
        Recorded cluster = recorded();
        LabNode node = cluster.etcd().node();
        recordTwoFiles(node, cluster.files());
        node.run("snapshot", "save").succeeded();
        prunedBefore = recordTwoFiles(node, cluster.files());
        node.run("snapshot", "save").succeeded();
        node.run("snapshot", "save").succeeded();
        recordTwoFiles(node, cluster.files());

        kill(cluster.program());
        write(node);
        cluster.etcd().call("kv/compaction", "{\"revision\":" + write(node) + "}");
        awaitSaid(periodicMode(node), "because the recorded changes have a gap");
        awaitSnapshotOf(written.lastKey(), cluster.group());
        recordTwoFiles(node, cluster.files());
        endPrograms();

        LabNode next = backedUp(loseAll(cluster.group()));
        next.machine().boot();
        // A regular snapshot would be named after the beginning of its 30 days, before those of the first cluster.
        next.machine().periodic().disable();
        next.machine().periodic().kill();
        next.machine().supervise();
        next.run("snapshot", "restore", "latest", "--yes").succeeded();
        awaitSaid(periodicMode(next), RECORDING);
        recordTwoFiles(next, files(cluster.group(), LabGroup.clusterId(next)));
        endPrograms();
        return cluster.group();
    }

    private void awaitSnapshotOf(long revision, LabGroup group) {
        SnapshotRepository snapshots =
                SnapshotRepository.of(new DirectoryStore(directory.resolve("store")), group.name());
        Awaitility.await("a snapshot of revision " + revision)
                .until(() -> snapshots.catalog().readable().stream().anyMatch(it -> it.revision() == revision));
    }

    private long recordTwoFiles(LabNode node, ChangeFileDirectory files) {
        awaitSaved(files, write(node));
        write(node);
        return awaitSaved(files, write(node)).last();
    }

    private long write(LabNode node) {
        Map<String, String> keys = new TreeMap<>(writtenAt(Long.MAX_VALUE));
        String key = "k" + random.nextInt(6);
        String value = "v" + written.size();
        keys.put(key, value);
        written.put(new KeyClient(node).write(key, value), keys);
        return written.lastKey();
    }

    private void assertChoices(Replication replication, Set<String> files) throws CommandFailedException, IOException {
        RestoreRequest plain = RestoreRequest.of(copyOf(files).toUri().toString());
        long newest = replication.newestWhole(files);
        if (newest == 0) {
            assertSays(
                    String.valueOf(assertThrows(
                                    CommandFailedException.class, () -> choose(plain.with(RestoreOption.ACCEPT_LOSS)))
                            .getMessage()),
                    "no snapshot");
            return;
        }
        ChosenData accepted = assertGives(newest, plain.with(RestoreOption.ACCEPT_LOSS));
        try {
            assertGives(newest, plain);
            assertEquals(replication.newestShown(files), newest, "later data is lost without consent");
        } catch (RestoreRefusedException refusal) {
            assertFalse(replication.isBeyondDoubt(files), refusal::getMessage);
            assertFalse(accepted.warnings().isEmpty(), "the plan names the loss");
            assertSays(String.valueOf(refusal.getMessage()).replace(" at least, ", ", "), "(revision " + newest + ", ");
            ChosenData advised = choose(Advised.by(refusal));
            assertEquals(writtenAt(newest), advised.keys(), refusal::getMessage);
        }
    }

    private ChosenData assertGives(long revision, RestoreRequest command) throws CommandFailedException, IOException {
        ChosenData chosen = choose(command);
        assertEquals(revision, chosen.version().revision(), command::toString);
        assertEquals(writtenAt(revision), chosen.keys(), command::toString);
        return chosen;
    }

    private ChosenData choose(RestoreRequest command) throws CommandFailedException, IOException {
        return ChosenData.of(command, directory.resolve("scratch"));
    }

    private Path copyOf(Set<String> files) throws IOException {
        Path copy = directory.resolve("copy");
        ScratchDirectory.deleteTree(copy);
        Files.createDirectories(copy);
        for (String name : files) {
            Files.createDirectories(copy.resolve(name).resolveSibling(""));
            Files.createLink(copy.resolve(name), directory.resolve("store").resolve(name));
        }
        return copy;
    }

    /** It has keys, a marker, and a sign of later data. */
    private List<Replication.Arrival> incompleteState(Replication replication) {
        while (true) {
            List<Replication.Arrival> order = replication.order(random, prunedBefore);
            List<Replication.Arrival> arrived = order.subList(0, random.nextInt(order.size()));
            Set<String> files = Replication.visibleAfter(arrived);
            long newest = replication.newestWhole(files);
            if (newest > 1
                    && newest < replication.newestShown(files)
                    && arrived.stream().anyMatch(Replication.Arrival::marker)) {
                return arrived;
            }
        }
    }

    /** S3 keeps the order of a file's versions, so the markers are written last. Returns the URL. */
    private String replicate(List<Replication.Arrival> arrived, String part) throws IOException {
        try (SnapshotStore bucket = S3Server.store(part, S3Server.URL)) {
            for (Replication.Arrival next : arrived.stream()
                    .sorted(Comparator.comparing(Replication.Arrival::marker))
                    .toList()) {
                if (next.marker()) {
                    bucket.delete(next.name());
                } else {
                    try (SnapshotStore.Upload upload = bucket.create(next.name())) {
                        Files.copy(directory.resolve("store").resolve(next.name()), upload);
                        assertTrue(upload.commit());
                    }
                }
            }
        }
        return S3Server.location(part);
    }

    private void assertServes(long revision, String url, LabNode node) {
        node.machine().boot();
        node.machine().supervise();
        assertEnds(7, "Nothing was changed", node.run("snapshot", "restore", url, "--yes"));
        String plan = node.run("snapshot", "restore", url, "--yes", "--accept-data-loss")
                .succeeded();
        assertTrue(
                plan.lines()
                        .anyMatch(it ->
                                it.startsWith("Data to restore: ") && it.contains("(revision " + revision + ", ")),
                plan);
        assertEquals(
                writtenAt(revision).entrySet().stream()
                        .map(it -> it.getKey() + "\n" + it.getValue() + "\n")
                        .collect(Collectors.joining()),
                etcdctl(node, "get --prefix k"));
    }
}
