package io.etcdaws.health.server;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code /health/ready}.
 *
 * <p>A member is ready if its etcd is a healthy voter right now, in the cluster that the last round saw, and is not leaving. A proxy is
 * ready if the last round saw a cluster with quorum and the peers file exists. A failed round does not change readiness, because
 * etcd works without AWS.
 */
public final class ReadinessCheck implements RoundListener {
    static final Duration REUSED_FOR = Duration.ofSeconds(1);

    private record Probe(MonotonicTime at, CompletableFuture<PeerState> state) {}

    private final MonotonicClock clock;
    private final LivenessCheck rounds;
    private final Optional<LocalEtcdProber> etcd;
    private final Supplier<CompletionStage<Boolean>> peersFilePresent;
    private volatile Optional<RoundResult> observed = Optional.empty();
    private volatile boolean leads;
    private volatile boolean leavesInOrder;
    private @Nullable Probe last;

    private ReadinessCheck(
            MonotonicClock clock,
            Duration latest,
            Optional<LocalEtcdProber> etcd,
            Supplier<CompletionStage<Boolean>> peersFilePresent) {
        this.clock = clock;
        this.rounds = new LivenessCheck(clock, latest);
        this.etcd = etcd;
        this.peersFilePresent = peersFilePresent;
    }

    /** {@code latest} says how late the next round may end. {@code etcd} is never called twice at once. */
    public static ReadinessCheck ofMember(MonotonicClock clock, Duration latest, LocalEtcdProber etcd) {
        return new ReadinessCheck(clock, latest, Optional.of(etcd), () -> completedFuture(true));
    }

    public static ReadinessCheck ofProxy(
            MonotonicClock clock, Duration latest, Supplier<CompletionStage<Boolean>> peersFilePresent) {
        return new ReadinessCheck(clock, latest, Optional.empty(), peersFilePresent);
    }

    public boolean leads() {
        return leads;
    }

    /** Whether the last answer had no other reason than that this node leaves: it is a healthy voter, or its member has left. */
    boolean leavesInOrder() {
        return leavesInOrder;
    }

    @Override
    public void ended(RoundResult round) {
        rounds.ended(round);
        if (round.observation().isPresent()) {
            observed = Optional.of(round);
        }
    }

    /** Returns why this node is not ready, with one sentence for each reason. The method is thread-safe, does not block, and never fails. */
    CompletionStage<List<String>> problems() {
        return observed.map(this::problems)
                .orElse(completedFuture(List.of("no round has finished yet")))
                .exceptionally(failure -> List.of("unexpected error: " + failure));
    }

    private CompletionStage<List<String>> problems(RoundResult round) {
        Observation seen = round.observation().orElseThrow();
        List<String> problems = new ArrayList<>(rounds.problems());
        if (etcd.isEmpty()) {
            return checkProxy(seen, problems);
        }
        boolean hasRounds = problems.isEmpty();
        Optional<String> leaving = leaving(seen, round.decision());
        leaving.ifPresent(problems::add);
        return probe(etcd.get(), seen.self().address()).thenApply(state -> {
            leads = state instanceof Serving serving && serving.leads();
            Optional<String> ofEtcd = checkEtcd(state, seen);
            ofEtcd.ifPresent(problems::add);
            leavesInOrder = hasRounds && leaving.isPresent() && (ofEtcd.isEmpty() || isNoMember(seen));
            return problems;
        });
    }

    private static boolean isNoMember(Observation seen) {
        return ObservedCluster.withQuorum(seen)
                .filter(view -> OwnMemberFinder.in(view, seen).isEmpty())
                .isPresent();
    }

    private CompletionStage<List<String>> checkProxy(Observation seen, List<String> problems) {
        if (ObservedCluster.withQuorum(seen).isEmpty()) {
            problems.add(
                    "no cluster had quorum at " + clock.toWallClock(seen.now()).truncatedTo(ChronoUnit.SECONDS));
        }
        return peersFilePresent.get().thenApply(present -> {
            if (!present) {
                problems.add("the peers file does not exist");
            }
            return problems;
        });
    }

    /** An at-risk node that only transfers its leadership is not leaving. */
    private static Optional<String> leaving(Observation seen, Optional<Decision> made) {
        Optional<String> lifecycle = seen.lifecycle()
                .filter(state -> state.standing() == LifecycleState.Standing.LEAVING)
                .map(state -> "lifecycle state " + state);
        Optional<String> notice = seen.process()
                .lifecycle()
                .notice()
                .filter(TerminationNotice::isCertain)
                .map(TerminationNotice::detail);
        Optional<String> decided = made.filter(decision -> !(decision instanceof TransferLeadership))
                .map(Decision::reason)
                .filter(reason -> reason.rule().isLeaving())
                .map(reason -> reason.why());
        return lifecycle.or(() -> notice).or(() -> decided).map(why -> "this node is leaving: " + why);
    }

    private synchronized CompletionStage<PeerState> probe(LocalEtcdProber own, HostAddress self) {
        MonotonicTime now = clock.now();
        if (last == null || (last.state().isDone() && !now.isBefore(last.at().plus(REUSED_FOR)))) {
            CompletableFuture<PeerState> state = completedFuture(self).thenCompose(own::probe);
            last = new Probe(
                    now, state.exceptionally(failure -> new Silent("unexpected error: " + failure.getCause())));
        }
        return last.state();
    }

    /** Quorum comes from this fresh probe; which cluster this node belongs to comes from the last round. */
    private Optional<String> checkEtcd(PeerState state, Observation seen) {
        String says = "this node " + state.describe();
        if (!(state instanceof Serving serving) || !serving.healthy() || serving.learner()) {
            return Optional.of(says);
        }
        Optional<ClusterId> ours = ObservedCluster.in(seen).map(it -> it.view().id());
        if (ours.isEmpty()) {
            return Optional.of(says + ", but no single cluster was seen at "
                    + clock.toWallClock(seen.now()).truncatedTo(ChronoUnit.SECONDS));
        }
        return ours.get().equals(serving.cluster())
                ? Optional.empty()
                : Optional.of(says + ", but this node belongs to cluster " + ours.get());
    }
}
