package io.etcdaws.etcd;

import io.etcdaws.membership.Defragmentation;
import io.etcdaws.membership.Describe;
import io.etcdaws.membership.MaintenanceStep;
import io.etcdaws.membership.MaintenanceStep.Nothing;
import io.etcdaws.membership.MaintenanceStep.Wait;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.PeerState.Serving;
import io.etcdaws.membership.Rule;
import io.etcdaws.membership.SeenCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reclaims free space in the members' databases in periodic mode, see {@link Defragmentation}. It takes one step after
 * a round, and the rounds go on meanwhile.
 */
public final class DatabaseKeeper extends AbstractBehavior<DatabaseKeeper.Command> {
    private static final Logger log = LoggerFactory.getLogger(DatabaseKeeper.class);

    public sealed interface Command {}

    public record Observed(Observation observation) implements Command {}

    /** A step has ended. The next one runs on this actor's thread. */
    private record Ended(Runnable action) implements Command {}

    private final Defragmenter defragmenter;
    private final Duration betweenLooks;
    private final Consumer<OptionalLong> quota;
    private Instant nextQuota = Instant.MIN;
    private Instant nextLook = Instant.MIN;
    private boolean unfinished;
    private boolean failed;
    private boolean busy;

    private DatabaseKeeper(
            ActorContext<Command> context,
            Defragmenter defragmenter,
            Duration betweenLooks,
            Consumer<OptionalLong> quota) {
        super(context);
        this.defragmenter = defragmenter;
        this.betweenLooks = betweenLooks;
        this.quota = quota;
    }

    /** Creates a keeper that checks again after {@code betweenLooks} if there is nothing to do. */
    public static Behavior<Command> create(
            Defragmenter defragmenter, Duration betweenLooks, Consumer<OptionalLong> quota) {
        return Behaviors.setup(context -> new DatabaseKeeper(context, defragmenter, betweenLooks, quota));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observed.class, this::onObserved)
                .onMessage(Ended.class, this::onEnded)
                .build();
    }

    private Behavior<Command> onObserved(Observed message) {
        Observation seen = message.observation();
        reportQuota(seen);
        if (!Defragmentation.isTurnOf(seen)) {
            // A new leader's node goes on where the last one stopped.
            nextLook = Instant.MIN;
            return this;
        }
        boolean due = !seen.now().isBefore(nextLook);
        if (!busy && (due || (!failed && (unfinished || noSpace(seen))))) {
            busy = true;
            nextLook = due ? seen.now().plus(betweenLooks) : nextLook;
            getContext()
                    .pipeToSelf(
                            step(seen, due),
                            (step, failure) -> new Ended(
                                    failure == null
                                            ? () -> taken(step, seen)
                                            : () -> failed(EtcdException.of(failure), seen)));
        }
        return this;
    }

    /** Only now and then, because etcd's metrics are long. */
    private void reportQuota(Observation seen) {
        boolean serves = seen.peers().get(seen.self().address()) instanceof Serving;
        if (serves && !seen.now().isBefore(nextQuota)) {
            nextQuota = seen.now().plus(betweenLooks);
            defragmenter.quota(seen).thenAccept(quota);
        }
    }

    private static boolean noSpace(Observation seen) {
        return SeenCluster.in(seen).filter(cluster -> cluster.view().noSpace()).isPresent();
    }

    private CompletionStage<MaintenanceStep> step(Observation seen, boolean due) {
        Executor blocking = getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking());
        return defragmenter
                .quota(seen)
                .thenApplyAsync(
                        quota -> defragmenter.takeNext(
                                seen,
                                now -> next(now, quota, due),
                                step -> log.info("decided to {} (rule {})", step, Rule.DEFRAGMENT)),
                        blocking);
    }

    /** etcd may not know yet what is free, so one member tries. Its database then shows whether the others should follow. */
    private static MaintenanceStep next(Observation seen, OptionalLong quota, boolean due) {
        MaintenanceStep next = Defragmentation.next(seen, quota);
        boolean tries = next instanceof Nothing && due && noSpace(seen);
        return tries ? Defragmentation.next(seen, (member, database) -> true) : next;
    }

    private Behavior<Command> onEnded(Ended ended) {
        busy = false;
        ended.action().run();
        return this;
    }

    private void taken(MaintenanceStep step, Observation seen) {
        failed = false;
        log.debug("the last step was to {} (rule {})", step, Rule.DEFRAGMENT);
        boolean waits = step instanceof Wait;
        unfinished = !waits && !(step instanceof Nothing);
        nextLook = waits && noSpace(seen) ? Instant.MIN : nextLook;
    }

    private void failed(EtcdException why, Observation seen) {
        failed = true;
        nextLook = seen.now().plus(betweenLooks);
        log.warn(
                "cannot defragment etcd's databases: {}; trying again in {}",
                why.getMessage(),
                Describe.duration(betweenLooks));
    }
}
