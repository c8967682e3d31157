package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdClient.Lock;
import io.etcdaws.platform.etcd.EtcdClient.LockAttempt;
import io.etcdaws.platform.etcd.EtcdClient.MemberList;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One of etcd's two APIs on one member. See {@code EtcdClient} for the calls. */
interface VersionedEtcdApi {
    /** The API and version of a member, and the path prefix of its v3 gateway. The prefix is empty in v2. */
    record Dialect(PeerState.Api api, String prefix, VersionReply version) {
        /** Whether a quorum can confirm a member list. */
        boolean readsThroughQuorum() {
            return api == PeerState.Api.V3 && version.atLeast(3, 5);
        }
    }

    Dialect dialect();

    CompletionStage<MemberStatus> status();

    CompletionStage<MemberList> members(boolean quorumRead);

    CompletionStage<List<Member>> change(MembershipChange change);

    CompletionStage<Void> transferLeadership(MemberId target);

    CompletionStage<LockAttempt> lock(String holder, Duration timeToLive);

    CompletionStage<Void> unlock(Lock lock);

    static <T> CompletionStage<T> unsupported(String why) {
        return CompletableFuture.failedFuture(new EtcdException(Kind.UNSUPPORTED, why));
    }
}
