package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.backup.rules.SnapshotName;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the names of snapshots, and the fields that scripts read, with real etcd. */
@Tag("snapshots")
class NamedSnapshotIT extends RecordingTest {
    private static final String NAME = "before-upgrade-3.6";

    private static JsonElement json(LabNode node, String command) {
        return JsonParser.parseString(
                node.run((command + " --output json").split(" ", -1)).stdout());
    }

    @Test
    void aNamedSnapshotOutlivesThePruningUntilItIsDeleted() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode node = backedUp(group.node(0));
        long revision = new KeyClient(node).write("key", "kept");
        assertSays(node.run("snapshot", "save", "--name", NAME).succeeded(), "named " + NAME);
        assertEnds(2, "has the name " + NAME + " already", node.run("snapshot", "save", "--name", NAME));
        assertEnds(2, "cannot be the name of a snapshot", node.run("snapshot", "save", "--name", "../x"));
        new KeyClient(node).write("key", "later");
        node.run("snapshot", "save", "--name", "fresh").succeeded();
        SnapshotId old = makeOld(group);

        node.run("snapshot", "prune").succeeded();

        assertSays(node.run("snapshot", "list").succeeded(), old.toString(), "named " + NAME);
        assertEquals(
                old.toString(),
                json(node, "snapshot verify --dry-run " + NAME)
                        .getAsJsonObject()
                        .getAsJsonObject("snapshot")
                        .get("id")
                        .getAsString());
        assertSays(
                restore(node, NAME + " --replace").succeeded(), "Data to restore: " + old + " (revision " + revision);
        assertEquals(
                revision,
                json(node, "snapshot export " + NAME + " " + directory.resolve("old.db"))
                        .getAsJsonObject()
                        .get("revision")
                        .getAsLong());

        assertSays(node.run("snapshot", "delete", "fresh").succeeded(), "The retention keeps snapshot");
        assertSays(node.run("snapshot", "delete", NAME).succeeded(), "deleted " + old);
        assertFalse(store(group).list().contains(old));
        assertEnds(2, "and no snapshot of that name", restore(node, NAME + " --replace"));
    }

    @Test
    void thePruningOfTheLastReleaseKeepsANamedSnapshot() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode node = backedUp(group.node(0));
        node.run("snapshot", "save", "--name", NAME).succeeded();
        new KeyClient(node).write("key", "later");
        node.run("snapshot", "save").succeeded();
        SnapshotId old = makeOld(group);

        assertSays(node.withRelease(Release.last()).run("snapshot", "prune").succeeded(), "deleted ");

        assertSays(node.run("snapshot", "list").succeeded(), old.toString());
    }

    /** Moves the named snapshot a year back, and adds copies of it without a name, one for each later month. */
    private SnapshotId makeOld(LabGroup group) throws IOException {
        SnapshotRepository store = store(group);
        SnapshotName name = new SnapshotName(NAME);
        SnapshotId id = store.names().withName(name).getFirst();
        String description = store.find(id).orElseThrow().toJson();
        Path files = directory.resolve("store").resolve(group.name());
        SnapshotId old = id;
        for (int months = 1; months <= 12; months++) {
            old = new SnapshotId(id.cluster(), id.at().minus(Duration.ofDays(30L * months)));
            Files.copy(files.resolve(id + ".db.gz"), files.resolve(old + ".db.gz"));
            Files.writeString(
                    files.resolve(old + ".json"),
                    description
                            .replace(id.toString(), old.toString())
                            .replaceAll(
                                    "\\d{4}-\\d\\d-\\d\\dT\\d\\d:[\\d:.]+Z",
                                    old.at().toString()));
        }
        store.names().remove(name, id);
        store.names().add(name, old);
        return old;
    }

    @Test
    void aScriptReadsThePlanTheRefusalAndTheSpans() {
        Recorded cluster = recorded();
        LabNode node = cluster.group().node(0);
        long good = cluster.etcd().write("key", "good");
        long last = cluster.etcd().write("key", "mistake");
        awaitSaved(cluster.files(), last);

        JsonObject plan = json(node, "snapshot restore latest --replace --dry-run --revision " + good)
                .getAsJsonObject();
        assertEquals(good, plan.get("revision").getAsLong(), plan::toString);
        assertEquals(
                "snapshot-with-changes",
                plan.getAsJsonObject("source").get("kind").getAsString());
        assertSays(plan.get("time").getAsString(), "T");
        assertSays(plan.get("lost").toString(), "newer-data", "revisions " + last + " to " + last);
        assertSays(plan.get("unproven").toString(), "No second member has confirmed");

        JsonObject refusal = json(node, "snapshot restore latest --replace --dry-run --revision 99")
                .getAsJsonObject()
                .getAsJsonObject("refusal");
        assertEquals("loss", refusal.get("kind").getAsString());
        JsonObject alternative = refusal.getAsJsonObject("alternative");
        assertEquals(last, alternative.get("revision").getAsLong());
        String command = alternative.get("command").getAsString().replace("etcd-aws ", "");
        assertEquals(last, json(node, command).getAsJsonObject().get("revision").getAsLong());

        JsonObject span = json(node, "snapshot list")
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .getAsJsonObject("restorable");
        assertEquals(last, span.get("lastRevision").getAsLong());
    }
}
