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
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.BehaviorBuilder;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the last snapshot that {@link LastSnapshotState} asks for. That can take minutes, so the rounds go on meanwhile.
 *
 * <p>If the whole cluster ends, etcd serves until the store has taken a snapshot. Then etcd is stopped, and the writes since that snapshot
 * are saved from its files.
 */
record LastSnapshotSaver(
        ActorContext<Command> context, ReconcilerPorts ports, SnapshotSaver snapshots, ActorRef<Attempt> replyTo) {
    private static final Logger log = LoggerFactory.getLogger(LastSnapshotSaver.class);

    sealed interface Command {}

    /** Begins an attempt. The next one may follow after the reply. */
    record Save(Cause cause, Observation seen) implements Command {}

    /** Delivers a later observation, because a shutdown can be called off while a snapshot is saved. */
    record Observed(Observation seen) implements Command {}

    private record Saved(String description) implements Command {}

    private record Examined(StoppedEtcdExamination examination) implements Command {}

    private record Failed(Throwable failure) implements Command {}

    static Behavior<Command> create(ReconcilerPorts ports, SnapshotSaver snapshots, ActorRef<Attempt> replyTo) {
        return Behaviors.setup(context -> new LastSnapshotSaver(context, ports, snapshots, replyTo).idle());
    }

    private Behavior<Command> idle() {
        return Behaviors.receive(Command.class)
                .onMessage(Save.class, this::onSave)
                .onMessage(Observed.class, late -> Behaviors.same())
                .build();
    }

    private Behavior<Command> onSave(Save save) {
        Observation seen = save.seen();
        if (lastFailure(save).isEmpty()) {
            log.info("saving a last snapshot, because {}", save.cause());
        }
        if (!LastSnapshotState.endsEtcd(seen)) {
            return savingLast(save, snapshots.save(seen, Optional.empty()));
        }
        if (!LastSnapshotState.canBeSaved(seen)) {
            return examine(save, seen, Optional.empty());
        }
        await(snapshots.save(seen, Optional.empty()), Saved::new);
        return streaming(save, seen);
    }

    private Behavior<Command> streaming(Save save, Observation latest) {
        return attempting(save)
                .onMessage(Observed.class, observed -> streaming(save, observed.seen()))
                .onMessage(Saved.class, saved -> examine(save, latest, Optional.of(saved.description())))
                .build();
    }

    private Behavior<Command> examine(Save save, Observation latest, Optional<String> streamed) {
        await(ports.onDisk(ports.files()::examine), Examined::new);
        return examining(save, latest, streamed);
    }

    private Behavior<Command> examining(Save save, Observation latest, Optional<String> streamed) {
        return attempting(save)
                .onMessage(Observed.class, observed -> examining(save, observed.seen(), streamed))
                .onMessage(Examined.class, it -> stopping(save, mayStopEtcd(latest, it.examination()), streamed))
                .build();
    }

    /**
     * Stops etcd if that is allowed, and saves its files if it is down for any reason. The stop and the saving are one future, so that a reload,
     * which ends this actor, cannot come between them.
     */
    private Behavior<Command> stopping(Save save, boolean mayStop, Optional<String> streamed) {
        ClusterId cluster = save.seen().dataDirectory().cluster().orElseThrow();
        CompletionStage<Boolean> stopped = ports.onDisk(() -> {
            if (mayStop) {
                new LocalDataActions(ports).endEtcd();
            }
            return ports.files().stoppedRevision(cluster).isPresent();
        });
        return savingLast(save, stopped.thenCompose(down -> down ? saveFiles(save, streamed) : withoutFiles(streamed)));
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

    private Behavior<Command> savingLast(Save save, CompletionStage<String> saving) {
        await(saving, Saved::new);
        return attempting(save)
                .onMessage(Observed.class, tooLate -> Behaviors.same())
                .onMessage(Saved.class, saved -> onSaved(save, saved.description()))
                .build();
    }

    private <T> void await(CompletionStage<T> work, Function<T, Command> done) {
        context.pipeToSelf(work, (value, failure) -> failure == null ? done.apply(value) : new Failed(failure));
    }

    /** Returns the handler for failures, which each step of an attempt has. */
    private BehaviorBuilder<Command> attempting(Save save) {
        return Behaviors.receive(Command.class)
                .onMessage(
                        Failed.class,
                        failed -> onFailed(save, FileErrors.describe(AwsCallException.causeOf(failed.failure()))));
    }

    private Behavior<Command> onSaved(Save save, String description) {
        log.info("{}", description);
        replyTo.tell(new Attempt(save.cause(), ports.now(), Optional.empty()));
        return idle();
    }

    private Behavior<Command> onFailed(Save save, String why) {
        if (!lastFailure(save).equals(Optional.of(why))) {
            log.warn("cannot save a last snapshot: {}; trying again", why);
        }
        replyTo.tell(new Attempt(save.cause(), ports.now(), Optional.of(why)));
        return idle();
    }

    private static Optional<String> lastFailure(Save save) {
        return save.seen().process().lifecycle().lastSnapshot().attempt().flatMap(Attempt::failure);
    }
}
