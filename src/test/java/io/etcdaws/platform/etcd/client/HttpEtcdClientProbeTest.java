package io.etcdaws.platform.etcd.client;

import static io.etcdaws.ScriptedServer.CLOSE;
import static io.etcdaws.ScriptedServer.HANG;
import static io.etcdaws.ScriptedServer.RESET;
import static io.etcdaws.ScriptedServer.json;
import static io.etcdaws.ScriptedServer.raw;
import static io.etcdaws.ScriptedServer.text;
import static io.etcdaws.platform.etcd.EtcdException.await;
import static io.etcdaws.platform.etcd.client.Transcripts.MEMBERS;
import static io.etcdaws.platform.etcd.client.Transcripts.error35;
import static io.etcdaws.platform.etcd.client.Transcripts.peerPort;
import static io.etcdaws.platform.etcd.client.Transcripts.serving;
import static io.etcdaws.platform.etcd.client.Transcripts.servingV2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.ScriptedServer.Answer;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Api;
import io.etcdaws.model.PeerState.Forming;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdSettings.ApiChoice;
import io.etcdaws.platform.etcd.credentials.Credentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class HttpEtcdClientProbeTest extends HttpEtcdClientFixture {
    @AutoClose
    private final ServerSocket neverAccepting = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

    HttpEtcdClientProbeTest() throws IOException {}

    /** The first request of a JVM loads a thousand classes. */
    @BeforeAll
    static void warmUp() throws IOException {
        HttpEtcdClientFixture unused = new HttpEtcdClientProbeTest();
        serving(unused.clientPort, "3.5.16");
        unused.probe();
    }

    /** The table of {@code EtcdClient#probe}. */
    @Test
    void combinesTheAnswersOfBothPorts() throws IOException {
        int refuses = ScriptedServer.refusingPort();
        List<Integer> clientPorts = List.of(
                port(server -> serving(server, "3.4.23")),
                port(server -> serving(server, "3.5.16").on(STATUS, HANG)),
                port(server -> server.otherwise(HANG)),
                droppingPort(),
                refuses,
                port(server -> server.otherwise(text(200, "It works!"))));
        List<Integer> peerPorts = List.of(
                port(server -> peerPort(server, "not_decided")),
                port(server -> atRevision("1", peerPort(server, "not_decided"))),
                port(server -> atRevision("2", peerPort(server, "not_decided"))),
                port(server -> atRevision("90071992547409931", peerPort(server, "not_decided"))),
                port(server -> peerPort(server, "3.5.0")),
                refuses,
                port(server -> server.otherwise(HANG)),
                port(server -> server.otherwise(text(200, "It works!"))));

        // Each probe needs its own client, because clients remember which clusters were restored.
        List<List<CompletionStage<PeerState>>> seen = clientPorts.stream()
                .map(port -> peerPorts.stream()
                        .map(peer -> newClient().probe(at(port, peer), BRIEF.multipliedBy(2)))
                        .toList())
                .toList();

        // A member restored from a snapshot has data, although its cluster has not decided a version.
        assertEquals(
                """
                Serving  Serving  Serving   Serving   Serving   Serving    Serving Serving
                Silent   Silent   Silent    Silent    Silent    Silent     Silent  Silent
                Forming  Forming  HoldsData HoldsData HoldsData Silent     Silent  Rejected
                Forming  Forming  Rejected  Rejected  Rejected  Silent     Silent  Rejected
                Forming  Forming  Rejected  Rejected  Rejected  NotServing Silent  Rejected
                Rejected Rejected Rejected  Rejected  Rejected  Rejected   Rejected Rejected
                """.replaceAll(" +", " "),
                seen.stream()
                        .map(row -> row.stream()
                                .map(state -> await(state).getClass().getSimpleName())
                                .collect(Collectors.joining(" ", "", "\n")))
                        .collect(Collectors.joining()));
        HoldsData data = (HoldsData) await(seen.get(2).get(4));
        assertEquals("3.5.0", data.clusterVersion());
        assertEquals(2, data.members().size());
        Forming forming = (Forming) await(seen.get(4).getFirst());
        assertEquals(ClusterId.parseHex(Transcripts.HEX_CLUSTER), forming.cluster());
        assertEquals("17076653386407511093", forming.members().get(1).id().toDecimal());
        assertRejected(await(seen.get(4).get(4)), "client port cannot be reached");
    }

    /** Without the evidence of the health check, the login may only be slow. */
    @ParameterizedTest
    @CsvSource({"false, HoldsData", "true, Silent"})
    @Tag("slow")
    void aMemberThatCannotAnswerALoginHasNoQuorumIfItIsUnhealthy(boolean healthy, String state) {
        serving(clientPort, "3.5.30")
                .on(STATUS, Transcripts.error35(400, 3, "etcdserver: user name is empty"))
                .on("POST /v3/auth/authenticate", HANG)
                .on("GET /health", healthy ? Transcripts.HEALTH_35 : Transcripts.NO_LEADER_35);
        peerPort(peerPort, "3.5.0");
        client.use(Credentials.withoutTls(Optional.of(new Credentials.Login("root", "secret")), List.of()));

        assertEquals(
                state,
                await(client.probe(endpoint, BRIEF.multipliedBy(2))).getClass().getSimpleName());
    }

    /** Drops new connections like a firewall, because its backlog is full. */
    private int droppingPort() throws IOException {
        while (true) {
            // A closed connection stays in the backlog.
            try (Socket socket = new Socket()) {
                socket.connect(neverAccepting.getLocalSocketAddress(), 200);
            } catch (SocketTimeoutException _) {
                return neverAccepting.getLocalPort();
            }
        }
    }

    private static int port(UnaryOperator<ScriptedServer> script) {
        return script.apply(ScriptedServer.start()).port();
    }

    private static ScriptedServer atRevision(String revision, ScriptedServer server) {
        return server.on("GET /members/hashkv", json(200, "{\"header\":{\"revision\":" + revision + "},\"hash\":1}"));
    }

    @Test
    void rechecksWithTheStatusAlone() {
        serving(clientPort, "3.4.23");
        Serving before = assertServing();
        clientPort.on("GET /version", HANG).on(LIST, HANG);
        assertEquals(before, recheck(before.at(0, before.database())));
        clientPort.on(STATUS, Transcripts.STATUS_NO_LEADER);
        assertInstanceOf(Silent.class, recheck(before));
    }

    private PeerState recheck(Serving before) {
        return await(client.recheck(endpoint, before, SettingsBuilder.TIMEOUT));
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:99999, INVALID, is not a valid URL",
        "nonsense, INVALID, is not a valid URL",
        "https://127.0.0.1:2379, TLS, 'advertises https://127.0.0.1:2379, but etcd.client-scheme'"
    })
    void rejectsUnusableAdvertisedUrls(String clientUrl, EtcdException.Kind kind, String reason) {
        EtcdEndpoint odd = new EtcdEndpoint(endpoint.address(), clientUrl, endpoint.peerUrl());
        String failure = assertFails(kind, client.members(odd, false)).detail();
        assertTrue(assertRejected(await(client.probe(odd, BRIEF)), reason).startsWith(failure));
    }

    @Test
    void readsAHealthyLeaderOf34WithUnsignedIdsAndAbsentFields() {
        serving(clientPort, "3.4.23");
        Serving seen = assertServing();

        assertEquals(ClusterId.parseHex(Transcripts.HEX_CLUSTER), seen.cluster());
        assertEquals(MemberId.parseHex(Transcripts.SELF_HEX), seen.self());
        assertTrue(seen.leads());
        assertFalse(seen.learner());
        assertEquals("3.4.23", seen.versions().server());
        assertEquals("3.4.0", seen.clusterVersion());
        assertEquals(2, seen.position().term());
        assertEquals(11, seen.position().index());
        assertEquals(Api.V3, seen.versions().api());

        Member started = seen.members().getFirst();
        assertEquals("n2", started.name());
        assertTrue(started.voter());
        assertEquals(List.of("http://127.0.0.3:2379"), started.clientUrls());
        Member unstarted = seen.members().get(2);
        assertEquals("17076653386407511093", unstarted.id().toDecimal());
        assertTrue(unstarted.learner());
        assertFalse(unstarted.started());
        assertEquals("", unstarted.name());
    }

    @Test
    void isNotHealthyWithoutItsQuorumOrItsData() {
        Map<String, Integer> ill = Map.of(
                "the read through a quorum fails, although health is still true",
                port(server -> serving(server, "3.5.16").on(LIST, unlessThroughQuorum(Transcripts.REQUEST_TIMED_OUT))),
                "the read through a quorum hangs",
                port(server -> serving(server, "3.5.16")
                        .on(LIST, unlessThroughQuorum(HANG))
                        .on("GET /health", HANG)),
                "its data is corrupt",
                port(server -> serving(server, "3.5.16").on(STATUS, Transcripts.STATUS_CORRUPT)),
                "health hangs",
                port(server -> serving(server, "3.4.23").on("GET /health", HANG)),
                "health is false",
                port(server -> serving(server, "3.4.23").on("GET /health", text(503, "{\"health\":\"false\"}"))));

        Map<String, CompletionStage<PeerState>> seen = new HashMap<>();
        ill.forEach((why, port) -> seen.put(why, client.probe(at(port, port), BRIEF)));

        seen.forEach((why, answer) -> {
            Serving state = (Serving) await(answer);
            assertFalse(state.healthy(), why);
            assertEquals(3, state.members().size(), why);
        });
    }

    private static Function<ScriptedServer.Request, Answer> unlessThroughQuorum(Answer otherwise) {
        return request -> request.body().contains("linearizable") ? otherwise : MEMBERS;
    }

    @Test
    void knowsTheLocalListWithoutALeader() {
        serving(clientPort, "3.5.16")
                .on(STATUS, Transcripts.STATUS_NO_LEADER)
                .on("GET /health", Transcripts.NO_LEADER_35);
        Serving seen = assertServing();
        assertEquals(Optional.empty(), seen.leader());
        assertFalse(seen.healthy());
        assertEquals(3, seen.members().size());
    }

    @Test
    void aLearnerWithoutQuorumGivesTheListOfItsPeerPort() {
        serving(clientPort, "3.5.16")
                .on(STATUS, Transcripts.STATUS_LEARNER)
                .on(LIST, error35(503, 14, "etcdserver: rpc not supported for learner"))
                .on("GET /health", Transcripts.NO_LEADER_35);
        Transcripts.peerPort(peerPort, "3.5.0");
        Serving seen = assertServing();
        assertFalse(seen.healthy());
        assertEquals(
                List.of("n2", "n1"), seen.members().stream().map(Member::name).toList());
    }

    @Test
    void aLearnerServesWithoutAList() {
        serving(clientPort, "3.5.16")
                .on(STATUS, Transcripts.STATUS_LEARNER)
                .on(LIST, error35(503, 14, "etcdserver: rpc not supported for learner"));
        Serving seen = assertServing();
        assertTrue(seen.learner());
        assertTrue(seen.healthy());
        assertEquals(List.of(), seen.members());
    }

    @Test
    void servesWithoutAListIfThatIsForbidden() {
        serving(clientPort, "3.5.16").on(LIST, error35(403, 7, "etcdserver: permission denied"));
        Serving seen = assertServing();
        assertTrue(seen.healthy());
        assertEquals(List.of(), seen.members());
    }

    @Test
    void fallsBackToV2IfTheGatewayIsOff() {
        servingV2(clientPort, "3.4.23");
        Serving seen = assertServing();
        assertEquals(Api.V2, seen.versions().api());
        assertEquals(ClusterId.parseHex(Transcripts.HEX_CLUSTER), seen.cluster());
        assertTrue(seen.leads());
        assertEquals(3, seen.members().size());
        assertEquals("91476ec99f5c242", seen.members().get(2).id().toString());
        assertFalse(seen.members().get(2).started());
    }

    /** Recorded from etcd 3.0.17 among 2.3.8 members. Its v3 API is unavailable until they are upgraded. */
    @Test
    void speaksV2ToAMemberThatIsAheadOfACluster() {
        servingV2(clientPort, "3.0.17")
                .on(
                        "POST /v3alpha/maintenance/status",
                        json(503, "{\"Error\":\"etcdserver: not capable\",\"Code\":14}"));
        assertEquals(Api.V2, assertServing().versions().api());
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # etcd 3.5.16 returns this error permanently if its log shows that the cluster was upgraded from etcd 2.
            3.5.16, 503, 14, not capable,        restart this one
            3.5.30, 400, 3,  user name is empty, ETCD_AWS_ETCD_PASSWORD_FILE
            """)
    void rejectsARefusedStatusWithAHint(String version, int status, int code, String error, String hint) {
        serving(clientPort, version).on(STATUS, error35(status, code, "etcdserver: " + error));
        assertRejected(probe(), error, hint);
    }

    @Test
    void ignoresAStaleLeaderOfV2() {
        servingV2(clientPort, "3.4.23").on("GET /v2/members/leader", json(503, "{\"message\":\"During election\"}"));
        Serving seen = assertServing();
        assertEquals(Optional.empty(), seen.leader());
        assertFalse(seen.healthy());
    }

    @Test
    void speaksToEtcd2WhateverItsVersionLooksLike() {
        servingV2(clientPort, "2.3.8");
        assertEquals("2.3.8", assertServing().versions().server());
        clientPort.on("GET /version", text(200, "etcd 2.0.9"));
        assertEquals("2.0.9", assertServing().versions().server());
        assertEquals("", assertServing().clusterVersion());
        assertEquals(List.of(), asked("/v3"));
    }

    @Test
    void findsTheOlderPrefixesOfV3() {
        clientPort
                .on("GET /version", Transcripts.version("3.3.10", "3.3.0"))
                .on("GET /health", Transcripts.HEALTH_34)
                .on("POST /v3beta/maintenance/status", Transcripts.STATUS_34)
                .on("POST /v3beta/cluster/member/list", MEMBERS);
        assertEquals("3.3.10", assertServing().versions().server());
        clientPort
                .on("GET /version", Transcripts.version("3.2.26", "3.2.0"))
                .on("POST /v3alpha/maintenance/status", Transcripts.STATUS_34)
                .on("POST /v3alpha/cluster/member/list", MEMBERS);
        assertEquals(3, assertServing().members().size());
        assertEquals(List.of(), asked("linearizable"), "3.0 refuses a field that it does not know");
    }

    @Test
    void explainsHowToEnableAnApi() {
        clientPort.on("GET /version", Transcripts.version("3.4.23", "3.4.0"));
        assertRejected(probe(), "enable-grpc-gateway: true", "--enable-v2");
        clientPort.on("GET /version", Transcripts.version("3.6.7", "3.6.0"));
        assertFalse(assertRejected(probe()).contains("--enable-v2"));
    }

    @Test
    void aPinnedApiIsTheOnlyOneTried() {
        servingV2(clientPort, "3.4.23");
        settings.set("api", ApiChoice.V3);
        assertRejected(await(newClient().probe(endpoint, SettingsBuilder.TIMEOUT)), "ETCD_AWS_ETCD_API=auto");
    }

    @Test
    void aGatewayThatCannotCallItsOwnServerIsRejectedWithTheReason() {
        serving(clientPort, "3.4.23").on(STATUS, Transcripts.error34(503, 14, "connection closed"));
        assertFalse(assertRejected(probe(), "connection closed").contains("clientAuth"), "it uses no TLS");
        servingV2(clientPort, "3.4.23");
        assertEquals(Api.V2, assertServing().versions().api());
    }

    @Test
    void resetsAndClosedConnectionsAndGarbageAreRejected() {
        peerPort(peerPort, "not_decided");
        for (Answer answer : List.of(
                RESET,
                CLOSE,
                raw("SSH-2.0-OpenSSH_9.2p1\r\n\r\n"),
                text(200, "It works!"),
                json(200, "{\"etcdserver\":"),
                json(200, "[]"),
                json(500, "{}"))) {
            clientPort.on("GET /version", answer);
            assertInstanceOf(Rejected.class, probe(), answer.bytes());
        }
    }

    /** The bytes are those of etcd 3.5.16 and 3.6.17 with --listen-client-http-urls. */
    @Test
    void aClientPortThatServesOnlyGrpcIsNamedAndItsPeerPortProvesThatEtcdRuns() {
        clientPort.on("GET /version", raw("\0\0\6\4\0\0\0\0\0\0\5\0\0@\0"));
        assertFalse(probe().runsUnreadably());
        peerPort(peerPort, "3.5.0");
        assertTrue(probe().runsUnreadably());
        assertFalse(assertRejected(probe(), "this port serves only gRPC", "etcd.client-http-port")
                .contains("00 00"));

        clientPort.on("GET /version", raw("SSH-2.0-OpenSSH_9.2p1\r\n\r\n"));
        assertRejected(probe(), "/version: the answer is not HTTP;");
    }

    @Test
    void anEtcdThatStartsDuringTheProbeIsNotTakenForUnreadable() {
        int opensLate = ScriptedServer.refusingPort();
        List<ScriptedServer> opened = new CopyOnWriteArrayList<>();
        peerPort(peerPort, "3.5.0").on("GET /version", _ -> {
            opened.add(ScriptedServer.start(opensLate, server -> serving(server, "3.5.16")));
            return json(200, "{\"etcdserver\":\"3.5.16\",\"etcdcluster\":\"3.5.0\"}");
        });
        PeerState seen = await(client.probe(at(opensLate, peerPort.port()), SettingsBuilder.TIMEOUT));
        opened.forEach(ScriptedServer::close);
        assertInstanceOf(Serving.class, seen, seen.describe());
    }

    @Test
    void asksTheHttpPortInPlaceOfTheAdvertisedClientPort() {
        int advertised = ScriptedServer.refusingPort();
        settings.set("clientPort", advertised).set("clientHttpPort", Optional.of(clientPort.port()));
        clientPort.on("GET /version", text(500, "at the HTTP port"));
        assertRejected(
                await(newClient().probe(at(advertised, peerPort.port()), SettingsBuilder.TIMEOUT)), "at the HTTP port");
    }

    @Test
    void anEndlessBodyIsCutOff() {
        clientPort.on("GET /version", text(200, "x".repeat(3_000_000)));
        assertRejected(probe(), "/version: the answer is larger than the limit of 1 MiB");
        clientPort.on("GET /version", raw("HTTP/1.1 200 OK\r\n\r\nx".repeat(3_000_000)));
        assertInstanceOf(Rejected.class, probe());
    }

    @Test
    void aShortBodyWithTooManyPiecesOrValuesIsCutOff() {
        String chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
        clientPort.on("GET /version", raw(chunked + "1\r\nx\r\n".repeat(20_001) + "0\r\n\r\n"));
        assertRejected(probe(), "/version: the answer is larger than the limit of 20,000 pieces");
        clientPort.on("GET /version", json(200, "[" + "{},".repeat(25_000) + "{}]"));
        assertRejected(probe(), "/version: the answer is larger than the limit of 50,000 values");
    }

    @Test
    void answersBeforeTheDeadlineAndClosesWhatIsLeftOpen() throws InterruptedException {
        clientPort.otherwise(HANG);
        peerPort.otherwise(HANG);
        await(client.probe(endpoint, BRIEF));
        assertTrue(clientPort.sawHangUp());
        assertTrue(peerPort.sawHangUp());
    }

    @Test
    void probesFrom35OnReadThroughAQuorumWithThreeRequestsAndKeepTheirConnection() {
        serving(clientPort, "3.5.16").on("GET /metrics", text(200, ""));
        peerPort(peerPort, "3.5.0");
        for (int i = 0; i < 5; i++) {
            assertTrue(assertServing().healthy());
        }
        assertEquals(5, asked(LIST + " {\"linearizable\":true}").size());
        assertEquals(15, clientPort.requests().size() - asked("GET /metrics").size());
        assertEquals(1, clientPort.connections().size());
    }

    @Test
    void theStatusForAComparisonNeedsNoNewConnection() {
        serving(clientPort, "3.5.16");
        await(client.status(endpoint));
        await(client.status(endpoint));
        assertEquals(1, clientPort.connections().size());
    }

    @Test
    void connectionsThatWereClosedMeanwhileAreReplaced() {
        for (Answer closed : List.of(RESET, CLOSE)) {
            serving(clientPort, "3.5.16");
            assertServing();
            Set<Integer> before = clientPort.connections();
            clientPort.on(
                    "GET /version",
                    request -> before.contains(request.connection()) ? closed : Transcripts.version("3.5.16", "3.5.0"));
            assertServing();
            assertFalse(before.containsAll(clientPort.connections()));
        }
    }

    @Test
    void detectsThatEtcdHangsAndRecovers() {
        serving(clientPort, "3.5.16");
        assertServing();
        clientPort.on("GET /version", HANG);
        peerPort.otherwise(HANG);
        assertInstanceOf(Silent.class, await(client.probe(endpoint, BRIEF)));
        serving(clientPort, "3.5.16");
        assertServing();
    }

    @Test
    void readsTheQuotaOfAnOlderLeaderOnceInItsTerm() {
        serving(clientPort, "3.5.16");
        assertEquals(0, assertServing().database().quota());
        clientPort.on("GET /metrics", text(200, "etcd_server_quota_backend_bytes 8.388608e+06\n"));

        assertEquals(8_388_608, assertServing().database().quota());
        assertEquals(8_388_608, assertServing().database().quota());

        assertEquals(2, asked("GET /metrics").size());
    }

    @Test
    void readsMetricsThatFormerMembersHaveMadeLarge() {
        String ofFormerMember = "etcd_network_peer_round_trip_time_seconds_bucket{To=\"f\",le=\"0.0001\"} 1\n";
        clientPort.on(
                "GET /metrics",
                text(
                        200,
                        ofFormerMember.repeat(40_000)
                                + "etcd_network_peer_round_trip_time_seconds_sum{To=\"b\"} 0.1\n"
                                + "etcd_network_disconnected_peers_total{Local=\"a\",Remote=\"c\"} 2\n"
                                + "etcd_network_active_peers{Local=\"a\",Remote=\"d\"} 1"));

        PeerDetails details = await(client.details(endpoint, Duration.ofSeconds(30)));

        assertEquals(Set.of(new MemberId(0xb)), details.reached());
        assertEquals(
                Map.of(new MemberId(0xc), 2),
                details.stability().ifKnown().orElseThrow().disconnects());
    }

    @Test
    void metricsThatAreCutShortAreAFailure() {
        clientPort.on(
                "GET /metrics",
                ScriptedServer.raw("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\netcd_server_has_leader 1\n"));

        assertThrows(RuntimeException.class, () -> await(client.details(endpoint, Duration.ofSeconds(1))));
    }
}
