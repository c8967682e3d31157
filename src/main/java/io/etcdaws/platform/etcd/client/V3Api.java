package io.etcdaws.platform.etcd.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdCallFutures;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.EtcdClient.Lock;
import io.etcdaws.platform.etcd.EtcdClient.LockAttempt;
import io.etcdaws.platform.etcd.EtcdClient.MemberList;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.MemberStatus;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * etcd's v3 API through its JSON gateway.
 *
 * @param grpcUrl the client port, which is not that of the gateway if etcd has a separate HTTP port
 */
record V3Api(TimedRequestSequence requests, String baseUrl, String grpcUrl, Dialect dialect)
        implements VersionedEtcdApi {
    /** The alarm of a member whose database has reached its quota. Every member reports it. */
    private static final String NO_SPACE = "NOSPACE";

    private static final String CORRUPT = "CORRUPT";

    /** The member answers this without a quorum. */
    @Override
    public CompletionStage<MemberStatus> status() {
        return call("/maintenance/status", new EtcdJson()).thenApply(reply -> reply.readJson(V3Api::statusOf));
    }

    /** A negative number switches the quota off. */
    private static long quotaIn(EtcdJson status) {
        return status.text("dbSizeQuota").startsWith("-") ? 0 : status.unsigned("dbSizeQuota");
    }

    private static MemberStatus statusOf(EtcdJson answer) {
        EtcdJson header = answer.object("header");
        long leader = answer.unsigned("leader");
        long applied = answer.unsigned("raftAppliedIndex");
        boolean noSpace = answer.texts("errors").anyMatch(error -> error.contains(NO_SPACE));
        boolean corrupt = answer.texts("errors").anyMatch(error -> error.contains(CORRUPT));
        return new MemberStatus(
                ClusterId.parseDecimal(header.text("cluster_id")),
                MemberId.parseDecimal(header.text("member_id")),
                leader == 0 ? Optional.empty() : Optional.of(new MemberId(leader)),
                answer.isTrue("isLearner"),
                answer.unsigned("raftTerm"),
                // etcd before 3.4 does not report the applied index.
                applied == 0 ? answer.unsigned("raftIndex") : applied,
                header.unsigned("revision"),
                new DatabaseStatus(
                        answer.unsigned("dbSize"), answer.unsigned("dbSizeInUse"), noSpace, corrupt, quotaIn(answer)),
                answer.text("version"));
    }

    @Override
    public CompletionStage<MemberList> members(boolean quorumRead) {
        boolean linearizable = quorumRead && dialect.readsThroughQuorum();
        return call("/cluster/member/list", new EtcdJson().put("linearizable", linearizable))
                .thenApply(reply -> reply.readJson(answer -> new MemberList(
                        ClusterId.parseDecimal(answer.object("header").text("cluster_id")),
                        Optional.of(
                                MemberId.parseDecimal(answer.object("header").text("member_id"))),
                        membersIn(answer),
                        linearizable)));
    }

    @Override
    public CompletionStage<List<Member>> change(MembershipChange change) {
        return switch (change) {
            // Older versions ignore the field and would add a voter.
            case Add(var _, var learner)
            when learner && !dialect.version().atLeast(3, 4) ->
                VersionedEtcdApi.unsupported("learners require etcd 3.4 or later, and this is " + dialect.version());
            case Add(var url, var learner) ->
                change("add", new EtcdJson().put(url).put("isLearner", learner));
            case Remove(var member, var _) ->
                change("remove", new EtcdJson().put("ID", member.id().toDecimal()));
            case Promote(var member) ->
                change("promote", new EtcdJson().put("ID", member.id().toDecimal()));
            case Update(var member, var url) ->
                change("update", new EtcdJson().put(url).put("ID", member.id().toDecimal()));
        };
    }

    private CompletionStage<List<Member>> change(String action, EtcdJson request) {
        return call("/cluster/member/" + action, request).thenCompose(reply -> {
            List<Member> members = reply.readJson(V3Api::membersIn);
            // Old versions answer without a list.
            return members.isEmpty() ? members(false).thenApply(MemberList::members) : completedFuture(members);
        });
    }

    private static List<Member> membersIn(EtcdJson answer) {
        return answer.objects("members")
                .map(it -> it.toMember("ID", MemberId::parseDecimal))
                .toList();
    }

    @Override
    public CompletionStage<Void> transferLeadership(MemberId target) {
        return run("/maintenance/transfer-leadership", new EtcdJson().put("targetID", target.toDecimal()));
    }

    /** etcd reads all pages for this hash, and goes on writing meanwhile. The hash itself differs between sound members. */
    CompletionStage<Void> readDatabase() {
        return run("/maintenance/hash", new EtcdJson());
    }

    CompletionStage<Void> defragment() {
        return run("/maintenance/defragment", new EtcdJson());
    }

    /** The seconds that a lease was granted for; empty if it has ended. */
    CompletionStage<OptionalLong> timeToLive(long lease) {
        return timeToLive(lease, this::call);
    }

    /** See {@link ChangeSource#timeToLiveWithoutLogin}. */
    CompletionStage<OptionalLong> timeToLiveWithoutLogin(long lease) {
        return timeToLive(lease, gateway()::callWithoutLogin);
    }

    private static CompletionStage<OptionalLong> timeToLive(
            long lease, BiFunction<String, EtcdJson, CompletionStage<HttpReply>> send) {
        return send.apply("/kv/lease/timetolive", new EtcdJson().put("ID", Long.toString(lease)))
                .thenApply(reply -> reply.readJson(answer -> answer.unsigned("grantedTTL")))
                .thenApply(seconds -> seconds == 0 ? OptionalLong.empty() : OptionalLong.of(seconds));
    }

    /** Reads the revision through a quorum. etcd refuses a token for its revision only after the quorum has answered. */
    CompletionStage<ChangeSource.Confirmed> confirmed() {
        return call("/kv/range", key(EtcdClient.LOCK_KEY))
                .thenApply(reply -> reply.readJson(answer -> new ChangeSource.Confirmed(
                        ClusterId.parseDecimal(answer.object("header").text("cluster_id")),
                        answer.object("header").unsigned("revision"))))
                .exceptionallyCompose(failure -> EtcdErrorClassifier.needsTransaction(failure)
                        ? status().thenApply(it -> new ChangeSource.Confirmed(it.cluster(), it.revision()))
                        : failedFuture(failure));
    }

    /** Whether authentication is switched on. */
    CompletionStage<Boolean> requiresLogin() {
        EtcdJson anyKey = key(EtcdClient.LOCK_KEY).put("serializable", true);
        // In etcd 3.4, the gateway's own certificate names a user, who lacks the permission.
        return gateway()
                .postAnonymously("/kv/range", anyKey)
                .thenApply(
                        reply -> (!reply.ok() && EtcdErrorClassifier.of(reply).kind() == EtcdException.Kind.DENIED)
                                || !reply.orRefusal().ok());
    }

    /** Fails unless the user may do all, or authentication is off. */
    CompletionStage<Void> requireRoot() {
        return run("/auth/role/list", new EtcdJson());
    }

    /** Each member that has raised the alarm has its own. */
    CompletionStage<Void> endNoSpace() {
        return endAlarms(alarm -> alarm.text("alarm").equals(NO_SPACE));
    }

    CompletionStage<Void> endAlarmsOfOthers(MemberId own) {
        return endAlarms(alarm -> alarm.unsigned("memberID") != own.value());
    }

    CompletionStage<List<String>> keys(String prefix) {
        EtcdJson range = rangeOf(prefix).put("serializable", true);
        return call("/kv/range", range)
                .thenApply(reply -> reply.readJson(answer -> keysIn(Stream.of(answer))))
                .exceptionallyCompose(failure -> EtcdErrorClassifier.needsTransaction(failure)
                        ? keysThroughLog(prefix)
                        : CompletableFuture.failedFuture(failure));
    }

    /** The transaction has no condition, so it never takes the branch that deletes. See {@link EtcdErrorClassifier#needsTransaction}. */
    private CompletionStage<List<String>> keysThroughLog(String prefix) {
        EtcdJson transaction = new EtcdJson()
                .putOnly("success", new EtcdJson().put("request_range", rangeOf(prefix)))
                .putOnly("failure", new EtcdJson().put("request_delete_range", key(EtcdClient.LOCK_KEY)));
        return call("/kv/txn", transaction)
                .thenApply(reply -> reply.readJson(
                        answer -> keysIn(answer.objects("responses").map(it -> it.object("response_range")))));
    }

    private static List<String> keysIn(Stream<EtcdJson> ranges) {
        return ranges.flatMap(range -> range.objects("kvs"))
                .map(found -> new String(Base64.getDecoder().decode(found.text("key")), UTF_8))
                .toList();
    }

    CompletionStage<Void> put(String key, String value) {
        return run("/kv/put", key(key).putBytes("value", value));
    }

    CompletionStage<Void> delete(String key) {
        return run("/kv/deleterange", key(key));
    }

    CompletionStage<Set<MemberId>> corruptMembers() {
        return call("/maintenance/alarm", new EtcdJson().put("action", "GET"))
                .thenApply(reply -> reply.readJson(answer -> answer.objects("alarms")
                        .filter(alarm -> alarm.text("alarm").equals(CORRUPT))
                        .map(alarm -> new MemberId(alarm.unsigned("memberID")))
                        .collect(Collectors.toSet())));
    }

    CompletionStage<Void> endCorrupt(Set<MemberId> members) {
        return endAlarms(alarm ->
                alarm.text("alarm").equals(CORRUPT) && members.contains(new MemberId(alarm.unsigned("memberID"))));
    }

    private CompletionStage<Void> endAlarms(Predicate<EtcdJson> selected) {
        return call("/maintenance/alarm", new EtcdJson().put("action", "GET")).thenCompose(reply -> {
            CompletionStage<Void> ended = completedFuture(null);
            for (EtcdJson alarm : reply.json().objects("alarms").toList()) {
                if (selected.test(alarm)) {
                    ended = ended.thenCompose(_ -> run("/maintenance/alarm", alarm.put("action", "DEACTIVATE")));
                }
            }
            return ended;
        });
    }

    @Override
    public CompletionStage<LockAttempt> lock(String holder, Duration timeToLive) {
        return call("/lease/grant", new EtcdJson().put("TTL", Long.toString(timeToLive.toSeconds())))
                .thenCompose(reply -> putUnderLease(holder, reply.json().text("ID")));
    }

    private CompletionStage<LockAttempt> putUnderLease(String holder, String lease) {
        Lock lock = new Lock(PeerState.Api.V3, lease);
        EtcdJson isAbsent = key(EtcdClient.LOCK_KEY)
                .put("target", "CREATE")
                .put("result", "EQUAL")
                .put("create_revision", "0");
        EtcdJson entry = key(EtcdClient.LOCK_KEY).putBytes("value", holder).put("lease", lease);
        EtcdJson transaction = new EtcdJson()
                .putOnly("compare", isAbsent)
                .putOnly("success", new EtcdJson().put("request_put", entry))
                .putOnly("failure", new EtcdJson().put("request_range", key(EtcdClient.LOCK_KEY)));
        CompletionStage<LockAttempt> put = call("/kv/txn", transaction)
                .thenApply(reply -> reply.json().isTrue("succeeded")
                        ? LockAttempt.takenBy(holder, lock)
                        : LockAttempt.heldBy(reply.readJson(V3Api::holderIn)));
        return EtcdCallFutures.optional(put)
                .thenCompose(attempt -> attempt.flatMap(LockAttempt::taken).isPresent()
                        ? put
                        // Releases an unused lease at once.
                        : unlock(lock).exceptionally(_ -> null).thenCompose(_ -> put));
    }

    private static String holderIn(EtcdJson answer) {
        return answer.objects("responses")
                .flatMap(response -> response.object("response_range").objects("kvs"))
                .map(found -> new String(Base64.getDecoder().decode(found.text("value")), UTF_8))
                .findFirst()
                .orElse("another node");
    }

    @Override
    public CompletionStage<Void> unlock(Lock lock) {
        // Every version supports this path.
        return run("/kv/lease/revoke", new EtcdJson().put("ID", lock.handle()))
                .exceptionallyCompose(why ->
                        EtcdException.of(why).kind() == Kind.NOT_FOUND ? completedFuture(null) : failedFuture(why));
    }

    private CompletionStage<Void> run(String path, EtcdJson request) {
        return call(path, request).thenAccept(_ -> {});
    }

    private CompletionStage<HttpReply> call(String path, EtcdJson request) {
        return gateway().call(path, request);
    }

    /** See {@link AuthenticatedGateway#token}. */
    CompletionStage<Optional<String>> token() {
        return gateway().token();
    }

    private AuthenticatedGateway gateway() {
        return new AuthenticatedGateway(requests, baseUrl, dialect.prefix());
    }

    private static EtcdJson key(String key) {
        return new EtcdJson().putBytes("key", key);
    }

    private static EtcdJson rangeOf(String prefix) {
        return key(prefix).putBytes("range_end", prefix + Character.MAX_VALUE);
    }
}
