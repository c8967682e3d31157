package io.etcdaws.etcd;

import io.etcdaws.model.Describe;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.SeenCluster;
import io.etcdaws.rules.maintenance.Defragmentation;
import io.etcdaws.rules.maintenance.MaintenanceStep;
import io.etcdaws.rules.maintenance.MaintenanceStep.Nothing;
import io.etcdaws.rules.maintenance.MaintenanceStep.Wait;
import io.etcdaws.rules.membership.Rule;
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

    private record Taken(MaintenanceStep step, Observation seen) implements Command {}

    private record Failed(Throwable why, Observation seen) implements Command {}

    private final Defragmenter defragmenter;
    private final Duration interval;
    private final Consumer<OptionalLong> quota;
    private Instant nextQuota = Instant.MIN;
    private Instant nextCheck = Instant.MIN;
    private boolean unfinished;
    private boolean failed;
    private boolean busy;

    private DatabaseKeeper(
            ActorContext<Command> context, Defragmenter defragmenter, Duration interval, Consumer<OptionalLong> quota) {
        super(context);
        this.defragmenter = defragmenter;
        this.interval = interval;
        this.quota = quota;
    }

    /** Creates a keeper that checks again after {@code interval} if there is nothing to do. */
    public static Behavior<Command> create(Defragmenter defragmenter, Duration interval, Consumer<OptionalLong> quota) {
        return Behaviors.setup(context -> new DatabaseKeeper(context, defragmenter, interval, quota));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observed.class, this::onObserved)
                .onMessage(Taken.class, taken -> onTaken(taken.step(), taken.seen()))
                .onMessage(Failed.class, this::onFailed)
                .build();
    }

    private Behavior<Command> onObserved(Observed message) {
        Observation seen = message.observation();
        reportQuota(seen);
        if (!Defragmentation.isTurnOf(seen)) {
            // A new leader's node goes on where the last one stopped.
            nextCheck = Instant.MIN;
            return this;
        }
        boolean due = !seen.now().isBefore(nextCheck);
        if (!busy && (due || (!failed && (unfinished || noSpace(seen))))) {
            busy = true;
            Executor blocking = getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking());
            nextCheck = due ? seen.now().plus(interval) : nextCheck;
            CompletionStage<MaintenanceStep> taken =
                    defragmenter.quota(seen).thenApplyAsync(limit -> take(seen, limit, due), blocking);
            getContext().pipeToSelf(taken, (step, why) -> why == null ? new Taken(step, seen) : new Failed(why, seen));
        }
        return this;
    }

    /** For the web page. Reads only this node's quota, and not in every round, because etcd's metrics are long. */
    private void reportQuota(Observation seen) {
        boolean serves = seen.peers().get(seen.self().address()) instanceof Serving;
        if (serves && !seen.now().isBefore(nextQuota)) {
            nextQuota = seen.now().plus(interval);
            defragmenter.quotaAt(seen.self().address()).thenAccept(quota);
        }
    }

    private static boolean noSpace(Observation seen) {
        return SeenCluster.in(seen).filter(cluster -> cluster.view().noSpace()).isPresent();
    }

    private MaintenanceStep take(Observation seen, OptionalLong quota, boolean due) {
        return defragmenter.takeNext(
                seen, now -> next(now, quota, due), step -> log.info("decided to {} (rule {})", step, Rule.DEFRAGMENT));
    }

    /** etcd may not know yet what is free, so one member tries. Its database then shows whether the others should follow. */
    private static MaintenanceStep next(Observation seen, OptionalLong quota, boolean due) {
        MaintenanceStep next = Defragmentation.next(seen, quota);
        boolean tries = next instanceof Nothing && due && noSpace(seen);
        return tries ? Defragmentation.next(seen, (member, database) -> true) : next;
    }

    private Behavior<Command> onTaken(MaintenanceStep step, Observation seen) {
        busy = false;
        failed = false;
        log.debug("the last step was to {} (rule {})", step, Rule.DEFRAGMENT);
        unfinished = step instanceof MaintenanceStep.Action;
        nextCheck = step instanceof Wait && noSpace(seen) ? Instant.MIN : nextCheck;
        return this;
    }

    private Behavior<Command> onFailed(Failed message) {
        busy = false;
        failed = true;
        nextCheck = message.seen().now().plus(interval);
        String why = EtcdException.of(message.why()).detail();
        log.warn("cannot defragment etcd's databases: {}; trying again in {}", why, Describe.duration(interval));
        return this;
    }
}
