package io.etcdaws.platform.etcd.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.etcdaws.Samples;
import io.etcdaws.membership.change.ChangeAttempt;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Api;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * An in-memory cluster of voters that answers at once and can inject failures. Member n has id n and address 10.0.0.n.
 * The log records each call, such as {@code 10.0.0.1 remove m3}.
 */
public final class FakeEtcd implements EtcdClient {
    public static final ClusterId CLUSTER = new ClusterId(7);

    public final List<String> log = new ArrayList<>();
    public final Map<MemberId, Member> members = new TreeMap<>();

    /** Members that answer only probes. */
    public final Set<String> mute = new HashSet<>();

    /** Members that answer nothing any more. */
    public final Set<String> frozen = new HashSet<>();

    /** The probed addresses. */
    public final List<String> probes = new ArrayList<>();

    /** The pauses that were asked for. They pass at once. */
    public final List<Duration> pauses = new ArrayList<>();

    public MemberId leads = new MemberId(1);
    public boolean canReadThroughQuorum = true;
    public boolean quorum = true;
    public Optional<String> lockHolder = Optional.empty();
    public Optional<EtcdException> lockFailure = Optional.empty();
    public Optional<EtcdException> unlockFailure = Optional.empty();

    /** The error that a change of the members or the leader returns, if any. */
    public Optional<EtcdException> changeFailure = Optional.empty();

    /** Whether a change takes effect, even if it returns an error. */
    public boolean changesTakeEffect = true;

    /** The cluster that probes find at the members' addresses. */
    public ClusterId probed = CLUSTER;

    /** The cluster id in the member lists. */
    public ClusterId listed = CLUSTER;

    /** Runs at the start of a change. */
    public Runnable beforeChange = () -> {};

    /** Runs after the lock is taken, to simulate concurrent actions of other nodes. */
    public Runnable afterLock = () -> {};

    /** Overrides the result of probes. */
    public Optional<PeerState> probe = Optional.empty();

    /** The members from which the others receive traffic. */
    public Set<MemberId> heard = Set.of();

    /** The call that does not return before the gate opens: {@code lock} or {@code change}. */
    public String hangsAt = "";

    public final CompletableFuture<Boolean> gate = new CompletableFuture<>();

    private long received;

    public FakeEtcd(int voters) {
        for (int i = 1; i <= voters; i++) {
            put(voter(i));
        }
    }

    public static Member voter(int number) {
        return Samples.member(
                number,
                "m" + number,
                endpoint(number).peerUrl(),
                endpoint(number).clientUrl());
    }

    public static Member learner(int number) {
        Member voter = voter(number);
        return new Member(voter.id(), voter.name(), voter.peerUrls(), voter.clientUrls(), true);
    }

    public static Optional<EtcdException> failure(Kind kind) {
        return Optional.of(new EtcdException(kind, "etcd says " + kind));
    }

    public ChangeAttempt.Context context() {
        return new ChangeAttempt.Context(this, this::pause, Duration.ofSeconds(2), "me", new HashSet<>());
    }

    private CompletionStage<Void> pause(Duration duration) {
        pauses.add(duration);
        return completedFuture(null);
    }

    public static EtcdEndpoint endpoint(int number) {
        return Samples.endpoint(Samples.address(number));
    }

    public void put(Member member) {
        members.put(member.id(), member);
    }

    /** The current cluster, with all members healthy. */
    public ClusterView view() {
        return view(CLUSTER);
    }

    private ClusterView view(ClusterId cluster) {
        Map<MemberId, PeerState> states = new HashMap<>();
        Optional<MemberId> leader = Optional.of(leads);
        for (Member member : members.values()) {
            states.put(member.id(), Samples.serving(cluster, member.id(), list(), leader, true, member.learner()));
        }
        return new ClusterView(cluster, list(), leader, states, Set.of());
    }

    public List<EtcdEndpoint> voters() {
        return view().voters().stream()
                .map(it -> endpoint((int) it.id().value()))
                .toList();
    }

    public List<Member> list() {
        return List.copyOf(members.values());
    }

    private static MemberId idAt(HostAddress address) {
        return MemberId.parseDecimal(address.host().substring("10.0.0.".length()));
    }

