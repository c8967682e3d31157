package io.etcdaws.simulation.etcd;

import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Api;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.etcd.EtcdClient.Lock;
import io.etcdaws.platform.etcd.EtcdClient.LockAttempt;
import io.etcdaws.platform.etcd.EtcdClient.MemberList;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Models the responses of a member's client and peer ports. A response that never completes is a hang. All requests
 * except the probe require a member that serves clients.
 */
public final class EtcdApi {
    public static final long LOCK_LIFE = 15_000;
    private static final long WRITE_TIMEOUT = 7_000;

    private final EtcdModel etcd;
    private int locks;
    private boolean full;
    private boolean alarm;
    private long fullAt = VirtualTime.NEVER;

    public EtcdApi(EtcdModel etcd) {
        this.etcd = etcd;
    }

    // Probes.

    /** Probes an address. The machine there must be running and reachable. */
    public PeerState probe(HostAddress to) {
        SimulatedEtcd process = etcd.at(to).orElse(null);
        if (process == null) {
            return new PeerState.NotServing();
        }
        DataDisk disk = process.disk;
        if (process.frozen) {
            return new PeerState.Silent("connected, no answer");
        }
        if (!process.ready) {
            return disk.decided()
                    ? new PeerState.HoldsData(disk.cluster, disk.members(), etcd.version.text)
                    : new PeerState.Forming(disk.cluster, disk.members());
        }
        return new PeerState.Serving(
                disk.cluster,
                disk.self,
                disk.members(),
                Optional.ofNullable(process.leader),
                etcd.healthy(process) && !alarm,
                !process.voter(),
                new PeerState.Versions(etcd.version.text, etcd.version.text, Api.V3),
                new PeerState.RaftPosition(
                        disk.term, Objects.requireNonNull(disk.committed).index()),
                database(disk));
    }

    /** etcd reports its calls to the peer ports of the other members some seconds late. */
    public PeerDetails details(SimulatedEtcd process) {
        long now = etcd.time.now();
        List<SimulatedEtcd> connected = etcd.processes().stream()
                .filter(other -> other != process && process.disk.lists(other.self()) && etcd.reach(process, other))
                .toList();

        Set<MemberId> reached = connected.stream()
                .filter(other -> etcd.network.reachesPeerPort(process.address(), other.address()))
                .filter(other -> now - Math.max(process.startedAt, other.startedAt) >= EtcdModel.CONNECTED_AFTER)
                .map(SimulatedEtcd::self)
                .collect(Collectors.toSet());
        return PeerDetails.of(
                reached,
                process.disconnects,
                process.snapshotsReceived,
                Optional.of(Duration.ofMillis(now - process.startedAt)));
    }

    public DatabaseStatus database(DataDisk disk) {
        return new DatabaseStatus(1 + disk.unusedBytes, 1, full, alarm);
    }

    public CompletableFuture<MemberList> members(SimulatedEtcd process, boolean quorumRead) {
        if (quorumRead && !process.voter()) {
            return refuse(Kind.LEARNER, "rpc not supported for learner");
        }
        boolean linearizable = quorumRead && etcd.version != Version.V3_4;
        Optional<SimulatedEtcd> responder = linearizable ? etcd.liveLeader(process) : Optional.of(process);
        return responder
                .map(it -> CompletableFuture.completedFuture(new MemberList(
                        process.disk.cluster, Optional.of(process.self()), it.disk.members(), linearizable)))
                .orElseGet(CompletableFuture::new);
    }

    // Membership changes.

    /**
     * Changes the membership through a member and returns the new member list.
     *
     * @param flight the change, if the program sent it
     */
    public CompletableFuture<List<Member>> change(
            SimulatedEtcd process, MembershipChange change, Optional<InFlight> flight, long until) {
        if (!process.voter()) {
            return refuse(Kind.LEARNER, "rpc not supported for learner");
        }
        Optional<EtcdException> refusal = new ReconfigCheck(etcd, process).refusal(change);
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        long second = etcd.time.now() / 1000;
        CompletableFuture<Entry> applied =
                etcd.propose(process, flight, state -> state.changed(change, url -> newId(url, second)), until);
        boolean itself = change instanceof Remove remove && remove.member().id().equals(process.self());
        return itself
                ? refuse(Kind.UNDECIDED, "server stopped")
                : applied.thenApply(entry -> entry.state().members());
    }

