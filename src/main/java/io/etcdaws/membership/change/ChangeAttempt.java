package io.etcdaws.membership.change;

import io.etcdaws.membership.change.ChangeOutcome.Refused;
import io.etcdaws.membership.change.ChangeOutcome.Uncertain;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.EtcdException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/** One attempt to change the membership or the leader. */
public abstract class ChangeAttempt {
    /** A wait that outlasts a leader election. Elections took up to 2.9 s in measurements. */
    static final Duration LONGER_THAN_AN_ELECTION = Duration.ofSeconds(3);

    /**
     * What all attempts of a process share.
     *
     * @param pause waits without blocking
     * @param holder names this node in the lock
     * @param unreleased locks that may still be held; thread-safe
     */
    public record Context(
            EtcdClient client,
            Function<Duration, CompletionStage<Void>> pause,
            Duration probeDeadline,
            String holder,
            Set<EtcdClient.Lock> unreleased) {}

    private enum Phase {
        PREPARING,
        SENT,
        ABANDONED
    }

    final Context context;
    final EtcdClient client;
    final ClusterView basis;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.PREPARING);

    ChangeAttempt(Context context, ClusterView basis) {
        this.context = context;
        this.client = context.client();
        this.basis = basis;
    }

    /** Runs the attempt. The returned stage never fails: an unexpected error becomes an outcome. */
    final CompletionStage<ChangeOutcome> run() {
        return begin().exceptionally(failure -> {
            String message = "unexpected: " + EtcdException.of(failure).detail();
            return phase.get() == Phase.SENT ? new Uncertain(message) : new Refused(message, false);
        });
    }

    abstract CompletionStage<ChangeOutcome> begin();

    /** Cancels the attempt if possible. Returns whether the change was not sent and never will be. */
    final boolean abandon() {
        return phase.compareAndSet(Phase.PREPARING, Phase.ABANDONED) || phase.get() == Phase.ABANDONED;
    }

    /** Marks the change as sent, and returns false if the attempt was abandoned. Call this directly before sending the change. */
    final boolean maySend() {
        return phase.compareAndSet(Phase.PREPARING, Phase.SENT);
    }

    final <T> CompletionStage<T> after(Duration pause, Supplier<CompletionStage<T>> step) {
        return context.pause().apply(pause).thenCompose(_ -> step.get());
    }

    /** Probes several peers at once, each with its own deadline. */
    final CompletionStage<List<PeerState>> probe(Map<EtcdEndpoint, Duration> peers) {
        List<CompletableFuture<PeerState>> asked = new ArrayList<>();
        peers.forEach((peer, deadline) -> asked.add(client.probe(peer, deadline).toCompletableFuture()));
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> asked.stream().map(CompletableFuture::join).toList());
    }

    static CompletionStage<ChangeOutcome> refuseForNow(String why) {
        return done(new Refused(why, false));
    }

    static CompletionStage<ChangeOutcome> done(ChangeOutcome outcome) {
        return CompletableFuture.completedFuture(outcome);
    }
}