    @Override
    public CompletionStage<PeerState> probe(EtcdEndpoint peer, Duration deadline) {
        probes.add(peer.toString());
        PeerState state = frozen.contains(peer.toString())
                ? new PeerState.Silent(peer + " hangs")
                : view(probed).states().getOrDefault(idAt(peer.address()), new PeerState.NotServing());
        return completedFuture(probe.orElse(state));
    }

    @Override
    public CompletionStage<MemberList> members(EtcdEndpoint via, boolean quorumRead) {
        log.add(via + (quorumRead ? " list through quorum" : " list"));
        if (mute.contains(via.toString()) || frozen.contains(via.toString())) {
            return failedFuture(new EtcdException(Kind.TIMED_OUT, via + " hangs"));
        }
        if (quorumRead && canReadThroughQuorum && !quorum) {
            return failedFuture(new EtcdException(Kind.UNDECIDED, "etcdserver: request timed out"));
        }
        Optional<MemberId> self = Optional.of(idAt(via.address()));
        return completedFuture(new MemberList(listed, self, list(), quorumRead && canReadThroughQuorum));
    }

    @Override
    public CompletionStage<List<Member>> change(EtcdEndpoint via, MembershipChange change) {
        return change(via + " " + change, () -> apply(change)).thenApply(_ -> list());
    }

    private void apply(MembershipChange change) {
        change.changedMember().ifPresent(members::remove);
        if (change instanceof Add add) {
            put(new Member(idAt(add.peerUrl().host()), "", List.of(add.peerUrl()), List.of(), add.learner()));
        } else if (change instanceof Promote promote) {
            put(voter((int) promote.member().id().value()));
        } else if (change instanceof Update update) {
            Member old = update.member();
            put(new Member(old.id(), old.name(), List.of(update.peerUrl()), old.clientUrls(), old.learner()));
        }
    }

    private CompletionStage<Void> change(String what, Runnable effect) {
        return atGate("change", () -> {
            log.add(what);
            beforeChange.run();
            if (changesTakeEffect) {
                effect.run();
            }
            return changeFailure.isPresent() ? failedFuture(changeFailure.get()) : completedFuture(null);
        });
    }

    private <T> CompletionStage<T> atGate(String call, Supplier<CompletionStage<T>> onward) {
        return call.equals(hangsAt) ? gate.thenCompose(_ -> onward.get()) : onward.get();
    }

    @Override
    public CompletionStage<PeerDetails> details(EtcdEndpoint member, Duration deadline) {

        return CompletableFuture.completedFuture(PeerDetails.of(heard, Map.of(), 0, Optional.empty()));
    }

    @Override
    public CompletionStage<Boolean> connectsToPeerPort(EtcdEndpoint member, Duration deadline) {
        return CompletableFuture.completedFuture(!mute.contains(member.toString()));
    }

    @Override
    public CompletionStage<Long> received(EtcdEndpoint by, MemberId from) {
        return completedFuture(heard.contains(from) ? ++received : 0);
    }

    @Override
    public CompletionStage<Void> transferLeadership(EtcdEndpoint leader, MemberId target) {
        return change(leader + " transfer to " + target, () -> leads = target);
    }

    @Override
    public CompletionStage<LockAttempt> lock(EtcdEndpoint via, String holder) {
        return atGate("lock", () -> tryToLock(via, holder));
    }

    private CompletionStage<LockAttempt> tryToLock(EtcdEndpoint via, String holder) {
        log.add(via + " lock");
        if (lockFailure.isPresent()) {
            return failedFuture(lockFailure.get());
        }
        if (lockHolder.isPresent()) {
            return completedFuture(LockAttempt.heldBy(lockHolder.get()));
        }
        lockHolder = Optional.of(holder);
        afterLock.run();
        return completedFuture(LockAttempt.takenBy(holder, new Lock(Api.V3, "77")));
    }

    @Override
    public CompletionStage<Void> unlock(EtcdEndpoint via, Lock lock) {
        log.add(via + " unlock");
        if (unlockFailure.isPresent()) {
            return failedFuture(unlockFailure.get());
        }
        lockHolder = Optional.empty();
        return completedFuture(null);
    }
}
