package io.etcdaws.etcd;

import static io.etcdaws.ScriptedServer.CLOSE;
import static io.etcdaws.ScriptedServer.HANG;
import static io.etcdaws.ScriptedServer.RESET;
import static io.etcdaws.ScriptedServer.json;
import static io.etcdaws.ScriptedServer.raw;
import static io.etcdaws.ScriptedServer.text;
import static io.etcdaws.etcd.HttpEtcdClientFixture.BRIEF;
import static io.etcdaws.etcd.HttpEtcdClientFixture.at;
import static io.etcdaws.etcd.HttpEtcdClientFixture.await;
import static io.etcdaws.etcd.Transcripts.peerPort;
import static io.etcdaws.etcd.Transcripts.serving;
import static io.etcdaws.etcd.Transcripts.servingV2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.etcd.EtcdSettings.ApiChoice;
import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerState.Api;
import io.etcdaws.membership.PeerState.Forming;
import io.etcdaws.membership.PeerState.HoldsData;
import io.etcdaws.membership.PeerState.Rejected;
import io.etcdaws.membership.PeerState.Serving;
import io.etcdaws.membership.PeerState.Silent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class HttpEtcdClientProbeTest {
    @RegisterExtension
    final HttpEtcdClientFixture etcd = new HttpEtcdClientFixture();

    /** The first request of a JVM loads a thousand classes. */
    @BeforeAll
    static void warmUp() {
        HttpEtcdClientFixture unused = new HttpEtcdClientFixture();
        serving(unused.clientPort, "3.5.16");
        unused.probe();
    }

    /** The table of {@link EtcdClient#probe}. */
    @Test
    void combinesTheAnswersOfBothPorts() throws IOException {
        try (FullServer full = new FullServer()) {
            int refuses = ScriptedServer.refusingPort();
            List<Integer> clientPorts = List.of(
                    port(server -> serving(server, "3.4.23")),
                    port(server -> serving(server, "3.5.16").on("POST /v3/maintenance/status", HANG)),
                    port(server -> server.otherwise(HANG)),
                    full.port(),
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
                    .map(client -> peerPorts.stream()
                            .map(peer -> etcd.impatientClient().probe(at(client, peer), BRIEF.multipliedBy(2)))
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
            Forming forming = (Forming) await(seen.get(4).get(0));
            assertEquals(ClusterId.parseHex(Transcripts.HEX_CLUSTER), forming.cluster());
            assertEquals("17076653386407511093", forming.members().get(1).id().toDecimal());
            String unreachable = ((Rejected) await(seen.get(4).get(4))).detail();
            assertTrue(unreachable.contains("client port cannot be reached"), unreachable);
        }
    }

    /** Drops new connections like a firewall, because its backlog is full. */
    private static final class FullServer implements AutoCloseable {
        private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        private final List<Socket> waiting = new ArrayList<>();

        FullServer() throws IOException {
            boolean full = false;
            while (!full) {
                Socket socket = new Socket();
                waiting.add(socket);
                try {
                    socket.connect(server.getLocalSocketAddress(), 200);
                } catch (SocketTimeoutException e) {
                    full = true;
                }
            }
        }

        int port() {
            return server.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            for (Socket socket : waiting) {
                socket.close();
            }
            server.close();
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
        serving(etcd.clientPort, "3.4.23");
        Serving before = (Serving) etcd.probe();
        etcd.clientPort.on("GET /version", HANG).on("POST /v3/cluster/member/list", HANG);
        assertEquals(before, recheck(before.at(0, before.database())));
        etcd.clientPort.on("POST /v3/maintenance/status", Transcripts.STATUS_NO_LEADER);
        assertInstanceOf(Silent.class, recheck(before));
    }

    private PeerState recheck(Serving before) {
        return HttpEtcdClientFixture.await(
                etcd.client().recheck(etcd.endpoint(), before, HttpEtcdClientFixture.PATIENT));
    }

    @Test
    void rejectsUnusableAdvertisedUrls() {
        assertTrue(rejection("http://127.0.0.1:99999").contains("is not a valid URL"));
        assertTrue(rejection("nonsense").contains("is not a valid URL"));
        assertTrue(rejection("https://127.0.0.1:2379")
                .contains("advertises https://127.0.0.1:2379, but etcd.client-scheme"));
    }

    private String rejection(String clientUrl) {
        Endpoint odd = new Endpoint(
                etcd.endpoint().address(), clientUrl, etcd.endpoint().peerUrl());
        EtcdException failure = HttpEtcdClientFixture.failure(etcd.client().members(odd, false));
        Rejected seen = assertInstanceOf(Rejected.class, etcd.probeBriefly(odd));
        assertTrue(seen.detail().startsWith(String.valueOf(failure.getMessage())), seen.detail());
        return seen.detail();
    }

    @Test
    void readsAHealthyLeaderOf34() {
        serving(etcd.clientPort, "3.4.23");
        Serving seen = assertInstanceOf(Serving.class, etcd.probe());
        assertEquals(ClusterId.parseHex(Transcripts.HEX_CLUSTER), seen.cluster());
        assertEquals(MemberId.parseHex(Transcripts.SELF_HEX), seen.self());
        assertTrue(seen.leads());
        assertFalse(seen.learner());
        assertEquals("3.4.23", seen.version());
        assertEquals("3.4.0", seen.clusterVersion());
        assertEquals(2, seen.term());
        assertEquals(11, seen.index());
        assertEquals(Api.V3, seen.api());
    }

    @Test
    void readsUnsignedIdsAndAbsentFieldsOfMembers() {
        serving(etcd.clientPort, "3.4.23");
        List<Member> members = ((Serving) etcd.probe()).members();
        Member unstarted = members.get(2);
        assertEquals("17076653386407511093", unstarted.id().toDecimal());
        assertTrue(unstarted.learner());
        assertFalse(unstarted.started());
        assertEquals("", unstarted.name());
        assertEquals("n2", members.get(0).name());
        assertTrue(members.get(0).voter());
        assertEquals(List.of("http://127.0.0.3:2379"), members.get(0).clientUrls());
    }

    @Test
    void readsThroughAQuorumFrom35On() {
        serving(etcd.clientPort, "3.5.16");
        assertTrue(((Serving) etcd.probe()).healthy());
        assertTrue(etcd.clientPort.asked().contains("POST /v3/cluster/member/list {\"linearizable\":true}"));
    }

    @Test
    void isNotHealthyWithoutItsQuorumOrItsData() {
        String list = "POST /v3/cluster/member/list";
        Map<String, Integer> ill = Map.of(
                "the read through a quorum fails, although health is still true",
                port(server -> serving(server, "3.5.16").on(list, unlessThroughQuorum(Transcripts.REQUEST_TIMED_OUT))),
                "the read through a quorum hangs",
                port(server -> serving(server, "3.5.16")
                        .on(list, unlessThroughQuorum(HANG))
                        .on("GET /health", HANG)),
                "its data is corrupt",
                port(server -> serving(server, "3.5.16").on("POST /v3/maintenance/status", Transcripts.STATUS_CORRUPT)),
                "health hangs",
                port(server -> serving(server, "3.4.23").on("GET /health", HANG)),
                "health is false",
                port(server -> serving(server, "3.4.23").on("GET /health", text(503, "{\"health\":\"false\"}"))));

        Map<String, CompletionStage<PeerState>> seen = new HashMap<>();
        ill.forEach((why, port) -> seen.put(why, etcd.client().probe(at(port, port), BRIEF)));

        seen.forEach((why, answer) -> {
            Serving state = (Serving) await(answer);
            assertFalse(state.healthy(), why);
            assertEquals(3, state.members().size(), why);
        });
    }

    private static Function<ScriptedServer.Request, ScriptedServer.Answer> unlessThroughQuorum(
            ScriptedServer.Answer otherwise) {
        return request -> request.body().contains("linearizable") ? otherwise : json(200, Transcripts.MEMBERS);
    }

    @Test
    void knowsTheLocalListWithoutALeader() {
        serving(etcd.clientPort, "3.5.16")
                .on("POST /v3/maintenance/status", Transcripts.STATUS_NO_LEADER)
                .on("GET /health", Transcripts.NO_LEADER_35);
        Serving seen = (Serving) etcd.probe();
        assertEquals(Optional.empty(), seen.leader());
        assertFalse(seen.healthy());
        assertEquals(3, seen.members().size());
    }

    @Test
    void aLearnerServesWithoutAList() {
        serving(etcd.clientPort, "3.5.16")
                .on("POST /v3/maintenance/status", Transcripts.STATUS_LEARNER)
                .on(
                        "POST /v3/cluster/member/list",
                        Transcripts.error35(503, 14, "etcdserver: rpc not supported for learner"));
        Serving seen = (Serving) etcd.probe();
        assertTrue(seen.learner());
        assertTrue(seen.healthy());
        assertEquals(List.of(), seen.members());
    }

    @Test
    void servesWithoutAListIfThatIsForbidden() {
        serving(etcd.clientPort, "3.5.16")
                .on("POST /v3/cluster/member/list", Transcripts.error35(403, 7, "etcdserver: permission denied"));
        Serving seen = (Serving) etcd.probe();
        assertTrue(seen.healthy());
        assertEquals(List.of(), seen.members());
    }

    @Test
    void fallsBackToV2IfTheGatewayIsOff() {
        servingV2(etcd.clientPort, "3.4.23");
        Serving seen = assertInstanceOf(Serving.class, etcd.probe());
        assertEquals(Api.V2, seen.api());
        assertEquals(ClusterId.parseHex(Transcripts.HEX_CLUSTER), seen.cluster());
        assertTrue(seen.leads());
        assertEquals(3, seen.members().size());
        assertEquals("91476ec99f5c242", seen.members().get(2).id().toString());
        assertFalse(seen.members().get(2).started());
    }

    /** Recorded from etcd 3.0.17 among 2.3.8 members. Its v3 API is unavailable until they are upgraded. */
    @Test
    void speaksV2ToAMemberThatIsAheadOfACluster() {
        servingV2(etcd.clientPort, "3.0.17")
                .on(
                        "POST /v3alpha/maintenance/status",
                        json(503, "{\"Error\":\"etcdserver: not capable\",\"Code\":14}"));
        assertEquals(Api.V2, assertInstanceOf(Serving.class, etcd.probe()).api());
    }

    /** etcd 3.5.16 returns this error permanently if its log shows that the cluster was upgraded from etcd 2. */
    @Test
    void explainsTheNotCapableError() {
        serving(etcd.clientPort, "3.5.16")
                .on("POST /v3/maintenance/status", Transcripts.error35(503, 14, "etcdserver: not capable"));
        String said = assertInstanceOf(Rejected.class, etcd.probe()).detail();
        assertTrue(said.contains("not capable") && said.contains("restart this one"), said);
    }

    @Test
    void ignoresAStaleLeaderOfV2() {
        servingV2(etcd.clientPort, "3.4.23")
                .on("GET /v2/members/leader", json(503, "{\"message\":\"During election\"}"));
        Serving seen = (Serving) etcd.probe();
        assertEquals(Optional.empty(), seen.leader());
        assertFalse(seen.healthy());
    }

    @Test
    void speaksToEtcd2WhateverItsVersionLooksLike() {
        servingV2(etcd.clientPort, "2.3.8");
        assertEquals("2.3.8", ((Serving) etcd.probe()).version());
        etcd.clientPort.on("GET /version", text(200, "etcd 2.0.9"));
        assertEquals("2.0.9", ((Serving) etcd.probe()).version());
        assertEquals("", ((Serving) etcd.probe()).clusterVersion());
        assertFalse(etcd.clientPort.asked().stream().anyMatch(it -> it.contains("/v3")));
    }

    @Test
    void findsTheOlderPrefixesOfV3() {
        etcd.clientPort
                .on("GET /version", Transcripts.version("3.3.10", "3.3.0"))
                .on("GET /health", Transcripts.HEALTH_34)
                .on("POST /v3beta/maintenance/status", Transcripts.STATUS_34)
                .on("POST /v3beta/cluster/member/list", json(200, Transcripts.MEMBERS));
        assertEquals("3.3.10", ((Serving) etcd.probe()).version());
        etcd.clientPort
                .on("GET /version", Transcripts.version("3.2.26", "3.2.0"))
                .on("POST /v3alpha/maintenance/status", Transcripts.STATUS_34)
                .on("POST /v3alpha/cluster/member/list", json(200, Transcripts.MEMBERS));
        assertEquals(3, ((Serving) etcd.probe()).members().size());
        assertFalse(
                etcd.clientPort.asked().stream().anyMatch(it -> it.contains("linearizable")),
                "3.0 refuses a field that it does not know");
    }

    @Test
    void explainsHowToEnableAnApi() {
        etcd.clientPort.on("GET /version", Transcripts.version("3.4.23", "3.4.0"));
        String said = assertInstanceOf(Rejected.class, etcd.probe()).detail();
        assertTrue(said.contains("enable-grpc-gateway: true") && said.contains("--enable-v2"), said);
        etcd.clientPort.on("GET /version", Transcripts.version("3.6.7", "3.6.0"));
        assertFalse(((Rejected) etcd.probe()).detail().contains("--enable-v2"));
    }

    @Test
    void aPinnedApiIsTheOnlyOneTried() {
        servingV2(etcd.clientPort, "3.4.23");
        PeerState seen = await(etcd.client(ApiChoice.V3).probe(etcd.endpoint(), HttpEtcdClientFixture.PATIENT));
        assertTrue(assertInstanceOf(Rejected.class, seen).detail().contains("ETCD_AWS_ETCD_API=auto"));
    }

    @Test
    void aGatewayThatCannotCallItsOwnServerIsRejectedWithTheReason() {
        serving(etcd.clientPort, "3.4.23")
                .on("POST /v3/maintenance/status", Transcripts.error34(503, 14, "connection closed"));
        String said = assertInstanceOf(Rejected.class, etcd.probe()).detail();
        assertTrue(said.contains("clientAuth"), said);
        servingV2(etcd.clientPort, "3.4.23");
        assertEquals(Api.V2, assertInstanceOf(Serving.class, etcd.probe()).api());
    }

    @Test
    void anEtcdThatRequiresALogInIsRejectedWithAHint() {
        serving(etcd.clientPort, "3.5.30")
                .on("POST /v3/maintenance/status", Transcripts.error35(400, 3, "etcdserver: user name is empty"));
        String said = assertInstanceOf(Rejected.class, etcd.probe()).detail();
        assertTrue(said.contains("ETCD_AWS_ETCD_PASSWORD_FILE"), said);
    }

    @Test
    void resetsAndClosedConnectionsAndGarbageAreRejected() {
        peerPort(etcd.peerPort, "not_decided");
        for (ScriptedServer.Answer answer : List.of(
                RESET,
                CLOSE,
                raw("SSH-2.0-OpenSSH_9.2p1\r\n\r\n"),
                text(200, "It works!"),
                json(200, "{\"etcdserver\":"),
                json(200, "[]"),
                json(500, "{}"))) {
            etcd.clientPort.on("GET /version", answer);
            assertInstanceOf(Rejected.class, etcd.probe(), answer.bytes());
        }
    }

    @Test
    void anEndlessBodyIsCutOff() {
        etcd.clientPort.on("GET /version", text(200, "x".repeat(3_000_000)));
        String said = assertInstanceOf(Rejected.class, etcd.probe()).detail();
        assertTrue(said.contains("too large") || said.contains("exceeded"), said);
        etcd.clientPort.on("GET /version", raw("HTTP/1.1 200 OK\r\n\r\nx".repeat(3_000_000)));
        assertInstanceOf(Rejected.class, etcd.probe());
    }

    @Test
    void answersBeforeTheDeadlineAndClosesWhatIsLeftOpen() throws InterruptedException {
        etcd.clientPort.otherwise(HANG);
        etcd.peerPort.otherwise(HANG);
        etcd.probeBriefly();
        assertTrue(etcd.clientPort.sawHangUp());
        assertTrue(etcd.peerPort.sawHangUp());
    }

    @Test
    void probesNeedThreeRequestsAndKeepTheirConnection() {
        serving(etcd.clientPort, "3.5.16");
        peerPort(etcd.peerPort, "3.5.0");
        for (int i = 0; i < 5; i++) {
            assertInstanceOf(Serving.class, etcd.probe());
        }
        assertEquals(15, etcd.clientPort.requests().size());
        assertEquals(1, etcd.clientPort.connections().size());
    }

    @Test
    void connectionsThatWereClosedMeanwhileAreReplaced() {
        for (ScriptedServer.Answer closed : List.of(RESET, CLOSE)) {
            serving(etcd.clientPort, "3.5.16");
            assertInstanceOf(Serving.class, etcd.probe());
            Set<Integer> before = etcd.clientPort.connections();
            etcd.clientPort.on(
                    "GET /version",
                    request -> before.contains(request.connection()) ? closed : Transcripts.version("3.5.16", "3.5.0"));
            assertInstanceOf(Serving.class, etcd.probe());
            assertFalse(before.containsAll(etcd.clientPort.connections()));
        }
    }

    @Test
    void detectsThatEtcdHangsAndRecovers() {
        serving(etcd.clientPort, "3.5.16");
        assertInstanceOf(Serving.class, etcd.probe());
        etcd.clientPort.on("GET /version", HANG);
        etcd.peerPort.otherwise(HANG);
        assertInstanceOf(Silent.class, etcd.probeBriefly());
        serving(etcd.clientPort, "3.5.16");
        assertInstanceOf(Serving.class, etcd.probe());
    }
}
