package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.changes.RevisionAtTimeFinder;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;

/** Base class for tests that record changes in a directory. */
public abstract class RecordingTest extends WholeProgramTest {
    public static final String RECORDING = "recording the changes after revision";

    public static final String SAVED_USERS = "saved etcd's users and roles";

    public final List<Processes.Running> programs = new ArrayList<>();

    @AfterEach
    public void endPrograms() {
        programs.forEach(RecordingTest::kill);
    }

    public static void kill(Processes.Running program) {
        program.process().destroyForcibly().onExit().join();
    }

    public LabNode backedUp(LabNode node) {
        return node.knowingItsData()
                .with(
                        "ETCD_AWS_SNAPSHOT_LOCATION",
                        directory.resolve("store").toUri().toString())
                .with("ETCD_AWS_SNAPSHOT_INTERVAL", "30d")
                .with("ETCD_AWS_CHANGES_INTERVAL", "1s")
                .with("ETCD_AWS_MANAGEMENT_ADDRESS", "off");
    }

    public Processes.Running periodicMode(LabNode node) {
        programs.add(node.start());
        return programs.getLast();
    }

    public static boolean hasSaid(Processes.Running program, String text) {
        return assertDoesNotThrow(() -> Files.readString(program.stderr())).contains(text);
    }

    public static void awaitSaid(Processes.Running program, String text) {
        Awaitility.await(text).failFast(() -> !program.process().isAlive()).until(() -> hasSaid(program, text));
    }

    public SnapshotRepository store(LabGroup group) {
        return SnapshotRepository.of(new DirectoryStore(directory.resolve("store")), group.name());
    }

    public ChangeFileDirectory files(LabGroup group, String cluster) {
        return store(group).changesOf(ClusterId.parseHex(cluster));
    }

    public static ChangeFileName awaitSaved(ChangeFileDirectory files, long revision) {
        return Awaitility.await("revision " + revision + " in the store")
                .until(() -> files.lastAfter(revision - 1, _ -> true), Optional::isPresent)
                .orElseThrow();
    }

    /** Whether the changes after the cluster's newest snapshot have a hash. */
    public boolean hasHash(SnapshotRepository store, ClusterId cluster) throws IOException {
        long base = store.catalog().readable().stream()
                .filter(it -> it.id().cluster().equals(cluster))
                .mapToLong(Snapshot::revision)
                .max()
                .orElseThrow();
        Path copies = Files.createTempDirectory(directory, "changes");
        return FetchedChanges.from(store.changesOf(cluster), base, PointInTime.LATEST, Long.MAX_VALUE, copies)
                .hash()
                .isPresent();
    }

    /**
     * Repeats a write until the store has a hash, and returns the last revision. A late hash is only saved with a later change.
     */
    public long writeUntilHashed(SnapshotRepository store, ChangeFileDirectory files, LongSupplier write) {
        return Awaitility.await("a recorded hash")
                .until(
                        () -> awaitSaved(files, write.getAsLong()).last(),
                        _ -> assertDoesNotThrow(() -> hasHash(store, files.cluster())));
    }

    /**
     * Whether the store proves which revision the cluster had at this time. Once the next change is saved, no more evidence
     * arrives. So if the recorder was too slow, a test must try again with a later time.
     */
    public static boolean isProven(SnapshotRepository store, Instant time) {
        List<Snapshot> snapshots = assertDoesNotThrow(() -> store.catalog().readable());
        try {
            new RevisionAtTimeFinder(store, snapshots, Instant.now(), Optional.empty(), true)
                    .prove(time, Duration.ZERO, _ -> {});
            return true;
        } catch (RevisionAtTimeFinder.Unproven _) {
            return false;
        }
    }

    public static void assertSays(String output, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(output.contains(part), () -> "no '" + part + "' in\n" + output));
    }

    /** A cluster of one member, whose changes are being recorded. */
    public record Recorded(LabGroup group, ChangeFileDirectory files, KeyClient etcd, Processes.Running program) {}

    public Recorded recorded() {
        return recorded(groupOf(1).serving());
    }

    /** Periodic mode runs only on the node whose turn is the first: the follower with the lowest member id. */
    public Recorded recorded(LabGroup group) {
        LabNode node = backedUp(Collections.min(
                group.nodes(), Comparator.comparing(LabGroup::leads).thenComparing(LabGroup::memberId)));
        Processes.Running program = periodicMode(node);
        awaitSaid(program, RECORDING);
        RestoringTest.awaitTag(group);
        return new Recorded(group, files(group, LabGroup.clusterId(node)), new KeyClient(node), program);
    }

    /** Terminates all instances, and launches a new one. */
    public static LabNode loseAll(LabGroup group) {
        group.nodes().forEach(LabNode::terminate);
        group.cloud().setDesired(1);
        return group.launch().knowingItsData();
    }

    public static String etcdctl(LabNode node, String arguments) {
        return node.etcdctl(arguments.split(" ", -1)).succeeded();
    }

    public static Processes.Result restore(LabNode node, String arguments) {
        return node.run(("snapshot restore --dry-run " + arguments).split(" ", -1));
    }

    /** Boots a new node, and restores the latest data on it. Returns the plan. */
    public static String restoreOn(LabNode node) {
        node.machine().boot();
        node.machine().supervise();
        return node.run("snapshot", "restore", "latest", "--yes").succeeded();
    }
}
