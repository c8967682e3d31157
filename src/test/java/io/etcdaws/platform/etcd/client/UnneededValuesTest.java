package io.etcdaws.platform.etcd.client;

import static io.etcdaws.platform.etcd.EtcdException.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.ScriptedServer;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A value that etcd-aws does not need never spoils an answer of etcd. */
class UnneededValuesTest extends HttpEtcdClientFixture {
    private static final String NEEDED_METRICS =
            "etcd_server_has_leader 1\netcd_server_quota_backend_bytes 2.147483648e+09\n";

    private static final String NEW_FIELDS = """
            "ratio":"Infinity","huge":1e999,"below":"-1","nothing":null,"nested":{"list":[[],{},null]},""";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etcd_debugging_server_watch_send_loop_watch_stream_duration_per_event_seconds_sum +Inf",
                "etcd_ratio -Inf",
                "etcd_ratio NaN",
                "etcd_version{text=\"a b\"} new",
                "etcd_without_value",
                "etcd_network_active_peers{Local=\"a\",Remote=\"b\"} +Inf"
            })
    void aMetricWithoutAFiniteNumberIsLeftOut(String line) {
        clientPort.on("GET /metrics", ScriptedServer.text(NEEDED_METRICS));
        MemberMetrics usual = await(client.metrics(endpoint));
        clientPort.on("GET /metrics", ScriptedServer.text(line + "\n" + NEEDED_METRICS));

        assertEquals(usual, await(client.metrics(endpoint)));
        assertEquals(OptionalLong.of(2_147_483_648L), await(client.quota(endpoint)));
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 502})
    void aPageWithoutMetricsDoesNotProveThatAMemberIsSilent(int status) {
        clientPort.on("GET /metrics", ScriptedServer.text(NEEDED_METRICS));
        assertEquals(0, await(client.received(endpoint, new MemberId(1))));

        clientPort.on("GET /metrics", ScriptedServer.http(status, "text/html", "<h1>Try again later</h1>"));

        assertThrows(EtcdException.class, () -> EtcdException.await(client.received(endpoint, new MemberId(1))));
    }

    @Test
    void metricsWithAnInvalidDateOnlyLackTheTime() {
        clientPort.on("GET /metrics", ScriptedServer.http(200, "text/plain", NEEDED_METRICS, "Date: today"));

        MemberMetrics metrics = await(client.metrics(endpoint));

        assertEquals(List.of(true, Optional.empty()), List.of(metrics.hasLeader(), metrics.at()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "49ffffffffffffffff", "4dffffffff", "4a02ffff", "48ff01"})
    void aNewFieldOfAnyTypeIsSkippedInAStream(String field) throws IOException {
        assertEquals(7, ProtobufReader.numberIn(ByteBuffer.wrap(HexFormat.of().parseHex(field + "1007")), 2));
    }

    @Test
    void newFieldsDoNotChangeWhatAProbeSees() {
        Transcripts.serving(clientPort, "3.7.5");
        Serving usual = assertServing();
        answerWithNewFields("GET /version", Transcripts.version("3.7.5", "3.7.0"));
        answerWithNewFields(STATUS, Transcripts.STATUS_34);
        answerWithNewFields(LIST, Transcripts.MEMBERS);

        assertEquals(usual, probe());
    }

    @Test
    void newFieldsDoNotHideWhoHoldsTheLock() {
        Transcripts.locking(clientPort, "3.7.5");
        answerWithNewFields("POST /v3/kv/txn", Transcripts.LOCK_HELD_BY_I_2);

        assertEquals("i-2", await(client.lock(endpoint, "i-1")).holder());
    }

    @Test
    void oneMemberWithUnusualUrlsDoesNotHideTheOthers() {
        Transcripts.serving(clientPort, "3.7.5").on(LIST, ScriptedServer.json(200, """
                {%s,"members":[{"ID":"7566053002334159444","name":"n1","peerURLs":["http://127.0.0.2:2380"]},
                {"ID":"2","name":"etcd_2","peerURLs":["http://etcd_2:2380"],"clientURLs":["unix:///run/etcd.sock"]}]}
                """.formatted(Transcripts.HEADER)));

        assertEquals(
                List.of("n1", "etcd_2"),
                assertServing().members().stream().map(Member::name).toList());
    }

    private void answerWithNewFields(String request, ScriptedServer.Answer usual) {
        String body = usual.bytes().split("\r\n\r\n", 2)[1];
        clientPort.on(request, ScriptedServer.json(200, body.replace("{\"", "{" + NEW_FIELDS + "\"")));
    }
}
