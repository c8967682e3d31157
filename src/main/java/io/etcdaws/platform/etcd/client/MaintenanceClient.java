package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The calls to etcd that jobs and commands need, beyond those of a round. They require the v3 API. */
public interface MaintenanceClient extends EtcdClient {
    Duration LONGEST_CALL = Duration.ofMinutes(5);

    CompletionStage<LockAttempt> lock(EtcdEndpoint via, String holder, Duration timeToLive);

    /** Starts to stream a snapshot of a member's data. The member needs no quorum for that. */
    CompletionStage<MemberSnapshot> snapshot(EtcdEndpoint via);

    /**
     * Makes a member read its database into memory, unless that is small. It applies no writes while it computes a {@link #hash}, which
     * takes fifty times as long if it must read from its disk. This never fails, because a hash works without it.
     */
    CompletionStage<Void> preload(EtcdEndpoint of, Duration deadline);

    CompletionStage<KeysHash> hash(EtcdEndpoint via, long revision, Duration deadline);

    /** Makes a member hash its keys up to a revision. That delays its writes; see {@link #preload}. */
    default CompletionStage<KeysHash> hash(EtcdEndpoint via, long revision) {
        return hash(via, revision, LONGEST_CALL);
    }

    CompletionStage<MemberStatus> status(EtcdEndpoint of);

    /** The keys that begin with a prefix, as this member has them. */
    CompletionStage<List<String>> keys(EtcdEndpoint via, String prefix);

    CompletionStage<Void> put(EtcdEndpoint via, String key, String value);

    CompletionStage<Void> delete(EtcdEndpoint via, String key);

    /** The members that etcd's alarms CORRUPT name. */
    CompletionStage<Set<MemberId>> corruptMembers(EtcdEndpoint via);

    CompletionStage<Void> endCorrupt(EtcdEndpoint via, Set<MemberId> members);

    /** Makes a member shrink its database file. It does not answer anything else until that is done. */
    CompletionStage<Void> defragment(EtcdEndpoint via);

    /** Clears the alarm that makes etcd refuse writes. */
    CompletionStage<Void> endNoSpace(EtcdEndpoint via);

    /** Fails unless etcd gives this client the role root, or has no authentication. It needs a quorum. */
    CompletionStage<Void> requireRoot(EtcdEndpoint via, Duration deadline);

    CompletionStage<MemberMetrics> metrics(EtcdEndpoint of);

    ChangeSource changesOf(EtcdEndpoint member);
}
