package io.etcdaws.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.etcd.Credentials.Login;
import io.etcdaws.etcd.EtcdClient.Lock;
import io.etcdaws.etcd.EtcdClient.LockAttempt;
import io.etcdaws.etcd.EtcdClient.MemberList;
import io.etcdaws.etcd.EtcdException.Kind;
import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.Database;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.MembershipChange;
import io.etcdaws.membership.MembershipChange.Add;
import io.etcdaws.membership.MembershipChange.Update;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerUrl;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** etcd's v3 API through its JSON gateway. */
record V3Api(Conversation conversation, String baseUrl, Dialect dialect) implements MembersApi {
    /** The alarm of a member whose database has reached its quota. Every member reports it. */
    private static final String NO_SPACE = "NOSPACE";

    private static final String CORRUPT = "CORRUPT";

    /** With the key, its value and a lease. */
    private static final String PUT_IF_ABSENT = """
            {
              "compare": [{"key": "%1$s", "target": "CREATE", "result": "EQUAL", "create_revision": "0"}],
              "success": [{"request_put": {"key": "%1$s", "value": "%2$s", "lease": "%3$s"}}],
              "failure": [{"request_range": {"key": "%1$s"}}]
            }
            """;

    /** The member answers this without a quorum. */
    @Override
    public CompletionStage<Status> status() {
        return call("/maintenance/status", new JsonObject()).thenApply(reply -> EtcdJson.read(reply, V3Api::statusOf));
    }

    private static Status statusOf(HttpReply reply) {
        JsonObject answer = EtcdJson.object(reply);
        JsonObject header = EtcdJson.inner(answer, "header");
        long leader = EtcdJson.unsigned(answer, "leader");
        long applied = EtcdJson.unsigned(answer, "raftAppliedIndex");
        String alarms = EtcdJson.list(answer, "errors").toString();
        return new Status(
                ClusterId.parseDecimal(EtcdJson.text(header, "cluster_id")),
                MemberId.parseDecimal(EtcdJson.text(header, "member_id")),
                leader == 0 ? Optional.empty() : Optional.of(new MemberId(leader)),
                EtcdJson.readBoolean(answer, "isLearner"),
                EtcdJson.unsigned(answer, "raftTerm"),
                // etcd before 3.4 does not report the applied index.
                applied == 0 ? EtcdJson.unsigned(answer, "raftIndex") : applied,
                EtcdJson.unsigned(header, "revision"),
                new Database(
                        EtcdJson.unsigned(answer, "dbSize"),
                        EtcdJson.unsigned(answer, "dbSizeInUse"),
                        alarms.contains(NO_SPACE),
                        alarms.contains(CORRUPT)),
                EtcdJson.text(answer, "version"));
    }

    @Override
    public CompletionStage<MemberList> members(boolean quorumRead) {
        JsonObject request = new JsonObject();
        // Only 3.5 and later support this field.
        boolean linearizable = quorumRead && dialect.readsThroughQuorum();
        if (linearizable) {
            request.addProperty("linearizable", true);
        }
        return call("/cluster/member/list", request)
                .thenApply(reply -> EtcdJson.read(reply, it -> {
                    JsonObject answer = EtcdJson.object(it);
                    JsonObject header = EtcdJson.inner(answer, "header");
                    return new MemberList(
                            ClusterId.parseDecimal(EtcdJson.text(header, "cluster_id")),
                            Optional.of(MemberId.parseDecimal(EtcdJson.text(header, "member_id"))),
                            membersIn(answer),
                            linearizable);
                }));
    }

    @Override
    public CompletionStage<List<Member>> change(MembershipChange change) {
        if (change instanceof Add add) {
            return add(add.peerUrl(), add.learner());
        }
        // etcd's paths name the changes as we do.
        JsonObject request = change instanceof Update update ? EtcdJson.peerUrls(update.peerUrl()) : new JsonObject();
        request.addProperty("ID", change.changedMember().orElseThrow().toDecimal());
        return change("/cluster/member/" + change.kind(), request);
    }

    private CompletionStage<List<Member>> add(PeerUrl peerUrl, boolean learner) {
        if (learner && !dialect.version().atLeast(3, 4)) {
            // Older versions ignore the field and would add a voter.
            return MembersApi.unsupported("learners require etcd 3.4 or later, and this is " + dialect.version());
        }
        JsonObject request = EtcdJson.peerUrls(peerUrl);
        if (learner) {
            request.addProperty("isLearner", true);
        }
        return change("/cluster/member/add", request);
    }

    @Override
    public CompletionStage<Void> transferLeadership(MemberId target) {
        return call("/maintenance/transfer-leadership", withId("targetID", target.toDecimal()))
                .thenAccept(reply -> {});
    }

    CompletionStage<Void> defragment() {
        return call("/maintenance/defragment", new JsonObject()).thenAccept(reply -> {});
    }

    /** Each member that has raised the alarm has its own. */
    CompletionStage<Void> endNoSpace() {
        JsonObject question = new JsonObject();
        question.addProperty("action", "GET");
        return call("/maintenance/alarm", question).thenCompose(reply -> {
            CompletionStage<Void> ended = CompletableFuture.completedFuture(null);
            for (JsonElement each : EtcdJson.list(EtcdJson.object(reply), "alarms")) {
                JsonObject alarm = each.getAsJsonObject();
                if (EtcdJson.text(alarm, "alarm").equals(NO_SPACE)) {
                    alarm.addProperty("action", "DEACTIVATE");
                    ended = ended.thenCompose(
                            before -> call("/maintenance/alarm", alarm).thenAccept(done -> {}));
                }
            }
            return ended;
        });
    }

