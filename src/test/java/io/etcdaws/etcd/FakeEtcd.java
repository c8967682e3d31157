package io.etcdaws.etcd;

import io.etcdaws.Samples;
import io.etcdaws.etcd.EtcdException.Kind;
import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.MembershipChange;
import io.etcdaws.membership.MembershipChange.Add;
import io.etcdaws.membership.MembershipChange.Promote;
import io.etcdaws.membership.MembershipChange.Remove;
import io.etcdaws.membership.MembershipChange.Update;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerState.Api;
import io.etcdaws.membership.PeerUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory cluster of voters that answers at once and can inject failures. Member n has id n and address 10.0.0.n.
 * The log records each call, such as {@code 10.0.0.1 remove 3}.
 */
final class FakeEtcd implements EtcdClient {
    static final ClusterId CLUSTER = new ClusterId(7);

    final List<String> log = new CopyOnWriteArrayList<>();
    final Map<MemberId, Member> members = new HashMap<>();

    /** Members that answer only probes. */
    final Set<String> mute = new HashSet<>();

    /** Members that answer nothing any more. */
    final Set<String> frozen = new HashSet<>();

    /** The probed addresses. */
    final List<String> probes = new CopyOnWriteArrayList<>();

    /** The error that a leadership transfer returns, if any. */
    Optional<EtcdException> moveFailure = Optional.empty();

    /** Whether a leadership transfer takes effect, even if it returns an error. */
    boolean movesTakeEffect = true;

    /** Runs at the start of a leadership transfer. */
    Runnable beforeMove = () -> {};

    MemberId leads = new MemberId(1);
    boolean canReadThroughQuorum = true;
    boolean quorum = true;
    Optional<String> lockHolder = Optional.empty();
    Optional<EtcdException> lockFailure = Optional.empty();
    Optional<EtcdException> unlockFailure = Optional.empty();

    /** The error that a change returns, if any. */
    Optional<EtcdException> changeFailure = Optional.empty();

    /** Whether a change takes effect, even if it returns an error. */
    boolean changesTakeEffect = true;

    /** The cluster that probes find at the members' addresses. */
    ClusterId probed = CLUSTER;

    /** The cluster id in the member lists. */
    ClusterId listed = CLUSTER;

    /** Runs at the start of a change. */
    Runnable beforeChange = () -> {};

    /** Runs after the lock is taken, to simulate concurrent actions of other nodes. */
    Runnable afterLock = () -> {};

    /** Overrides the result of probes. */
    Optional<Supplier<CompletionStage<PeerState>>> probe = Optional.empty();

    /** The members from which the others receive traffic. */
    Set<MemberId> heard = Set.of();

    /** The call that does not return before the gate opens: {@code lock}, {@code change} or {@code move}. */
    String hangsAt = "";

    final CompletableFuture<Boolean> gate = new CompletableFuture<>();

    private long received;

    FakeEtcd(int voters) {
        for (int i = 1; i <= voters; i++) {
            put(member(i, false));
        }
    }

    static Member member(int number, boolean learner) {
        return new Member(
                new MemberId(number),
                "m" + number,
                List.of(PeerUrl.parse("http://10.0.0." + number + ":2380")),
                List.of("http://10.0.0." + number + ":2379"),
                learner);
    }

    static Endpoint endpoint(int number) {
        return Samples.endpoint(Samples.address(number));
    }

    void put(Member member) {
        members.put(member.id(), member);
    }

