package io.etcdaws.platform.etcd.client;

import static io.etcdaws.platform.etcd.EtcdException.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.credentials.Credentials;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AutoClose;

/** A client and the two ports of one etcd, scripted. */
public abstract class HttpEtcdClientFixture {
    static final ActorTestKit KIT = ActorTestKit.create();

    /** The timeout for servers that never answer. */
    static final Duration BRIEF = Duration.ofMillis(1500);

    static final String STATUS = "POST /v3/maintenance/status";
    public static final String LIST = "POST /v3/cluster/member/list";

    @AutoClose
    public final ScriptedServer clientPort = ScriptedServer.start();

    @AutoClose
    final ScriptedServer peerPort = ScriptedServer.start();

    public final EtcdEndpoint endpoint = at(clientPort.port(), peerPort.port());
    final SettingsBuilder settings = new SettingsBuilder();
    public final HttpEtcdClient client = newClient();

    /** With the settings as they are now. */
    final HttpEtcdClient newClient() {
        return new HttpEtcdClient(KIT.system(), settings.build(), Credentials.none());
    }

    static EtcdEndpoint at(int clientPort, int peerPort) {
        return new EtcdEndpoint(
                HostAddress.parse("127.0.0.1"), "http://127.0.0.1:" + clientPort, "http://127.0.0.1:" + peerPort);
    }

    public PeerState probe() {
        return await(client.probe(endpoint, SettingsBuilder.TIMEOUT));
    }

    Serving assertServing() {
        return assertInstanceOf(Serving.class, probe());
    }

    static String assertRejected(PeerState seen, String... reasons) {
        String detail = assertInstanceOf(Rejected.class, seen).detail();
        List.of(reasons).forEach(reason -> assertTrue(detail.contains(reason), detail));
        return detail;
    }

    static EtcdException assertFails(Kind kind, CompletionStage<?> call) {
        EtcdException failure = assertThrows(EtcdException.class, () -> await(call));
        assertEquals(kind, failure.kind(), failure.detail());
        return failure;
    }

    /** The requests to the client port that contain a text. */
    public List<String> asked(String text) {
        return clientPort.asked().stream().filter(it -> it.contains(text)).toList();
    }
}
