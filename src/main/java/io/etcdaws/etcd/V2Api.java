package io.etcdaws.etcd;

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
import io.etcdaws.membership.MembershipChange.Remove;
import io.etcdaws.membership.MembershipChange.Update;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerUrl;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.FormData;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.Authorization;

/** etcd's v2 API. It is off by default since 3.4, removed in 3.6, and does not support learners. */
record V2Api(Conversation conversation, String baseUrl, Dialect dialect) implements MembersApi {
    private static final String MEMBERS = "/v2/members";
    /** Not in a directory, which would remain and prevent the start of 3.6. */
    private static final String LOCK = "/v2/keys/" + EtcdClient.LOCK_KEY.replace('/', '-');

    private static final int CREATED = 201;
    private static final int PRECONDITION_FAILED = 412;
    private static final int INTERNAL_SERVER_ERROR = 500;

    @Override
    public CompletionStage<Status> status() {
        // The member list shows whether the v2 API is available.
        return succeed(HttpRequest.GET(MEMBERS)).thenCompose(members -> {
            ClusterId cluster = EtcdJson.read(members, V2Api::clusterOf);
            return self().thenCombine(
                            leader(),
                            (self, leader) -> new Status(
                                    cluster,
                                    self,
                                    leader,
                                    false,
                                    0,
                                    0,
                                    0,
                                    Database.UNKNOWN,
                                    dialect.version().text()));
        });
    }

    private CompletionStage<MemberId> self() {
        return succeed(HttpRequest.GET("/v2/stats/self")).thenApply(V2Api::idOf);
    }

    private static MemberId idOf(HttpReply reply) {
        return EtcdJson.read(reply, it -> MemberId.parseHex(EtcdJson.text(EtcdJson.object(it), "id")));
    }

    /** The statistics may name an old leader. */
    private CompletionStage<Optional<MemberId>> leader() {
        return send(HttpRequest.GET(MEMBERS + "/leader"))
                .thenApply(reply -> reply.ok() ? Optional.of(idOf(reply)) : Optional.empty());
    }

    @Override
    public CompletionStage<MemberList> members(boolean quorumRead) {
        return succeed(HttpRequest.GET(MEMBERS))
                .thenCombine(
                        self(),
                        (reply, self) -> EtcdJson.read(
                                reply,
                                it -> new MemberList(
                                        clusterOf(it),
                                        Optional.of(self),
                                        EtcdJson.members(
                                                EtcdJson.list(EtcdJson.object(it), "members"),
                                                "id",
                                                MemberId::parseHex),
                                        false)));
    }

    private static ClusterId clusterOf(HttpReply reply) {
        return ClusterId.parseHex(
                reply.clusterId().orElseThrow(() -> new IllegalArgumentException("no header X-Etcd-Cluster-Id")));
    }

    @Override
    public CompletionStage<List<Member>> change(MembershipChange change) {
        if (change instanceof Add add) {
            return add(add);
        }
        String member = MEMBERS + "/" + change.changedMember().orElseThrow();
        if (change instanceof Remove) {
            return send(HttpRequest.DELETE(member)).thenCompose(this::listAfter);
        }
        return change instanceof Update update
                ? send(at(HttpRequest.PUT(member), update.peerUrl())).thenCompose(this::listAfter)
                : MembersApi.unsupported("the v2 API does not support learners");
    }

    private CompletionStage<List<Member>> add(Add add) {
        if (add.learner()) {
            return MembersApi.unsupported("the v2 API does not support learners");
        }
        return send(at(HttpRequest.POST(MEMBERS), add.peerUrl())).thenCompose(reply -> {
            if (reply.status() == INTERNAL_SERVER_ERROR) {
                throw new EtcdException(
                        Kind.REFUSED_WITHOUT_REASON,
                        Refusals.of(reply).getMessage()
                                + " (the v2 API answers this while a member is down or has not started)");
            }
            return listAfter(reply);
        });
    }

    private static HttpRequest at(HttpRequest request, PeerUrl peerUrl) {
        return request.withEntity(HttpEntities.create(
                ContentTypes.APPLICATION_JSON, EtcdJson.peerUrls(peerUrl).toString()));
    }

    private CompletionStage<List<Member>> listAfter(HttpReply reply) {
        reply.orRefusal();
        return members(false).thenApply(MemberList::members);
    }

    @Override
    public CompletionStage<Void> transferLeadership(MemberId target) {
        return MembersApi.unsupported("the v2 API cannot transfer the leadership");
    }

    @Override
    public CompletionStage<LockAttempt> lock(String holder, Duration timeToLive) {
        Map<String, String> form =
                Map.of("value", holder, "ttl", Long.toString(timeToLive.toSeconds()), "prevExist", "false");
        return send(HttpRequest.PUT(LOCK).withEntity(FormData.create(form).toEntity()))
                .thenCompose(reply -> {
                    if (reply.status() == PRECONDITION_FAILED) {
                        return holder().thenApply(LockAttempt.HeldBy::new);
                    }
                    if (reply.status() != CREATED) {
                        throw Refusals.of(reply);
                    }
                    String index = EtcdJson.text(EtcdJson.inner(EtcdJson.object(reply), "node"), "modifiedIndex");
                    return CompletableFuture.completedFuture(new LockAttempt.Taken(new Lock(PeerState.Api.V2, index)));
                });
    }

    private CompletionStage<String> holder() {
        return send(HttpRequest.GET(LOCK))
                .thenApply(reply -> reply.ok()
                        ? EtcdJson.text(EtcdJson.inner(EtcdJson.object(reply), "node"), "value")
                        : "another node");
    }

    /** Deletes the key only if this process created it. */
    @Override
    public CompletionStage<Void> unlock(Lock lock) {
        return send(HttpRequest.DELETE(LOCK + "?prevIndex=" + lock.handle())).thenAccept(reply -> {
            if (!reply.ok() && reply.status() != PRECONDITION_FAILED && reply.status() != 404) {
                throw Refusals.of(reply);
            }
        });
    }

    private CompletionStage<HttpReply> succeed(HttpRequest request) {
        return send(request).thenApply(HttpReply::orRefusal);
    }

    private CompletionStage<HttpReply> send(HttpRequest request) {
        return conversation.send(
                baseUrl,
                conversation
                        .login()
                        .map(as -> request.addHeader(Authorization.basic(as.username(), as.password())))
                        .orElse(request));
    }
}
