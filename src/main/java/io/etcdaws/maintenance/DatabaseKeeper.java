package io.etcdaws.maintenance;

import io.etcdaws.etcd.EtcdException;
import io.etcdaws.model.Describe;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.rules.maintenance.Defragmentation;
import io.etcdaws.rules.maintenance.DefragmentationSchedule;
import io.etcdaws.rules.maintenance.MaintenanceStep;
import io.etcdaws.rules.membership.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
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
    private DefragmentationSchedule schedule;
    private boolean busy;

    private DatabaseKeeper(
            ActorContext<Command> context, Defragmenter defragmenter, Duration interval, Consumer<OptionalLong> quota) {
        super(context);
        this.defragmenter = defragmenter;
        this.interval = interval;
        this.quota = quota;
        this.schedule = DefragmentationSchedule.every(interval);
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
        schedule = schedule.observed(seen);
        if (!busy && schedule.wantsStep(seen)) {
            busy = true;
            Executor blocking = getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking());
            DefragmentationSchedule before = schedule;
            schedule = schedule.started(seen);
            CompletionStage<MaintenanceStep> taken =
                    defragmenter.quota(seen).thenApplyAsync(limit -> take(seen, before.plan(seen, limit)), blocking);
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

    private MaintenanceStep take(Observation seen, Function<Observation, MaintenanceStep> plan) {
        return defragmenter.takeNext(seen, plan, step -> log.info("decided to {} (rule {})", step, Rule.DEFRAGMENT));
    }

    private Behavior<Command> onTaken(MaintenanceStep step, Observation seen) {
        busy = false;
        log.debug("the last step was to {} (rule {})", step, Rule.DEFRAGMENT);
        schedule = schedule.taken(step, seen);
        return this;
    }

    private Behavior<Command> onFailed(Failed message) {
        busy = false;
        schedule = schedule.afterFailure(message.seen());
        String why = EtcdException.of(message.why()).detail();
        log.warn("cannot defragment etcd's databases: {}; trying again in {}", why, Describe.duration(interval));
        return this;
    }
}
