package io.etcdaws.it.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.recovery.RecoveringGroup;
import io.etcdaws.platform.datadir.DatabaseEditor;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The memory of a restore does not grow with the revisions of a key, such as a heartbeat in a cluster that nobody compacts. */
@Tag("large-leases")
class ManyRevisionsIT extends RecordingTest {
    private static final int REVISIONS = 1_500_000;
    private static final int CREATE_REVISION_FIELD = 2;

    /** Gives the key {@code heartbeat} its history while etcd is stopped, because so many writes would take minutes. */
    private void stopWithLongHistory(LabNode node) throws IOException {
        KeyClient etcd = new KeyClient(node);
        long lease = etcd.grant(3600);
        etcd.write("data", "good");
        long created = KeyClient.revisionIn(etcd.call("kv/put", KeyClient.put("heartbeat", "0", lease)));
        // etcd commits its database for a snapshot.
        etcdctl(node, "snapshot save " + directory.resolve("unused.db"));
        node.killEtcd();
        Iterator<DatabaseEditor.Edit> writes = LongStream.range(1, REVISIONS)
                .mapToObj(number -> heartbeat(created, number, lease))
                .iterator();
        try (DatabaseFile file = new DatabaseFile(node.dataDirectory().resolve(DatabaseFile.IN_DATA_DIRECTORY));
                DatabaseEditor editor = DatabaseEditor.of(file)) {
            editor.edit(
                    file, DatabaseFile.KEYS, () -> writes.hasNext() ? Optional.of(writes.next()) : Optional.empty());
            editor.commit();
        }
    }

    private static DatabaseEditor.Edit heartbeat(long created, long number, long lease) {
        ByteBuffer position =
                ByteBuffer.allocate(17).putLong(0, created + number).put(8, (byte) '_');
        ProtobufWriter stored = new ProtobufWriter()
                .bytes(EtcdFieldNumbers.KEY_VALUE_KEY, ByteString.fromString("heartbeat"))
                .number(CREATE_REVISION_FIELD, created)
                .number(EtcdFieldNumbers.KEY_VALUE_MOD_REVISION, created + number)
                .number(EtcdFieldNumbers.KEY_VALUE_VERSION, number + 1)
                .bytes(EtcdFieldNumbers.KEY_VALUE_VALUE, ByteString.fromString("" + number))
                .number(EtcdFieldNumbers.KEY_VALUE_LEASE, lease);
        return new DatabaseEditor.Edit(position, Optional.of(ByteBuffer.wrap(stored.toBytes())));
    }

    private static Map<String, String> keysOn(LabNode node) {
        return KeyClient.keysIn(new KeyClient(node).all());
    }

    @Test
    void aRestoreReplacesTheHistoryOfAKeyThatHasChanged() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode node = backedUp(group.node(0));
        stopWithLongHistory(node);
        node.startEtcd();
        LabGroup.awaitMembers(group.nodes());
        node.run("snapshot", "save").succeeded();
        String id = store(group).catalog().readable().getFirst().id().toString();
        KeyClient etcd = new KeyClient(node);
        etcd.call("kv/put", KeyClient.put("heartbeat", "later", etcd.grant(3600)));
        Map<String, String> expected = keysOn(node);
        etcd.write("data", "bad");
        node.machine().boot();

        node.run("snapshot", "restore", id, "--replace", "--yes").succeeded();

        assertEquals(expected, keysOn(node));
    }

    @Test
    void theAutomaticRecoveryKeepsTheKeyAsItIs() throws IOException {
        LabGroup group = groupOf(1).serving();
        stopWithLongHistory(group.node(0));
        RecoveringGroup recovering = new RecoveringGroup(
                live(
                        group,
                        node -> node.with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + directory.resolve("store"))
                                .with("ETCD_AWS_CHANGES_INTERVAL", "1s")
                                .with("ETCD_AWS_RECOVERY_AUTOMATIC", "on")
                                .with("ETCD_AWS_RECOVERY_AFTER", "1s")),
                new DirectoryStore(directory.resolve("store")));
        recovering.writeAndAwaitSign();
        String expected = keysOn(recovering.node(0)).getOrDefault("heartbeat", "");
        assertSays(expected, "" + REVISIONS);

        recovering.replace(List.of(recovering.node(0)));
        recovering.awaitRestored();

        assertEquals(expected, keysOn(recovering.node(0)).get("heartbeat"));
    }
}