    /** etcd derives the id from the URL, the token and the time in seconds. */
    private static MemberId newId(PeerUrl url, long second) {
        long hash = 1_125_899_906_842_597L;
        for (char each : (url.text() + second).toCharArray()) {
            hash = 31 * hash + each;
        }
        return new MemberId(hash * 0x9E3779B97F4A7C15L);
    }

    public CompletableFuture<Void> transferLeadership(SimulatedEtcd process, MemberId target) {
        if (!process.leads()) {
            return refuse(Kind.NOT_NOW, "not leader");
        }
        return etcd.transfer(process, target)
                ? CompletableFuture.completedFuture(null)
                : refuse(Kind.UNDECIDED, "leader transfer timed out");
    }

    // Keys.

    /** A read through a quorum. A new leader answers none before it has committed an entry of its term. */
    public Optional<ChangeSource.Confirmed> confirmed(SimulatedEtcd process) {
        return etcd.liveLeader(process)
                .filter(_ -> process.serves() && process.voter() && !alarm)
                .filter(leader -> leader.disk.committed != null && leader.disk.committed.term() == leader.disk.term)
                .map(leader -> new ChangeSource.Confirmed(
                        process.disk.cluster, leader.state().keys().revision()));
    }

    /**
     * Sets whether the database is full. The model then refuses only locks. Other writes succeed and must not be lost.
     */
    public void full(boolean now) {
        full = now;
        fullAt = etcd.time.now();
    }

    /** Raises or ends the alarm CORRUPT. No member is healthy meanwhile, and there is no lock. */
    public void alarm(boolean raised) {
        fullAt = alarm ? etcd.time.now() : fullAt;
        alarm = raised;
    }

    /** Whether a lock may have been refused since that moment. */
    public boolean fullSince(long moment) {
        return full || alarm || fullAt >= moment;
    }

    public CompletableFuture<LockAttempt> lock(SimulatedEtcd process, String holder, long life, long until) {
        if (alarm) {
            return refuse(Kind.CORRUPT, "corrupt cluster");
        }
        if (full) {
            return refuse(Kind.NO_SPACE, "mvcc: database space exceeded");
        }
        locks++;
        String handle = holder + "/" + locks;
        return etcd.propose(process, Optional.empty(), state -> locked(state, holder, handle, life), until)
                .thenApply(entry -> {
                    ClusterState.Held by = entry.state().lock().orElseThrow();
                    return by.handle().equals(handle)
                            ? LockAttempt.takenBy(holder, new Lock(Api.V3, handle))
                            : LockAttempt.heldBy(by.holder());
                });
    }

    private ClusterState locked(ClusterState state, String holder, String handle, long life) {
        long now = etcd.time.now();
        return state.lock().filter(lock -> lock.until() > now).isPresent()
                ? state
                : state.withLock(Optional.of(new ClusterState.Held(holder, handle, now + life)));
    }

    public CompletableFuture<Void> unlock(SimulatedEtcd process, Lock lock, long until) {
        UnaryOperator<ClusterState> release = state ->
                state.withLock(state.lock().filter(held -> !held.handle().equals(lock.handle())));
        return etcd.propose(process, Optional.empty(), release, until).thenRun(() -> {});
    }

    /** Changes the keys; completes with the entry that holds it once that is committed. */
    public CompletableFuture<Entry> write(SimulatedEtcd process, UnaryOperator<Keys> change) {
        return etcd.propose(
                process,
                Optional.empty(),
                state -> state.withKeys(change.apply(state.keys())),
                etcd.time.now() + WRITE_TIMEOUT);
    }

    public static <T> CompletableFuture<T> refuse(Kind kind, String message) {
        return CompletableFuture.failedFuture(new EtcdException(kind, "etcdserver: " + message));
    }
}
