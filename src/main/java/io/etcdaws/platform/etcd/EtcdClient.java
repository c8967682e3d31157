package io.etcdaws.platform.etcd;

import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The calls to etcd. They never block. Except for {@link #probe}, each call fails with an {@link EtcdException} after
 * the change timeout.
 */
public interface EtcdClient {
    /** The key of the lock on membership changes (v2: below {@code /v2/keys/}). */
    String LOCK_KEY = "etcd-aws/membership-lock";

    Duration SHORTEST_LOCK = Duration.ofSeconds(15);

    /**
     * A member list.
     *
     * @param answeredBy the member that sent it, if known
     * @param members never empty
     * @param quorumRead whether a quorum confirmed it; otherwise it may be outdated
     */
    record MemberList(ClusterId cluster, Optional<MemberId> answeredBy, List<Member> members, boolean quorumRead) {
        public MemberList {
            members = List.copyOf(members);
        }
    }

    /**
     * A lock that is held.
     *
     * @param api the API that created it; v2 and v3 keys are separate
     * @param handle the lease in v3, the index of the key in v2
     */
    record Lock(PeerState.Api api, String handle) {}

    /** Who holds the lock after an attempt, and the lock itself if the attempt took it. */
    record LockAttempt(String holder, Optional<Lock> taken) {
        public static LockAttempt takenBy(String holder, Lock lock) {
            return new LockAttempt(holder, Optional.of(lock));
        }

        public static LockAttempt heldBy(String other) {
            return new LockAttempt(other, Optional.empty());
        }
    }

    /**
     * Probes a peer's two ports. Never fails: errors are part of the {@link PeerState}. The result arrives before the
     * deadline, with whatever is known by then.
     *
     * <p>ARCHITECTURE.md has a table of the results. If the client port is unreachable and the peer port reports a
     * version, the member may be serving behind a firewall. The result is then Rejected, never HoldsData. An etcd
     * without a decided version has never had quorum, so Forming needs no client port.
     */
    CompletionStage<PeerState> probe(EtcdEndpoint peer, Duration deadline);

    /**
     * Like {@link #probe}, but may ask only for the status. If that is unchanged, the health and the member list are
     * assumed to be unchanged, too. See {@link io.etcdaws.membership.rules.LastHealthyPeers} for what this result is good for.
     */
    default CompletionStage<PeerState> recheck(EtcdEndpoint peer, PeerState.Serving before, Duration deadline) {
        return probe(peer, deadline);
    }

    /** Reads from a member's metrics whom it has reached, and for how long it has run. This fails after the deadline. */
    CompletionStage<PeerDetails> details(EtcdEndpoint member, Duration deadline);

    /** Whether a member's peer port accepts a connection from this machine before the deadline. It may still reject the request. */
    CompletionStage<Boolean> connectsToPeerPort(EtcdEndpoint member, Duration deadline);

    /** Reads the member list. A quorum read requires the v3 API of etcd 3.5 or later; others ignore the flag. */
    CompletionStage<MemberList> members(EtcdEndpoint via, boolean quorumRead);

    /** Returns the member list after the change. A removal must be sent to another member than the removed one. */
    CompletionStage<List<Member>> change(EtcdEndpoint via, MembershipChange change);

    /** Only the present leader can transfer the leadership. */
    CompletionStage<Void> transferLeadership(EtcdEndpoint leader, MemberId target);

    /** How many bytes a member has received from another one since its start. */
    CompletionStage<Long> received(EtcdEndpoint by, MemberId from);

    /** When a member's etcd started, if it tells. This fails after the probe timeout. */
    default CompletionStage<Optional<Instant>> startedAt(EtcdEndpoint member) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** How long the lock lasts, from the request on. */
    default Duration lockLasts() {
        return SHORTEST_LOCK;
    }

    /**
     * Tries once to take the lock on membership changes. It expires by itself, but not before {@link #lockLasts}.
     *
     * @param holder shown to other nodes
     */
    CompletionStage<LockAttempt> lock(EtcdEndpoint via, String holder);

    CompletionStage<Void> unlock(EtcdEndpoint via, Lock lock);
}