    @Override
    public CompletionStage<LockAttempt> lock(String holder, Duration timeToLive) {
        return call("/lease/grant", withId("TTL", Long.toString(timeToLive.toSeconds())))
                .thenApply(reply -> EtcdJson.text(EtcdJson.object(reply), "ID"))
                .thenCompose(lease -> putUnderLease(holder, lease));
    }

    private CompletionStage<LockAttempt> putUnderLease(String holder, String lease) {
        Lock lock = new Lock(PeerState.Api.V3, lease);
        String transaction = PUT_IF_ABSENT.formatted(base64(EtcdClient.LOCK_KEY), base64(holder), lease);
        CompletionStage<LockAttempt> put = call(
                        "/kv/txn", JsonParser.parseString(transaction).getAsJsonObject())
                .thenApply(reply -> EtcdJson.read(reply, it -> attemptOf(it, lock)));
        return put.handle((attempt, failure) -> attempt instanceof LockAttempt.Taken
                        ? put
                        // Releases an unused lease at once.
                        : unlock(lock).handle((done, ignored) -> put).thenCompose(stage -> stage))
                .thenCompose(stage -> stage);
    }

    private static LockAttempt attemptOf(HttpReply reply, Lock lock) {
        JsonObject answer = EtcdJson.object(reply);
        if (EtcdJson.readBoolean(answer, "succeeded")) {
            return new LockAttempt.Taken(lock);
        }
        for (JsonElement response : EtcdJson.list(answer, "responses")) {
            JsonObject range = EtcdJson.inner(response.getAsJsonObject(), "response_range");
            for (JsonElement found : EtcdJson.list(range, "kvs")) {
                byte[] holder = Base64.getDecoder().decode(EtcdJson.text(found.getAsJsonObject(), "value"));
                return new LockAttempt.HeldBy(new String(holder, UTF_8));
            }
        }
        return new LockAttempt.HeldBy("another node");
    }

    @Override
    public CompletionStage<Void> unlock(Lock lock) {
        // Every version supports this path.
        return call("/kv/lease/revoke", withId("ID", lock.handle())).handle((reply, failure) -> {
            if (failure != null && EtcdException.of(failure).kind() != Kind.NOT_FOUND) {
                throw EtcdException.of(failure);
            }
            return null;
        });
    }

    private CompletionStage<List<Member>> change(String path, JsonObject request) {
        return call(path, request)
                .thenApply(reply -> EtcdJson.read(reply, it -> membersIn(EtcdJson.object(it))))
                // Old versions answer without a list.
                .thenCompose(members -> members.isEmpty()
                        ? members(false).thenApply(MemberList::members)
                        : CompletableFuture.completedFuture(members));
    }

    private static List<Member> membersIn(JsonObject answer) {
        return EtcdJson.members(EtcdJson.list(answer, "members"), "ID", MemberId::parseDecimal);
    }

    /** Logs in or takes another token if etcd requires it, and tries again. */
    private CompletionStage<HttpReply> call(String path, JsonObject request) {
        Optional<String> first = conversation.tokens().current();
        return post(path, request, first)
                .thenCompose(reply -> {
                    if (reply.ok() || !Refusals.asksForLogin(reply)) {
                        return CompletableFuture.completedFuture(reply);
                    }
                    // Nothing was done, so a retry is safe. No login in advance, because it needs a quorum.
                    if (conversation.login().isPresent()) {
                        return logIn(conversation.login().get())
                                .thenCompose(token -> post(path, request, Optional.of(token)));
                    }
                    Optional<String> other = conversation.tokens().replace(first);
                    return other.isPresent() ? post(path, request, other) : CompletableFuture.completedFuture(reply);
                })
                .thenApply(HttpReply::orRefusal);
    }

    /** A token for calls that do not go through the gateway, if there is one or a user to log in as. */
    CompletionStage<Optional<String>> token() {
        if (conversation.login().isEmpty()) {
            // After any call, the current token is one that this member accepts.
            return conversation.tokens().current().isEmpty()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : call("/auth/role/list", new JsonObject())
                            .handle((reply, failure) -> conversation.tokens().current());
        }
        return logIn(conversation.login().get()).thenApply(Optional::of).exceptionally(failure -> {
            // Without quorum nobody can log in, but a member still accepts a token that it knows.
            return Optional.of(conversation.tokens().current().orElseThrow(() -> EtcdException.of(failure)));
        });
    }

    private CompletionStage<String> logIn(Login as) {
        JsonObject request = new JsonObject();
        request.addProperty("name", as.username());
        request.addProperty("password", as.password());
        return post("/auth/authenticate", request, Optional.empty()).thenApply(reply -> {
            String token = EtcdJson.text(EtcdJson.object(reply.orRefusal()), "token");
            conversation.tokens().set(token);
            return token;
        });
    }

    private CompletionStage<HttpReply> post(String path, JsonObject body, Optional<String> token) {
        HttpRequest request = HttpRequest.POST(dialect.prefix() + path)
                .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, body.toString()));
        // etcd rejects a token with "Bearer" before it.
        return conversation.send(
                baseUrl,
                token.isPresent() ? request.addHeader(RawHeader.create("Authorization", token.get())) : request);
    }

    private static JsonObject withId(String field, String decimal) {
        JsonObject request = new JsonObject();
        request.addProperty(field, decimal);
        return request;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
