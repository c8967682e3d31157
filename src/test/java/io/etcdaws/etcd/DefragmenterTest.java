package io.etcdaws.etcd;

import static io.etcdaws.ScriptedServer.json;
import static io.etcdaws.etcd.Transcripts.HEADER;
import static io.etcdaws.etcd.Transcripts.error35;
import static io.etcdaws.etcd.Transcripts.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.ScriptedServer.Answer;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.DataDirectory;
import io.etcdaws.membership.Defragmentation;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.Node;
import io.etcdaws.membership.Observation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Uses a cluster of one member whose database needs defragmentation. */
class DefragmenterTest {
    private static final Address ADDRESS = Address.parse("127.0.0.1");
    private static final Answer ALONE = json(200, """
            {%s,"members":[{"ID":"7566053002334159444","name":"n1","peerURLs":["http://127.0.0.1:2380"],
            "clientURLs":["http://127.0.0.1:2379"]}]}""".formatted(HEADER));
    private static final Answer TAKEN = json(200, "{\"succeeded\":true,\"responses\":[{\"response_put\":{}}]}");

    @RegisterExtension
    final HttpEtcdClientFixture etcd = new HttpEtcdClientFixture();

    @BeforeEach
    void start() {
        serving(etcd.clientPort, "3.6.7")
                .on("POST /v3/cluster/member/list", ALONE)
                .on("POST /v3/lease/grant", json(200, "{\"ID\":\"777\",\"TTL\":\"60\"}"))
                .on("POST /v3/kv/txn", TAKEN)
                .on("POST /v3/maintenance/defragment", json(200, "{}"))
                .on("POST /v3/kv/lease/revoke", json(200, "{}"));
    }

    /** Describes the step that was taken, or why none was. */
    private String next() {
        Observation seen = Samples.observation(
                Instant.EPOCH,
                new Node(new InstanceId("i-0000000a"), ADDRESS, "eu-central-1", "a"),
                Samples.group(Samples.instance(1)),
                DataDirectory.UNIDENTIFIED,
                Map.of(ADDRESS, etcd.probe()));
        List<String> taken = new ArrayList<>();
        String step = new Defragmenter(etcd.client(), address -> etcd.endpoint())
                .takeNext(
                        seen,
                        now -> Defragmentation.next(now, (member, database) -> true),
                        taking -> taken.add(taking.toString()))
                .toString();
        List<String> asked = etcd.clientPort.asked();
        assertEquals(taken.size(), asked.indexOf("POST /v3/maintenance/defragment {}") < 0 ? 0 : 1, step);
        return step;
    }

    private void assertReleased() {
        List<String> asked = etcd.clientPort.asked();
        assertEquals("POST /v3/kv/lease/revoke {\"ID\":\"777\"}", asked.get(asked.size() - 1));
    }

    @Test
    void defragmentsUnderTheLock() {
        assertEquals("defragment the database of n1, in which 0 of 0 MB are free", next());
        assertReleased();
    }

    @Test
    void waitsWhileAnotherNodeHoldsTheLock() {
        etcd.clientPort.on(
                "POST /v3/kv/txn",
                json(200, "{\"responses\":[{\"response_range\":{\"kvs\":[{\"key\":\"eA==\",\"value\":\"aS0y\"}]}}]}"));

        assertEquals("wait, because the members are locked by i-2", next());
    }

    @Test
    void decidesAgainOnWhatHasChangedBeforeTheLockWasTaken() {
        etcd.clientPort.on("POST /v3/kv/txn", request -> {
            etcd.clientPort.on("POST /v3/cluster/member/list", json(200, Transcripts.MEMBERS));
            return TAKEN;
        });

        assertEquals("wait, because n2 is not healthy and up to date", next());
        assertReleased();
    }

    @Test
    void needsNoLockWhileTheDatabaseIsFull() {
        etcd.clientPort.on("POST /v3/lease/grant", error35(429, 8, "etcdserver: mvcc: database space exceeded"));

        assertEquals("defragment the database of n1, in which 0 of 0 MB are free", next());
    }
}
