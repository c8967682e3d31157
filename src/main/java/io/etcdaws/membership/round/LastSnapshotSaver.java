package io.etcdaws.membership.round;

import static io.etcdaws.model.LastSnapshotState.mayStopEtcd;

import io.etcdaws.membership.round.ports.Actuators.SnapshotSaver;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.LastSnapshotState.Attempt;
import io.etcdaws.model.LastSnapshotState.Cause;
import io.etcdaws.model.Observation;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the last snapshot that {@link LastSnapshotState} asks for. That can take minutes, so the rounds go on meanwhile.
 *
 * <p>If the whole cluster ends, etcd serves until a first snapshot is in the store. Then etcd is stopped, and the writes since that snapshot
 * are saved from its files.
 */
final class LastSnapshotSaver extends AbstractBehavior<LastSnapshotSaver.Command> {
    private static final Logger log = LoggerFactory.getLogger(LastSnapshotSaver.class);

    sealed interface Command {}

    /** Asks for one attempt to save the snapshot. The next request may follow after the reply. */
    record Save(Cause cause, Observation seen) implements Command {}

    /** Delivers a later observation, because a shutdown can be called off while a snapshot is saved. */
    record Observed(Observation seen) implements Command {}

    /** A snapshot of the running etcd is saved, and etcd is stopped next. */
    private record Streamed(Save save, String description) implements Command {}

    private record Examined(Save save, Optional<String> streamed, StoppedEtcdExamination examination)
            implements Command {}

    private record Saved(Save save, String description) implements Command {}

    private record Failed(Save save, Throwable failure) implements Command {}

    private final ReconcilerPorts ports;
    private final SnapshotSaver snapshots;
    private final ActorRef<Attempt> replyTo;

    private Optional<Observation> later = Optional.empty();

    private LastSnapshotSaver(
            ActorContext<Command> context, ReconcilerPorts ports, SnapshotSaver snapshots, ActorRef<Attempt> replyTo) {
        super(context);
        this.ports = ports;
        this.snapshots = snapshots;
        this.replyTo = replyTo;
    }

    static Behavior<Command> create(ReconcilerPorts ports, SnapshotSaver snapshots, ActorRef<Attempt> replyTo) {
        return Behaviors.setup(context -> new LastSnapshotSaver(context, ports, snapshots, replyTo));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Save.class, this::onSave)
                .onMessage(Observed.class, this::onObserved)
                .onMessage(Streamed.class, streamed -> examine(streamed.save(), Optional.of(streamed.description())))
                .onMessage(Examined.class, this::onExamined)
                .onMessage(Saved.class, saved -> onSaved(saved.save(), saved.description()))
                .onMessage(
                        Failed.class,
                        failed -> onFailed(
                                failed.save(), FileErrors.describe(AwsCallException.causeOf(failed.failure()))))
                .build();
    }

    private Behavior<Command> onSave(Save save) {
        Observation seen = save.seen();
        later = Optional.empty();
        if (lastFailure(save).isEmpty()) {
            log.info("saving a last snapshot, because {}", save.cause());
        }
        if (!LastSnapshotState.endsEtcd(seen)) {
            return await(save, snapshots.save(seen, Optional.empty()), saved -> new Saved(save, saved));
        }
        if (!LastSnapshotState.canBeSaved(seen)) {
            return examine(save, Optional.empty());
        }
        return await(save, snapshots.save(seen, Optional.empty()), saved -> new Streamed(save, saved));
    }

    private Behavior<Command> onObserved(Observed observed) {
        later = Optional.of(observed.seen());
        return this;
    }

    private Behavior<Command> examine(Save save, Optional<String> streamed) {
        return await(save, ports.onDisk(ports.files()::examine), found -> new Examined(save, streamed, found));
    }

    /**
     * Stops etcd if that is allowed, and saves its files if it is down for any reason. The stop and the saving are one future, so that a reload,
     * which ends this actor, cannot come between them.
     */
    private Behavior<Command> onExamined(Examined examined) {
        Save save = examined.save();
        Optional<String> streamed = examined.streamed();
        boolean mayStop = mayStopEtcd(later.orElse(save.seen()), examined.examination());
        ClusterId cluster = save.seen().dataDirectory().cluster().orElseThrow();
        CompletionStage<Boolean> stopped = ports.onDisk(() -> {
            if (mayStop) {
                new LocalDataActions(ports).endEtcd();
            }
            return ports.files().stoppedRevision(cluster).isPresent();
        });
        return await(
                save,
                stopped.thenCompose(down -> down ? saveFiles(save, streamed) : withoutFiles(streamed)),
                saved -> new Saved(save, saved));
    }

    private CompletionStage<String> saveFiles(Save save, Optional<String> streamed) {
        streamed.ifPresent(saved -> log.info("{}; stopped etcd, so that it takes no more writes", saved));
        return snapshots.save(save.seen(), Optional.of(ports.files()));
    }

    private static CompletionStage<String> withoutFiles(Optional<String> streamed) {
        String none = "etcd provides none without a quorum. Start more members, or stop etcd on this node";
        return streamed.isPresent()
                ? CompletableFuture.completedStage(
                        streamed.get() + ". etcd was not stopped, so later writes can be lost")
                : CompletableFuture.failedStage(new IOException(none));
    }

    private <T> Behavior<Command> await(Save save, CompletionStage<T> work, Function<T, Command> done) {
        getContext()
                .pipeToSelf(work, (value, failure) -> failure == null ? done.apply(value) : new Failed(save, failure));
        return this;
    }

    private Behavior<Command> onSaved(Save save, String description) {
        log.info("{}", description);
        replyTo.tell(new Attempt(save.cause(), ports.now(), Optional.empty()));
        return this;
    }

    private Behavior<Command> onFailed(Save save, String why) {
        if (!lastFailure(save).equals(Optional.of(why))) {
            log.warn("cannot save a last snapshot: {}; trying again", why);
        }
        replyTo.tell(new Attempt(save.cause(), ports.now(), Optional.of(why)));
        return this;
    }

    private static Optional<String> lastFailure(Save save) {
        return save.seen().process().lifecycle().lastSnapshot().attempt().flatMap(Attempt::failure);
    }
}
