package io.etcdaws.membership.observe;

import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.EtcdException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes one peer, and remembers its last state. Every probe gets one result: a peer whose probe hangs or fails is
 * silent, and never counts as absent.
 */
public final class PeerProber extends AbstractBehavior<PeerProber.Command> {
    private static final Logger log = LoggerFactory.getLogger(PeerProber.class);

    public sealed interface Command {}

    /** How much the peer is asked. */
    public enum Depth {
        FULL,
        /** Asks only whether the peer's status has changed. A peer that did not serve in the last probe gets a full probe. */
        STATUS
    }

    /**
     * Asks the peer. Replaces a probe that is still running.
     *
     * @param id differs from that of every earlier probe
     */
    public record Probe(long id, Depth depth, ActorRef<Result> replyTo) implements Command {}

    /** The state of the peer in the probe with this id. */
    public record Result(long id, EtcdEndpoint peer, PeerState state) {}

    /** Asks a peer that has just served for its details. If that fails, the reply names the failure. */
    public record AskDetails(long id, ActorRef<Details> replyTo) implements Command {}

    public record Details(long id, EtcdEndpoint peer, PeerDetails details) {}

    private record Detailed(AskDetails request, PeerDetails details) implements Command {}

    private record Answered(Probe probe, PeerState state) implements Command {}

    private final TimerScheduler<Command> timers;
    private final EtcdClient etcd;
    private final EtcdEndpoint peer;
    private final Duration timeout;
    private Optional<Probe> running = Optional.empty();
    private Optional<PeerState> last = Optional.empty();

    private PeerProber(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            EtcdClient etcd,
            EtcdEndpoint peer,
            Duration timeout) {
        super(context);
        this.timers = timers;
        this.etcd = etcd;
        this.peer = peer;
        this.timeout = timeout;
    }

    /** Creates the actor. It is restarted if it crashes, so that one peer's answers cannot end a run. */
    public static Behavior<Command> create(EtcdClient etcd, EtcdEndpoint peer, Duration timeout) {
        Behavior<Command> prober = Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new PeerProber(context, timers, etcd, peer, timeout)));
        return Behaviors.supervise(prober).onFailure(SupervisorStrategy.restart());
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Probe.class, this::onProbe)
                .onMessage(Answered.class, answered -> end(answered.probe(), answered.state()))
                .onMessage(AskDetails.class, this::onAskDetails)
                .onMessage(Detailed.class, this::onDetailed)
                .onSignal(PreRestart.class, this::onPreRestart)
                .build();
    }

    private Behavior<Command> onProbe(Probe probe) {
        running = Optional.of(probe);
        // Turns an exception into a failed stage.
        CompletionStage<PeerState> asked =
                CompletableFuture.completedStage(probe.depth()).thenCompose(this::ask);
        getContext()
                .pipeToSelf(
                        asked, (state, failure) -> new Answered(probe, failure == null ? state : afterBug(failure)));
        // Starts after the client's own timeout, which gives a better answer.
        var silence = new Silent("no answer within " + timeout.toMillis() + " ms");
        timers.startSingleTimer(Probe.class, new Answered(probe, silence), timeout);
        return this;
    }

    private CompletionStage<PeerState> ask(Depth depth) {
        return depth == Depth.STATUS && last.orElse(null) instanceof Serving before
                ? etcd.recheck(peer, before, timeout)
                : etcd.probe(peer, timeout);
    }

    /** Logs a failed probe, and reports the peer as silent. Such a failure is a bug, because the client reports each error as a state. */
    private PeerState afterBug(Throwable failure) {
        log.error("unexpected error while probing {}", peer, failure);
        return new Silent("unexpected error: " + failure);
    }

    private Behavior<Command> onAskDetails(AskDetails request) {
        CompletionStage<PeerDetails> asked =
                CompletableFuture.completedStage(last).thenCompose(this::detailsOf);
        getContext()
                .pipeToSelf(
                        asked,
                        (details, failure) -> new Detailed(request, failure == null ? details : unread(failure)));
        timers.startSingleTimer(
                request,
                new Detailed(
                        request, PeerDetails.unread(peer + " gave no answer within " + timeout.toMillis() + " ms")),
                timeout);
        return this;
    }

    /** A voter reports whom it has reached. For a learner, this node tries a connection itself, which is faster. */
    private CompletionStage<PeerDetails> detailsOf(Optional<PeerState> state) {
        CompletionStage<PeerDetails> reported = etcd.details(peer, timeout).exceptionally(PeerProber::unread);
        if (state.orElse(null) instanceof Serving serving && serving.learner()) {
            return etcd.connectsToPeerPort(peer, timeout)
                    .thenCombine(
                            reported,
                            (connects, own) -> new PeerDetails(
                                    connects ? Set.of(serving.self()) : Set.of(),
                                    own.stability().map(PeerDetails.Stability::withoutDisconnects)));
        }
        return reported;
    }

    private static PeerDetails unread(Throwable failure) {
        return PeerDetails.unread(EtcdException.of(failure).detail());
    }

    private Behavior<Command> onDetailed(Detailed detailed) {
        AskDetails request = detailed.request();
        timers.cancel(request);
        request.replyTo().tell(new Details(request.id(), peer, detailed.details()));
        return this;
    }

    private Behavior<Command> onPreRestart(PreRestart signal) {
        log.error("the prober of {} has crashed, and is restarted", peer);
        running.ifPresent(probe -> end(probe, new Silent("unexpected error: its prober has crashed")));
        return this;
    }

    /** Reports and remembers the result of the running probe. A late answer to an earlier probe is dropped. */
    private Behavior<Command> end(Probe probe, PeerState state) {
        if (running.equals(Optional.of(probe))) {
            last = Optional.of(state);
            running = Optional.empty();
            timers.cancel(Probe.class);
            probe.replyTo().tell(new Result(probe.id(), peer, state));
        }
        return this;
    }
}
