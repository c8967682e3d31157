package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.RecordingTest;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a group whose nodes do not all have the same {@code snapshot.location}, with real etcd. */
@Tag("replay")
class MovedBackupIT extends RecordingTest {
    private static final String LOCATION = "ETCD_AWS_SNAPSHOT_LOCATION";

    private String location(String name) {
        return "file://" + directory.resolve(name);
    }

    private static void awaitLocations(LabGroup group, String pattern) {
        Awaitility.await("the tag " + pattern)
                .until(() ->
                        group.cloud().tags().getOrDefault("etcd-aws:backup", "").matches(pattern));
    }

    @Test
    void latestNamesTheLocationThatTheLaunchTemplateLacks() {
        Recorded cluster = recorded();
        LabGroup group = cluster.group();
        awaitSaved(cluster.files(), cluster.etcd().write("key", "old"));
        awaitLocations(group, "\\S+/store");
        kill(cluster.program());
        Processes.Running moved = periodicMode(group.node(0).with(LOCATION, location("new")));
        awaitLocations(group, "\\S+/new");
        cluster.etcd().write("key", "latest");
        group.node(0).run("snapshot", "save").succeeded();
        kill(moved);
        LabNode next = backedUp(loseAll(group));

        Result refused = next.run("snapshot", "restore", "latest", "--yes");

        String url = location("new") + "/" + group.name();
        assertEnds(7, "newer data may exist in " + location("new"), refused);
        assertSays(refused.stderr(), "etcd-aws snapshot restore " + url);
        assertSays(restore(next, url).succeeded(), "(revision 3,");
        assertSays(
                restore(next, "latest --yes --accept-data-loss").succeeded(),
                "(revision 2,",
                "Newer data may exist in");
        assertEnds(7, location("new"), restore(next.with(LOCATION, location("empty")), "latest"));
        restoreOn(next.with(LOCATION, location("new")));
        assertEquals("key\nlatest\n", etcdctl(next, "get key"));
    }

    @Test
    void statusNamesBothLocationsUntilTheMistypedOneIsCorrected() {
        Recorded cluster = recorded(groupOf(2).serving());
        LabGroup group = cluster.group();
        LabNode recorder = cluster.etcd().node();
        LabNode other =
                backedUp(group.node(1 - group.nodes().indexOf(recorder))).with(LOCATION, location("stroe"));
        Processes.Running mistyped = periodicMode(other);
        awaitLocations(group, "\\S+ \\S+");

        assertSays(
                recorder.run("status").stdout(),
                "separate backups",
                location("store"),
                other.id() + " has used " + location("stroe"));

        kill(mistyped);
        periodicMode(backedUp(other));
        awaitLocations(group, "\\S+/store");
    }
}
