package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.MemberSnapshot;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** What the recorder of changes asks a member. All methods block, and fail with an {@code EtcdException}. */
public interface ChangeSource {
    /** Whose data the member has, and how far. It needs no quorum to say that. */
    record Position(ClusterId cluster, long revision, long bytesInUse) {}

    Position position();

    /** The cluster had no later revision when it was asked. */
    record Confirmed(ClusterId cluster, long revision) {}

    /** Reads through a quorum. It waits a second at most. */
    Confirmed confirmed();

    /** Watches all keys, beginning with the changes of this revision. */
    EtcdWatch watch(ClusterId cluster, long revision);

    /** The seconds that a lease was granted for; empty if it has ended. */
    OptionalLong timeToLive(long lease);

    /** The same for many requests at once. It does not block, and fails as {@code DENIED} if etcd requires another token. */
    CompletionStage<OptionalLong> timeToLiveWithoutLogin(long lease);

    /**
     * A number that changes with the users and roles, and when authentication is switched on or off.
     *
     * @param last the answer before, which may save a request
     */
    long usersVersion(OptionalLong last);

    /** Does not block. See {@link HttpEtcdClient#hash}. */
    CompletionStage<KeysHash> hash(long revision);

    /** Begins to read a snapshot. */
    MemberSnapshot snapshot();
}
