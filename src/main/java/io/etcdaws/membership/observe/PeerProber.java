package io.etcdaws.membership.observe;

import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.platform.etcd.EtcdClient;
import java.time.Duration;
import java.util.Optional;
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

    private record Answered(Probe probe, PeerState state) implements Command {}

    private record Failed(Probe probe, Throwable failure) implements Command {}

    private record DeadlinePassed(Probe probe) implements Command {}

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
                .onMessage(Failed.class, this::onFailed)
                .onMessage(DeadlinePassed.class, this::onDeadlinePassed)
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
                        asked,
                        (state, failure) -> failure == null ? new Answered(probe, state) : new Failed(probe, failure));
        // Starts after the client's own timeout, which gives a better answer.
        timers.startSingleTimer(DeadlinePassed.class, new DeadlinePassed(probe), timeout);
        return this;
    }

    private CompletionStage<PeerState> ask(Depth depth) {
        return depth == Depth.STATUS && last.orElse(null) instanceof Serving before
                ? etcd.recheck(peer, before, timeout)
                : etcd.probe(peer, timeout);
    }

    /** Logs a failed probe, and reports the peer as silent. Such a failure is a bug, because the client reports each error as a state. */
    private Behavior<Command> onFailed(Failed failed) {
        log.error("unexpected error while probing {}", peer, failed.failure());
        return end(failed.probe(), new Silent("unexpected error: " + failed.failure()));
    }

    private Behavior<Command> onDeadlinePassed(DeadlinePassed deadline) {
        return end(deadline.probe(), new Silent("no answer within " + timeout.toMillis() + " ms"));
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
            timers.cancel(DeadlinePassed.class);
            probe.replyTo().tell(new Result(probe.id(), peer, state));
        }
        return this;
    }
}
