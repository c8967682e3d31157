package io.etcdaws.management;

import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.Decision;
import io.etcdaws.membership.Decision.TransferLeadership;
import io.etcdaws.membership.LifecycleState;
import io.etcdaws.membership.Notice;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerState.Serving;
import io.etcdaws.membership.PeerState.Silent;
import io.etcdaws.membership.Rule;
import io.etcdaws.membership.SeenCluster;
import io.etcdaws.reconcile.MonotonicClock;
import io.etcdaws.reconcile.Round;
import io.etcdaws.reconcile.RoundListener;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Answers {@code /health/ready}.
 *
 * <p>A member is ready if its etcd is a healthy voter right now, in the cluster that the last round saw, and is not leaving. A proxy is
 * ready if the last round saw a cluster with quorum and the peers file exists. A failed round does not change readiness, because
 * etcd works without AWS.
 */
public final class Readiness implements Health, RoundListener {
    /** How long the result of a probe is reused. */
    static final Duration REUSED_FOR = Duration.ofSeconds(1);

    private record LastRound(Instant nextAt, Observation observation, Optional<Decision> decision) {
        private Optional<SeenCluster> cluster() {
            return SeenCluster.in(observation);
        }
    }

    private record Look(Instant at, CompletionStage<PeerState> state) {}

    private final MonotonicClock clock;
    private final Duration latest;
    private final Optional<OwnEtcd> etcd;
    private final Supplier<CompletionStage<Boolean>> peersFilePresent;
    private volatile Optional<LastRound> lastRound = Optional.empty();
    private volatile boolean leads;
    private Optional<Look> last = Optional.empty();

    private Readiness(
            MonotonicClock clock,
            Duration latest,
            Optional<OwnEtcd> etcd,
            Supplier<CompletionStage<Boolean>> peersFilePresent) {
        this.clock = clock;
        this.latest = latest;
        this.etcd = etcd;
        this.peersFilePresent = peersFilePresent;
    }

    /**
     * The readiness of a member.
     *
     * @param latest how late the next round may end
     * @param etcd never called twice at once
     */
    public static Readiness ofMember(MonotonicClock clock, Duration latest, OwnEtcd etcd) {
        return new Readiness(clock, latest, Optional.of(etcd), () -> CompletableFuture.completedFuture(true));
    }

    /**
     * The readiness of a proxy.
     *
     * @param latest how late the next round may end
     */
    public static Readiness ofProxy(
            MonotonicClock clock, Duration latest, Supplier<CompletionStage<Boolean>> peersFilePresent) {
        return new Readiness(clock, latest, Optional.empty(), peersFilePresent);
    }

    private static Instant nextAt(Round round) {
        return round.endedAt().plus(round.nextIn());
    }

    public boolean leads() {
        return leads;
    }

    @Override
    public void ended(Round round) {
        lastRound = round.observation()
                .map(seen -> new LastRound(nextAt(round), seen, round.decision()))
                .or(() ->
                        lastRound.map(before -> new LastRound(nextAt(round), before.observation(), before.decision())));
    }

    @Override
    public CompletionStage<Verdict> check() {
        Optional<LastRound> known = lastRound;
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(new Verdict(List.of("no round has finished yet")));
        }
        return (etcd.isPresent() ? member(known.get(), etcd.get()) : proxy(known.get()))
                .exceptionally(failure -> new Verdict(List.of("unexpected error: " + failure)));
    }

    private CompletionStage<Verdict> member(LastRound known, OwnEtcd own) {
        List<String> problems = new ArrayList<>(Health.late(known.nextAt(), clock, latest));
        leaving(known).ifPresent(problems::add);
        return look(known, own).thenApply(state -> {
            leads = state instanceof Serving serving && serving.leads();
            ofEtcd(state, known).ifPresent(problems::add);
            return new Verdict(problems);
        });
    }

    private CompletionStage<Verdict> proxy(LastRound known) {
        List<String> problems = new ArrayList<>(Health.late(known.nextAt(), clock, latest));
        if (known.cluster().filter(SeenCluster::quorate).isEmpty()) {
            problems.add("no cluster had quorum at "
                    + clock.toWallClock(known.observation().now()));
        }
        return peersFilePresent.get().thenApply(present -> {
            if (!present) {
                problems.add("the peers file does not exist");
            }
            return new Verdict(problems);
        });
    }

    /** An at-risk node that only transfers its leadership is not leaving. */
    private static Optional<String> leaving(LastRound known) {
        Observation seen = known.observation();
        Optional<String> lifecycle = seen.group()
                .find(seen.self().id())
                .flatMap(self -> self.lifecycle())
                .filter(state -> state.standing() == LifecycleState.Standing.LEAVING)
                .map(state -> "lifecycle state " + state);
        Optional<String> notice = seen.continuity()
                .notice()
                .filter(it -> it.kind() != Notice.Kind.AT_RISK)
                .map(Notice::detail);
        Optional<String> decided = known.decision()
                .filter(decision -> !(decision instanceof TransferLeadership))
                .map(Decision::reason)
                .filter(reason -> reason.rule() == Rule.LEAVE_CLUSTER)
                .map(reason -> reason.why());
        return lifecycle.or(() -> notice).or(() -> decided).map(why -> "this node is leaving: " + why);
    }

    private synchronized CompletionStage<PeerState> look(LastRound known, OwnEtcd own) {
        Instant now = clock.instant();
        boolean fresh = last.filter(it -> !it.state().toCompletableFuture().isDone()
                        || Duration.between(it.at(), now).compareTo(REUSED_FOR) < 0)
                .isPresent();
        if (!fresh) {
            last = Optional.of(new Look(now, probe(known, own)));
        }
        return last.orElseThrow().state();
    }

    private static CompletionStage<PeerState> probe(LastRound known, OwnEtcd own) {
        try {
            return own.probe(known.observation().self().address())
                    .exceptionally(failure -> new Silent("unexpected error: " + failure));
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(new Silent("unexpected error: " + e));
        }
    }

    /** Quorum comes from this fresh probe; which cluster this node belongs to comes from the last round. */
    private Optional<String> ofEtcd(PeerState state, LastRound known) {
        String says = "this node " + state.describe();
        if (!(state instanceof Serving serving) || !serving.healthy() || serving.learner()) {
            return Optional.of(says);
        }
        Optional<ClusterId> ours = known.cluster().map(seen -> seen.view().id());
        if (ours.isEmpty()) {
            return Optional.of(says + ", but no single cluster was seen at "
                    + clock.toWallClock(known.observation().now()));
        }
        return ours.get().equals(serving.cluster())
                ? Optional.empty()
                : Optional.of(says + ", but this node belongs to cluster " + ours.get());
    }
}
