package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.failure;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WritingClientTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    private final ScriptedServer etcd = ScriptedServer.start();
    private final List<String> urls = new CopyOnWriteArrayList<>(List.of("http://127.0.0.1:" + etcd.port()));
    private final List<String> written = new CopyOnWriteArrayList<>();
    private final WritingClient client = new WritingClient(KIT.system(), () -> List.copyOf(urls), true);

    @AfterEach
    void stop() {
        urls.clear();
        etcd.close();
    }

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    /** The server acknowledges three writes, and stores a fourth one without an answer. A put has the form of a stored pair. */
    private WritingClient.ReadBack readBackWithout(int lost) {
        etcd.on("POST /v3/kv/put", put -> {
            written.add(put.body());
            return ScriptedServer.json(written.size() <= 3 ? 200 : 503, "{}");
        });
        etcd.on(
                "POST /v3/kv/range",
                _ -> ScriptedServer.json(
                        200, "{\"kvs\": " + List.copyOf(written).subList(lost, 4) + "}"));
        client.start();
        await().until(() -> written.size() > 3);
        return client.readBack();
    }

    @Test
    void findsEachAcknowledgedWrite() {
        assertEquals(new WritingClient.ReadBack(3, 3), readBackWithout(0));
    }

    @Test
    void anUnacknowledgedWriteDoesNotHideALostOne() {
        assertEquals(new WritingClient.ReadBack(3, 2), readBackWithout(1));
    }

    @Test
    void aReadThatFailsProvesNothing() {
        etcd.otherwise(ScriptedServer.json(503, "{}"));

        assertTrue(failure(client::readBack).startsWith("no etcd has answered"));
    }
}
