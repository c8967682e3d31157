package io.etcdaws.maintenance;

import static io.etcdaws.ScriptedServer.json;
import static io.etcdaws.platform.etcd.client.Transcripts.HEADER;
import static io.etcdaws.platform.etcd.client.Transcripts.MEMBERS;
import static io.etcdaws.platform.etcd.client.Transcripts.error35;
import static io.etcdaws.platform.etcd.client.Transcripts.locking;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.ScriptedServer.Answer;
import io.etcdaws.maintenance.rules.DefragmentationRules;
import io.etcdaws.maintenance.rules.MaintenanceStep;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.client.HttpEtcdClientFixture;
import io.etcdaws.platform.etcd.client.Transcripts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses a cluster of one member whose database needs defragmentation. */
class DefragmenterTest extends HttpEtcdClientFixture {
    private static final HostAddress ADDRESS = HostAddress.parse("127.0.0.1");
    private static final Answer ALONE = json(200, """
            {%s,"members":[{"ID":"7566053002334159444","name":"n1","peerURLs":["http://127.0.0.1:2380"],
            "clientURLs":["http://127.0.0.1:2379"]}]}""".formatted(HEADER));

    @BeforeEach
    void start() {
        locking(clientPort, "3.6.7").on(LIST, ALONE).on("POST /v3/maintenance/defragment", json(200, "{}"));
        clientPort.on("POST /v3/kv/range", json(200, "{}"));
    }

    /** Describes the step that was taken, or why none was. */
    private String next() {
        Observation seen = Samples.observation(
                MonotonicTime.LONG_AGO,
                new LocalNode(new InstanceId("i-0000000a"), ADDRESS, "eu-central-1", "a"),
                Samples.group(Samples.instance(1)),
                DataDirectory.UNIDENTIFIED,
                Map.of(ADDRESS, probe()));
        List<MaintenanceStep> taken = new ArrayList<>();
        MaintenanceStep step = new Defragmenter(client, _ -> endpoint, new DatabaseDirectory(Path.of("missing")))
                .takeNext(seen, now -> DefragmentationRules.next(now, (_, _) -> true), taken::add);
        assertEquals(taken.size(), asked("POST /v3/maintenance/defragment {}").size(), step.toString());
        return step.toString();
    }

    private void assertReleased() {
        List<String> asked = clientPort.asked();
        assertEquals(Transcripts.RELEASE_REQUEST, asked.getLast());
    }

    @Test
    void defragmentsUnderTheLock() {
        assertEquals("defragment the database of n1, in which 4 kB of 20 kB are free", next());
        assertReleased();
    }

    @Test
    void waitsWhileAnotherNodeHoldsTheLock() {
        clientPort.on("POST /v3/kv/txn", Transcripts.LOCK_HELD_BY_I_2);

        assertEquals("wait, because the members are locked by i-2", next());
    }

    @Test
    void decidesAgainOnWhatHasChangedBeforeTheLockWasTaken() {
        clientPort.on("POST /v3/kv/txn", _ -> {
            clientPort.on(LIST, MEMBERS);
            return Transcripts.LOCK_TAKEN;
        });

        assertEquals("wait, because n2 is not healthy and up to date", next());
        assertReleased();
    }

    @Test
    void waitsWhileTheMembersNodeReportsAFullDisk() {
        byte[] key = "etcd-aws/disk-nearly-full/6900051e73e7c254".getBytes(StandardCharsets.UTF_8);
        clientPort.on(
                "POST /v3/kv/range",
                json(200, "{\"kvs\":[{\"key\":\"" + Base64.getEncoder().encodeToString(key) + "\"}]}"));
        assertTrue(next().startsWith("wait, because the node of n1 reports that its disk has no room"));
    }

    @Test
    void needsNoLockWhileTheDatabaseIsFull() {
        clientPort.on("POST /v3/lease/grant", error35(429, 8, "etcdserver: mvcc: database space exceeded"));

        assertEquals("defragment the database of n1, in which 4 kB of 20 kB are free", next());
    }
}
