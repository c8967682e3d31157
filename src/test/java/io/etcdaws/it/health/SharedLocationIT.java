package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.SecondCluster;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.model.ClusterTag;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two clusters share a group, and have the same {@code snapshot.location}. */
@Tag("set-ups")
class SharedLocationIT extends RecordingTest {
    private static final String FIRST_TAG = "etcd-aws:cluster-id";
    private static final String LOCATION = "ETCD_AWS_SNAPSHOT_LOCATION";
    private static final String UNSAFE = "may prune or restore this cluster's backup";

    private final List<LabNode> seconds = new ArrayList<>();

    @AfterEach
    void closeSecondClusters() {
        seconds.forEach(LabNode::close);
    }

    @Test
    void eachUsesOnlyItsOwnBackupAlsoAfterTheGroupHasLostItsTags() {
        LabGroup group = groupOf(1);
        LabNode main = backedUp(group.node(0));
        LabNode events = secondBeside(main, group);
        String mainId = startAndSave(main, "main", group, FIRST_TAG);
        String eventsId = startAndSave(events, "events", group, SecondCluster.TAG);

        assertUsesOnly(mainId, eventsId, main);
        assertUsesOnly(eventsId, mainId, events);

        programs.forEach(RecordingTest::kill);
        events.close();
        LabNode newMain = backedUp(loseAll(group));
        LabNode newEvents = secondBeside(newMain, group);
        Stream.of(FIRST_TAG, SecondCluster.TAG).forEach(tag -> group.cloud().tag(tag, ""));
        String url = main.variable(LOCATION).replaceFirst("/$", "") + "/" + group.name();
        assertSays(newMain.run("snapshot", "restore", url, "--dry-run").succeeded(), mainId + "/");
        for (LabNode node : List.of(newMain, newEvents)) {
            restoreOn(node.with("ETCD_AWS_BOOTSTRAP_WAIT_IF_BACKUP_EXISTS", "true"));
        }

        assertEquals("owner\nmain\n", ask(newMain, "get owner").succeeded());
        assertEquals("owner\nevents\n", ask(newEvents, "get owner").succeeded());
    }

    @Test
    void namesANeighborWithAnEarlierVersionUntilEitherFixIsFollowed() throws IOException {
        LabGroup group = groupOf(1);
        LabNode main = backedUp(group.node(0));
        LabNode events = secondBeside(main, group);
        startAndSave(main, "main", group, FIRST_TAG);
        String eventsId = startAndSave(events, "events", group, SecondCluster.TAG);
        kill(programs.get(1));
        describeAsBeforeFormat8(main, eventsId);

        String status = main.run("status").stdout();
        assertSays(status, UNSAFE, eventsId, "a snapshot.location of its own");
        assertFalse(status.contains("snapshot restore"), status);

        String shared = main.variable(LOCATION);
        main.with(LOCATION, directory.resolve("own").toUri().toString());
        main.run("snapshot", "save").succeeded();
        assertFalse(main.run("status").stdout().contains(UNSAFE));

        main.with(LOCATION, shared);
        assertSays(events.run("snapshot", "list").succeeded(), eventsId + "/");
        events.run("snapshot", "save").succeeded();
        assertFalse(main.run("status").stdout().contains(UNSAFE));
    }

    /** Descriptions before stored format 8 do not name the tag of their cluster. */
    private static void describeAsBeforeFormat8(LabNode node, String cluster) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(URI.create(node.variable(LOCATION))))) {
            for (Path file : files.filter(it -> it.toString().matches(".*/" + cluster + "/[^/]*\\.json"))
                    .toList()) {
                Files.writeString(file, Files.readString(file).replaceFirst(" *\"clusterTag\".*\n", ""));
            }
        }
    }

    private LabNode secondBeside(LabNode first, LabGroup group) {
        LabNode second = backedUp(SecondCluster.beside(first, group, directory));
        seconds.add(second);
        return second;
    }

    /** Returns the cluster's id. A later cluster has the newer snapshot and the higher revision. */
    private String startAndSave(LabNode node, String value, LabGroup group, String tagKey) {
        node.decideAndStartEtcd();
        awaitSaid(periodicMode(node), RECORDING);
        programs.forEach(_ -> ask(node, "put owner " + value).succeeded());
        node.run("snapshot", "save").succeeded();
        return Awaitility.await("the tag " + tagKey)
                .until(
                        () -> ClusterTag.parse(
                                Objects.toString(group.cloud().tags().get(tagKey), "")),
                        tag -> tag.hasId() && !tag.forming())
                .cluster();
    }

    private static void assertUsesOnly(String own, String other, LabNode node) {
        String status = node.run("status").stdout();
        assertSays(status, "Backup: restorable up to");
        assertFalse(status.contains("snapshot restore") || status.contains(other), status);

        Processes.Result list = node.run("snapshot", "list");
        assertSays(list.succeeded(), own + "/");
        assertFalse(list.stdout().contains(other), list::toString);
        assertSays(list.stderr(), "left alone: " + other);
    }

    private static Processes.Result ask(LabNode node, String command) {
        List<String> words =
                new ArrayList<>(List.of(Etcd.CURRENT.binary("etcdctl"), "--endpoints=" + node.clientUrl()));
        words.addAll(List.of(command.split(" ", -1)));
        return Processes.start(node.directory(), "etcdctl-" + System.nanoTime(), Map.of(), words)
                .await(LabNode.LIMIT);
    }
}