    /** The current cluster, with all members healthy. */
    ClusterView view() {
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

    List<Endpoint> voters() {
        return members.values().stream()
                .filter(Member::voter)
                .map(it -> endpoint((int) it.id().value()))
                .sorted(Comparator.comparing(Endpoint::address))
                .toList();
    }

    List<Member> list() {
        return members.values().stream()
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    @Override
    public CompletionStage<PeerState> probe(Endpoint peer, Duration deadline) {
        probes.add(peer.toString());
        return probe.map(Supplier::get).orElseGet(() -> seen(peer));
    }

    private CompletionStage<PeerState> seen(Endpoint peer) {
        if (frozen.contains(peer.toString())) {
            return CompletableFuture.completedFuture(new PeerState.Silent(peer + " hangs"));
        }
        ClusterView view = view(probed);
        return CompletableFuture.completedFuture(view.members().stream()
                .filter(it -> it.isAt(peer.address()))
                .findFirst()
                .map(view::stateOf)
                .orElseGet(PeerState.NotServing::new));
    }

    @Override
    public CompletionStage<MemberList> members(Endpoint via, boolean quorumRead) {
        log.add(via + (quorumRead ? " list through quorum" : " list"));
        if (mute.contains(via.toString()) || frozen.contains(via.toString())) {
            return fail(new EtcdException(Kind.TIMED_OUT, via + " hangs"));
        }
        if (quorumRead && canReadThroughQuorum && !quorum) {
            return fail(new EtcdException(Kind.UNDECIDED, "etcdserver: request timed out"));
        }
        MemberId self = new MemberId(Long.parseLong(via.toString().substring("10.0.0.".length())));
        return CompletableFuture.completedFuture(
                new MemberList(listed, Optional.of(self), list(), quorumRead && canReadThroughQuorum));
    }

    @Override
    public CompletionStage<List<Member>> change(Endpoint via, MembershipChange change) {
        if (change instanceof Add add) {
            String host = add.peerUrl().host().toString();
            int number = Integer.parseInt(host.substring("10.0.0.".length()));
            return change(via + " add " + host + (add.learner() ? " as learner" : ""), () -> {
                Member started = member(number, add.learner());
                put(new Member(started.id(), "", started.peerUrls(), List.of(), add.learner()));
            });
        }
        MemberId member = change.changedMember().orElseThrow();
        if (change instanceof Remove) {
            return change(via + " remove " + member, () -> members.remove(member));
        }
        if (change instanceof Promote) {
            return change(via + " promote " + member, () -> put(member((int) member.value(), false)));
        }
        PeerUrl peerUrl = ((Update) change).peerUrl();
        return change(via + " update " + member + " to " + peerUrl.host(), () -> {
            Member before = Objects.requireNonNull(members.get(member));
            put(new Member(before.id(), before.name(), List.of(peerUrl), before.clientUrls(), before.learner()));
        });
    }

    private CompletionStage<List<Member>> change(String what, Runnable effect) {
        return atGate("change", () -> {
            log.add(what);
            beforeChange.run();
            if (changesTakeEffect) {
                effect.run();
            }
            return changeFailure.isPresent()
                    ? fail(changeFailure.get())
                    : CompletableFuture.completedFuture(new ArrayList<>(list()));
        });
    }

    private <T> CompletionStage<T> atGate(String call, Supplier<CompletionStage<T>> onward) {
        return call.equals(hangsAt) ? gate.thenCompose(open -> onward.get()) : onward.get();
    }

    @Override
    public CompletionStage<Long> received(Endpoint by, MemberId from) {
        return CompletableFuture.completedFuture(heard.contains(from) ? ++received : 0);
    }

    @Override
    public CompletionStage<Void> transferLeadership(Endpoint leader, MemberId target) {
        return atGate("move", () -> {
            log.add(leader + " transfer to " + target);
            beforeMove.run();
            if (movesTakeEffect) {
                leads = target;
            }
            return moveFailure.isPresent() ? fail(moveFailure.get()) : done();
        });
    }

    @Override
    public CompletionStage<LockAttempt> lock(Endpoint via, String holder) {
        return atGate("lock", () -> tryToLock(via, holder));
    }

    private CompletionStage<LockAttempt> tryToLock(Endpoint via, String holder) {
        log.add(via + " lock");
        if (lockFailure.isPresent()) {
            return fail(lockFailure.get());
        }
        if (lockHolder.isPresent()) {
            return CompletableFuture.completedFuture(new LockAttempt.HeldBy(lockHolder.get()));
        }
        lockHolder = Optional.of(holder);
        afterLock.run();
        return CompletableFuture.completedFuture(new LockAttempt.Taken(new Lock(Api.V3, "77")));
    }

    @Override
    public CompletionStage<Void> unlock(Endpoint via, Lock lock) {
        log.add(via + " unlock");
        if (unlockFailure.isPresent()) {
            return fail(unlockFailure.get());
        }
        lockHolder = Optional.empty();
        return done();
    }

    private static CompletionStage<Void> done() {
        return CompletableFuture.<@Nullable Void>completedFuture(null).thenAccept(ignored -> {});
    }

    private static <T> CompletionStage<T> fail(EtcdException failure) {
        return CompletableFuture.failedFuture(failure);
    }
}
