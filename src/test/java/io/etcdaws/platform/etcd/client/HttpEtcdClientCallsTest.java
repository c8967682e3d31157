package io.etcdaws.platform.etcd.client;

import static io.etcdaws.ScriptedServer.HANG;
import static io.etcdaws.ScriptedServer.RESET;
import static io.etcdaws.ScriptedServer.json;
import static io.etcdaws.ScriptedServer.text;
import static io.etcdaws.platform.etcd.EtcdException.await;
import static io.etcdaws.platform.etcd.client.Transcripts.MEMBERS;
import static io.etcdaws.platform.etcd.client.Transcripts.error34;
import static io.etcdaws.platform.etcd.client.Transcripts.error35;
import static io.etcdaws.platform.etcd.client.Transcripts.locking;
import static io.etcdaws.platform.etcd.client.Transcripts.serving;
import static io.etcdaws.platform.etcd.client.Transcripts.servingV2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.ScriptedServer.Answer;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.PeerState.Api;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.etcd.EtcdClient.Lock;
import io.etcdaws.platform.etcd.EtcdClient.LockAttempt;
import io.etcdaws.platform.etcd.EtcdClient.MemberList;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.credentials.Credentials;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class HttpEtcdClientCallsTest extends HttpEtcdClientFixture {
    private static final PeerUrl NEW_URL = PeerUrl.parse("http://127.0.0.9:2380");
    private static final MemberId LARGE_ID = MemberId.parseDecimal("17076653386407511093");
    private static final Member MEMBER = new Member(LARGE_ID, "", List.of(NEW_URL), List.of(), false);
    private static final String MEMBER_V2 = "/v2/members/ecfc75c7694a8435";
    private static final String LOCK_V2 = "/v2/keys/etcd-aws-membership-lock";
    private static final String ADD = "POST /v3/cluster/member/add";
    private static final String LOG_IN = "POST /v3/auth/authenticate";
    private static final Answer NO_USER = error35(400, 3, "etcdserver: user name is empty");
    private static final Answer INVALID_TOKEN = error35(401, 16, "etcdserver: invalid auth token");

    private CompletionStage<List<Member>> change(MembershipChange change) {
        return client.change(endpoint, change);
    }

    private CompletionStage<List<Member>> addVoter() {
        return change(new Add(NEW_URL, false));
    }

    private void usePassword() {
        client.use(Credentials.withoutTls(Optional.of(new Credentials.Login("root", "secret")), List.of()));
    }

    private ScriptedServer requireToken(String token, Answer otherwise) {
        return serving(clientPort, "3.5.30")
                .on(ADD, request -> request.header("authorization").equals(Optional.of(token)) ? MEMBERS : otherwise);
    }

    private Optional<String> headerOf(String request, String name) {
        return clientPort.requests().get(clientPort.asked().indexOf(request)).header(name);
    }

    @ParameterizedTest
    @CsvSource({"3.5.16, true, true", "3.5.16, false, false", "3.4.23, true, false"})
    void reportsWhoAnsweredAndWhetherThroughAQuorum(String version, boolean wanted, boolean confirmed) {
        serving(clientPort, version);
        MemberList list = await(client.members(endpoint, wanted));
        assertEquals(Optional.of(MemberId.parseHex(Transcripts.SELF_HEX)), list.answeredBy());
        assertEquals(confirmed, list.quorumRead());
    }

    @Test
    void findsOutOnlyOnceWhichApiAMemberSpeaks() {
        serving(clientPort, "3.5.16");
        await(client.members(endpoint, false));
        await(client.members(endpoint, false));
        assertEquals(List.of("GET /version", STATUS + " {}", LIST + " {}", LIST + " {}"), clientPort.asked());
    }

    @Test
    void sendsChangesAsEtcdSpellsThem() {
        serving(clientPort, "3.5.16").otherwise(MEMBERS);
        assertEquals(3, await(change(new Add(NEW_URL, true))).size());
        await(addVoter());
        await(change(new Remove(MEMBER)));
        await(change(new Promote(MEMBER)));
        await(client.transferLeadership(endpoint, LARGE_ID));
        await(change(new Update(MEMBER, NEW_URL)));
        assertEquals("""
                POST /v3/cluster/member/add {"peerURLs":["http://127.0.0.9:2380"],"isLearner":true}
                POST /v3/cluster/member/add {"peerURLs":["http://127.0.0.9:2380"]}
                POST /v3/cluster/member/remove {"ID":"17076653386407511093"}
                POST /v3/cluster/member/promote {"ID":"17076653386407511093"}
                POST /v3/maintenance/transfer-leadership {"targetID":"17076653386407511093"}
                POST /v3/cluster/member/update {"peerURLs":["http://127.0.0.9:2380"],"ID":"17076653386407511093"}
                """.lines().toList(), clientPort.asked().subList(2, 8));
    }

    @Test
    void neverAddsALearnerOnVersionsWithoutLearners() {
        clientPort
                .on("GET /version", Transcripts.version("3.3.10", "3.3.0"))
                .on("POST /v3beta/maintenance/status", Transcripts.STATUS_34);
        assertFails(Kind.UNSUPPORTED, change(new Add(NEW_URL, true)));
        assertEquals(List.of(), asked("member/add"));
    }

    @Test
    void understandsEtcdsRefusalsByTheirMessage() {
        assertMeans(Kind.DUPLICATE_URL, error34(412, 9, "etcdserver: Peer URLs already exists"));
        assertMeans(Kind.DUPLICATE_URL, error35(400, 9, "etcdserver: Peer URLs already exists"));
        assertMeans(Kind.INVALID, error35(400, 3, "etcdserver: given member URLs are invalid"));
        assertMeans(Kind.NOT_FOUND, error35(404, 5, "etcdserver: member not found"));
        assertMeans(Kind.NOT_NOW, error34(503, 14, "etcdserver: unhealthy cluster"));
        assertMeans(
                Kind.NOT_NOW, error35(500, 2, "etcdserver: re-configuration failed due to not enough started members"));
        assertMeans(Kind.TOO_MANY_LEARNERS, error35(400, 9, "etcdserver: too many learner members in cluster"));
        assertMeans(
                Kind.NOT_NOW,
                error35(400, 9, "etcdserver: can only promote a learner member which is in sync with leader"));
        assertMeans(Kind.NOT_A_LEARNER, error35(400, 9, "etcdserver: can only promote a learner member"));
        assertMeans(Kind.LEARNER, error35(503, 14, "etcdserver: rpc not supported for learner"));
        assertMeans(Kind.UNDECIDED, error35(503, 14, "etcdserver: no leader"));
        assertMeans(Kind.NOT_NOW, error34(412, 9, "etcdserver: not leader"));
        assertMeans(Kind.NOT_NOW, error35(400, 9, "etcdserver: bad leader transferee"));
        assertMeans(Kind.UNDECIDED, error35(503, 14, "etcdserver: request timed out"));
        assertMeans(Kind.UNDECIDED, error35(503, 14, "etcdserver: server stopped"));
        assertMeans(Kind.UNDECIDED, error35(504, 4, "context deadline exceeded"));
        assertMeans(Kind.UNDECIDED, error34(500, 2, "something new"));
        assertMeans(Kind.DENIED, error34(400, 3, "etcdserver: user name is empty"));
        assertMeans(Kind.DENIED, error35(403, 7, "etcdserver: permission denied"));
        assertMeans(
                Kind.DENIED,
                json(500, "{\"error\":{\"grpc_code\":2,\"http_code\":500,\"message\":\"auth: user name is empty\"}}"));
        assertMeans(Kind.UNSUPPORTED, text(404, "404 page not found\n"));
        assertMeans(Kind.UNDECIDED, text(502, "<html>Bad Gateway</html>"));
        assertMeans(Kind.GARBLED, json(200, "{\"members\":[{\"ID\":\"x\"}]}"));
        assertMeans(Kind.BROKEN, RESET);
    }

    private void assertMeans(Kind kind, Answer answer) {
        serving(clientPort, "3.5.16").on(ADD, answer);
        assertFails(kind, addVoter());
    }

    @Test
    void aHangingCallTimesOutAndItsConnectionIsClosed() throws InterruptedException {
        serving(clientPort, "3.5.16").on("POST /v3/cluster/member/remove", HANG);
        settings.set("timeouts.change", BRIEF);
        EtcdException failure = assertFails(Kind.TIMED_OUT, newClient().change(endpoint, new Remove(MEMBER)));
        assertFalse(failure.kind().nothingDone());
        assertTrue(clientPort.sawHangUp());
    }

    @Test
    void everyRequestOfAChangeHasAConnectionOfItsOwn() {
        serving(clientPort, "3.5.16").on(ADD, json(200, "{\"header\":{},\"members\":[]}"));
        probe();
        probe();
        int asked = clientPort.requests().size();
        await(addVoter());
        List<Integer> connections = clientPort.requests().stream()
                .map(ScriptedServer.Request::connection)
                .toList();
        List<Integer> ofTheChange = connections.subList(asked, connections.size());
        assertEquals(ofTheChange.size(), Set.copyOf(ofTheChange).size());
        assertTrue(Collections.disjoint(ofTheChange, connections.subList(0, asked)));
    }

    @Test
    void aRefusedConnectionIsNotMistakenForATimeOut() {
        int refusing = ScriptedServer.refusingPort();
        assertFails(Kind.CONNECTION_REFUSED, client.members(at(refusing, refusing), false));
    }

    @Test
    void aRequestThatWasNeverSentDoesNotShowThatAnythingListens() {
        TimedRequestSequence late = new TimedRequestSequence(
                new EtcdConnectionPool(KIT.system(), Credentials.none()),
                TimedRequestSequence.Purpose.QUESTION,
                SettingsBuilder.TIMEOUT);
        late.close();
        assertFails(Kind.NO_CONNECTION, late.send(endpoint.clientUrl(), HttpRequest.GET("/version")));
    }

    @Test
    void closesAConnectionThatHasEndedAlready() {
        clientPort.otherwise(RESET);
        EtcdConnectionPool pool = new EtcdConnectionPool(KIT.system(), Credentials.none());
        EtcdConnection ended = new EtcdConnection(pool, Credentials.Port.CLIENT, endpoint.clientUrl());
        assertFails(Kind.BROKEN, ended.ask(HttpRequest.GET("/version"), "etcd"));
        ended.close();
    }

    @Test
    void logsInWhenAskedToAndSendsTheBareToken() {
        requireToken("SkfjhYXAMWuAbghq.14", NO_USER).on(LOG_IN, json(200, "{\"token\":\"SkfjhYXAMWuAbghq.14\"}"));
        usePassword();
        await(addVoter());
        await(addVoter());
        assertEquals(List.of(LOG_IN + " {\"name\":\"root\",\"password\":\"secret\"}"), asked(LOG_IN));
    }

    /** etcd 3.5.16 answers like this if it checks client certificates. */
    @Test
    void logsInOnceWhenARequestWithoutATokenLacksThePermission() {
        requireToken("of root", error35(403, 7, "etcdserver: permission denied"))
                .on(LOG_IN, login(1, "of root"));
        usePassword();
        await(addVoter());

        requireToken("of nobody", error35(403, 7, "etcdserver: permission denied"));
        assertFails(Kind.DENIED, addVoter());
        assertEquals(1, asked(LOG_IN).size());
    }

    @Test
    void logsInAgainWhenItsTokenIsForgotten() {
        requireToken("second", INVALID_TOKEN).on(LOG_IN, json(200, "{\"token\":\"first\"}"));
        usePassword();
        assertFails(Kind.DENIED, addVoter());
        clientPort.on(LOG_IN, json(200, "{\"token\":\"second\"}"));
        await(addVoter());
    }

    private static Answer login(int cluster, String token) {
        return json(200, "{\"header\":{\"cluster_id\":\"" + cluster + "\"},\"token\":\"" + token + "\"}");
    }

    private void logInToTheFirstCluster() {
        requireToken("old.900", NO_USER).on(LOG_IN, login(1, "old.900"));
        usePassword();
        await(addVoter());
    }

    @Test
    void repeatsARequestThatHangsWithTheTokenOfAnEarlierCluster() {
        logInToTheFirstCluster();
        requireToken("restored.5", HANG).on(LOG_IN, login(2, "restored.5"));
        await(addVoter());
        await(addVoter());
        assertEquals(2, asked(LOG_IN).size());
    }

    @Test
    void doesNotRepeatASlowChangeWhoseSignedTokenARestoredClusterAccepts() {
        requireToken("head.old.signature", NO_USER).on(LOG_IN, login(1, "head.old.signature"));
        usePassword();
        await(addVoter());
        int before = asked(ADD).size();
        CompletableFuture<Answer> slow =
                new CompletableFuture<Answer>().completeOnTimeout(MEMBERS, 1200, TimeUnit.MILLISECONDS);
        clientPort.on(ADD, _ -> slow.join()).on(LOG_IN, login(2, "head.new.signature"));
        await(addVoter());
        assertEquals(before + 1, asked(ADD).size());
    }

    @Test
    void doesNotRepeatASlowChangeInTheSameCluster() {
        logInToTheFirstCluster();
        int before = asked(ADD).size();
        // The change is answered only after the second login.
        CompletableFuture<Answer> slow = new CompletableFuture<>();
        clientPort.on(ADD, _ -> slow.join()).on(LOG_IN, login(1, "old.901"));
        CompletionStage<List<Member>> added = addVoter();
        Awaitility.await().until(() -> {
            await(client.status(endpoint));
            return clientPort.requests().stream()
                    .anyMatch(it -> it.header("authorization").equals(Optional.of("old.901")));
        });
        slow.complete(MEMBERS);
        await(added);
        assertEquals(before + 1, asked(ADD).size());
    }

    @Test
    void keepsItsTokenWhileNobodyCanLogIn() {
        logInToTheFirstCluster();
        clientPort.on(LIST, HANG).on(LOG_IN, HANG);
        assertFails(Kind.TIMED_OUT, client.read(endpoint, BRIEF, api -> api.members(true)));
        await(addVoter());
    }

    @Test
    void sendsTheTokenOfALoginToNoOtherMember() {
        logInToTheFirstCluster();
        serving(peerPort, "3.5.30");
        await(client.status(at(peerPort.port(), peerPort.port())));
        assertEquals(
                List.of(),
                peerPort.requests().stream()
                        .flatMap(it -> it.header("authorization").stream())
                        .toList());
    }

    @Test
    void getsANewTokenForALearnerFromAnotherMember() {
        logInToTheFirstCluster();
        clientPort.on(LOG_IN, login(1, "later.950"));
        serving(peerPort, "3.5.30")
                .on(LOG_IN, error35(503, 14, "etcdserver: rpc not supported for learner"))
                .on(
                        LIST,
                        request -> request.header("authorization").equals(Optional.of("later.950"))
                                ? MEMBERS
                                : INVALID_TOKEN);
        assertFalse(await(client.members(at(peerPort.port(), peerPort.port()), false))
                .members()
                .isEmpty());
    }

    @Test
    void learnsFromAProbeThatAMemberRunsAnotherVersion() {
        serving(clientPort, "3.5.16");
        assertTrue(await(client.members(endpoint, true)).quorumRead());
        serving(clientPort, "3.4.23");
        assertServing();
        assertFalse(await(client.members(endpoint, true)).quorumRead());
    }

    @Test
    void aTokenNeedsNoLoginAndAMemberWithAnotherKeyGetsTheOtherOne() {
        requireToken("signed", INVALID_TOKEN);
        client.use(Credentials.withoutTls(Optional.empty(), List.of("signed with another key", "signed")));
        await(addVoter());
        assertEquals(List.of(), asked(LOG_IN));
    }

    @Test
    void aWrongPasswordIsDenied() {
        requireToken("any", NO_USER)
                .on(LOG_IN, error35(400, 3, "etcdserver: authentication failed, invalid user ID or password"));
        usePassword();
        assertFalse(assertFails(Kind.DENIED, addVoter()).detail().contains("secret"));
    }

    @Test
    void takesAndReleasesTheLockOfV3() {
        locking(clientPort, "3.5.16");
        Lock lock = await(client.lock(endpoint, "i-1")).taken().orElseThrow();
        assertEquals(new Lock(Api.V3, "4779623244927302916"), lock);
        await(client.unlock(endpoint, lock));
        String put = """
                POST /v3/kv/txn {"compare":[{"key":"%1$s","target":"CREATE","result":"EQUAL","create_revision":"0"}],\
                "success":[{"request_put":{"key":"%1$s","value":"aS0x","lease":"4779623244927302916"}}],\
                "failure":[{"request_range":{"key":"%1$s"}}]}""".formatted("ZXRjZC1hd3MvbWVtYmVyc2hpcC1sb2Nr");
        assertEquals(
                List.of("POST /v3/lease/grant {\"TTL\":\"60\"}", put, Transcripts.RELEASE_REQUEST),
                clientPort.asked().subList(2, 5));
    }

    @Test
    void reportsWhoHoldsTheLockAndLeavesNoLeaseBehind() {
        locking(clientPort, "3.5.16").on("POST /v3/kv/txn", Transcripts.LOCK_HELD_BY_I_2);
        assertEquals(LockAttempt.heldBy("i-2"), await(client.lock(endpoint, "i-1")));
        assertEquals(List.of(Transcripts.RELEASE_REQUEST), asked("revoke"));
    }

    @Test
    void aLockThatHasExpiredIsReleasedAlready() {
        serving(clientPort, "3.5.16")
                .on("POST /v3/kv/lease/revoke", error35(404, 5, "etcdserver: requested lease not found"));
        await(client.unlock(endpoint, new Lock(Api.V3, "777")));
    }

    @Test
    void changesMembersThroughV2() {
        servingV2(clientPort, "3.4.23")
                .on("POST /v2/members", json(201, "{\"id\":\"91476ec99f5c242\",\"name\":\"\",\"peerURLs\":[]}"))
                .on("PUT " + MEMBER_V2, text(204, ""))
                .on("DELETE " + MEMBER_V2, text(204, ""));
        String body = " {\"peerURLs\":[\"http://127.0.0.9:2380\"]}";
        assertEquals(3, await(change(new Update(MEMBER, NEW_URL))).size());
        assertEquals(List.of("PUT " + MEMBER_V2 + body), asked("PUT"));
        assertEquals(3, await(addVoter()).size());
        assertEquals(Optional.of("application/json"), headerOf("POST /v2/members" + body, "content-type"));
        await(change(new Remove(MEMBER)));
        assertFails(Kind.UNSUPPORTED, change(new Add(NEW_URL, true)));
        assertFails(Kind.UNSUPPORTED, change(new Promote(MEMBER)));
    }

    @Test
    void understandsTheRefusalsOfV2() {
        servingV2(clientPort, "3.4.23")
                .on("POST /v2/members", json(500, "{\"message\":\"Internal Server Error\"}"))
                .on("DELETE " + MEMBER_V2, json(410, "{\"message\":\"Member permanently removed: " + LARGE_ID + "\"}"));
        assertFails(Kind.REFUSED_WITHOUT_REASON, addVoter());
        assertFails(Kind.NOT_FOUND, change(new Remove(MEMBER)));
        clientPort.on("POST /v2/members", json(409, "{\"message\":\"membership: peerURL exists\"}"));
        assertFails(Kind.DUPLICATE_URL, addVoter());
    }

    @Test
    void takesAndReleasesTheLockOfV2() {
        String created = "{\"action\":\"create\",\"node\":{\"modifiedIndex\":7,\"createdIndex\":7}}";
        servingV2(clientPort, "3.4.23")
                .on("PUT " + LOCK_V2, json(201, created))
                .on("DELETE " + LOCK_V2, json(200, "{\"action\":\"compareAndDelete\"}"));
        usePassword();
        Lock lock = await(client.lock(endpoint, "i-1")).taken().orElseThrow();
        await(client.unlock(endpoint, lock));
        String put = asked("PUT").getFirst();
        assertTrue(put.contains("prevExist=false") && put.contains("ttl=60") && put.contains("value=i-1"), put);
        assertEquals(
                Optional.of("Basic cm9vdDpzZWNyZXQ="), headerOf("DELETE " + LOCK_V2 + "?prevIndex=7", "authorization"));
    }

    @Test
    void reportsWhoHoldsTheLockOfV2() {
        servingV2(clientPort, "3.4.23")
                .on("PUT " + LOCK_V2, json(412, "{\"errorCode\":105,\"message\":\"Key already exists\"}"))
                .on("GET " + LOCK_V2, json(200, "{\"action\":\"get\",\"node\":{\"value\":\"i-2\"}}"));
        assertEquals(LockAttempt.heldBy("i-2"), await(client.lock(endpoint, "i-1")));
    }
}
