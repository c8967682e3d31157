package io.etcdaws.platform.etcd.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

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
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.EtcdClient.Lock;
import io.etcdaws.platform.etcd.EtcdClient.LockAttempt;
import io.etcdaws.platform.etcd.EtcdClient.MemberList;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.FormData;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.Authorization;

/** etcd's v2 API. It is off by default since 3.4, removed in 3.6, and does not support learners. */
record V2Api(TimedRequestSequence requests, String baseUrl, Dialect dialect) implements VersionedEtcdApi {
    private static final String MEMBERS = "/v2/members";
    /** Not in a directory, which would remain and prevent the start of 3.6. */
    private static final String LOCK = "/v2/keys/" + EtcdClient.LOCK_KEY.replace('/', '-');

    private static final String NO_LEARNERS = "the v2 API does not support learners";
    private static final int CREATED = 201;
    private static final int PRECONDITION_FAILED = 412;
    private static final int INTERNAL_SERVER_ERROR = 500;

    @Override
    public CompletionStage<MemberStatus> status() {
        // The member list shows whether the v2 API is available.
        return succeed(HttpRequest.GET(MEMBERS)).thenCompose(members -> {
            ClusterId cluster = members.read(HttpReply::cluster);
            return self().thenCombine(leader(), (self, leader) -> statusOf(cluster, self, leader));
        });
    }

    private MemberStatus statusOf(ClusterId cluster, MemberId self, Optional<MemberId> leader) {
        String version = dialect.version().text();
        return new MemberStatus(cluster, self, leader, false, 0, 0, 0, DatabaseStatus.UNKNOWN, version);
    }

    private CompletionStage<MemberId> self() {
        return succeed(HttpRequest.GET("/v2/stats/self")).thenApply(V2Api::idOf);
    }

    private static MemberId idOf(HttpReply reply) {
        return reply.readJson(it -> MemberId.parseHex(it.text("id")));
    }

    /** The statistics may name an old leader. */
    private CompletionStage<Optional<MemberId>> leader() {
        return send(HttpRequest.GET(MEMBERS + "/leader"))
                .thenApply(reply -> reply.ok() ? Optional.of(idOf(reply)) : Optional.empty());
    }

    @Override
    public CompletionStage<MemberList> members(boolean quorumRead) {
        return succeed(HttpRequest.GET(MEMBERS)).thenCombine(self(), V2Api::listOf);
    }

    private static MemberList listOf(HttpReply reply, MemberId self) {
        return reply.readJson(answer -> {
            Stream<Member> members = answer.objects("members").map(it -> it.toMember("id", MemberId::parseHex));
            return new MemberList(reply.cluster(), Optional.of(self), members.toList(), false);
        });
    }

    @Override
    public CompletionStage<List<Member>> change(MembershipChange change) {
        return switch (change) {
            case Add(var url, var learner) -> learner ? VersionedEtcdApi.unsupported(NO_LEARNERS) : addVoter(url);
            case Remove(var member, var _) ->
                send(HttpRequest.DELETE(MEMBERS + "/" + member.id())).thenCompose(this::listAfter);
            case Promote _ -> VersionedEtcdApi.unsupported(NO_LEARNERS);
            case Update(var member, var url) -> update(member, url);
        };
    }

    private CompletionStage<List<Member>> addVoter(PeerUrl url) {
        HttpRequest request = new EtcdJson().put(url).asBodyOf(HttpRequest.POST(MEMBERS));
        return send(request).thenCompose(reply -> {
            if (reply.status() == INTERNAL_SERVER_ERROR) {
                String why = EtcdErrorClassifier.of(reply).detail()
                        + " (the v2 API answers this while a member is down or has not started)";
                throw new EtcdException(Kind.REFUSED_WITHOUT_REASON, why);
            }
            return listAfter(reply);
        });
    }

    private CompletionStage<List<Member>> update(Member member, PeerUrl url) {
        HttpRequest request = HttpRequest.PUT(MEMBERS + "/" + member.id());
        return send(new EtcdJson().put(url).asBodyOf(request)).thenCompose(this::listAfter);
    }

    private CompletionStage<List<Member>> listAfter(HttpReply reply) {
        reply.orRefusal();
        return members(false).thenApply(MemberList::members);
    }

    @Override
    public CompletionStage<Void> transferLeadership(MemberId target) {
        return VersionedEtcdApi.unsupported("the v2 API cannot transfer the leadership");
    }

    @Override
    public CompletionStage<LockAttempt> lock(String holder, Duration timeToLive) {
        Map<String, String> form =
                Map.of("value", holder, "ttl", Long.toString(timeToLive.toSeconds()), "prevExist", "false");
        return send(HttpRequest.PUT(LOCK).withEntity(FormData.create(form).toEntity()))
                .thenCompose(reply -> {
                    if (reply.status() == PRECONDITION_FAILED) {
                        return holder().thenApply(LockAttempt::heldBy);
                    }
                    if (reply.status() != CREATED) {
                        throw EtcdErrorClassifier.of(reply);
                    }
                    String index = reply.json().object("node").text("modifiedIndex");
                    return completedFuture(LockAttempt.takenBy(holder, new Lock(PeerState.Api.V2, index)));
                });
    }

    /** Whether it lists any key or directory but the lock. */
    CompletionStage<Boolean> hasKeys() {
        return succeed(HttpRequest.GET("/v2/keys/"))
                .thenApply(reply -> reply.json()
                        .object("node")
                        .objects("nodes")
                        .anyMatch(it -> !LOCK.equals("/v2/keys" + it.text("key"))));
    }

    private CompletionStage<String> holder() {
        return send(HttpRequest.GET(LOCK))
                .thenApply(reply -> reply.ok() ? reply.json().object("node").text("value") : "another node");
    }

    /** Deletes the key only if this process created it. */
    @Override
    public CompletionStage<Void> unlock(Lock lock) {
        return send(HttpRequest.DELETE(LOCK + "?prevIndex=" + lock.handle())).thenAccept(reply -> {
            if (!reply.ok() && reply.status() != PRECONDITION_FAILED && reply.status() != 404) {
                throw EtcdErrorClassifier.of(reply);
            }
        });
    }

    private CompletionStage<HttpReply> succeed(HttpRequest request) {
        return send(request).thenApply(HttpReply::orRefusal);
    }

    private CompletionStage<HttpReply> send(HttpRequest request) {
        Optional<Authorization> login = requests.login().map(as -> Authorization.basic(as.username(), as.password()));
        return requests.send(baseUrl, login.map(request::addHeader).orElse(request));
    }
}
