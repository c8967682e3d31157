package io.etcdaws.membership.round;

import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.round.Reconciler.LastSnapshotEnded;
import io.etcdaws.model.LastSnapshot;
import io.etcdaws.model.LastSnapshot.Attempt;
import io.etcdaws.model.LastSnapshot.Cause;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.aws.AwsFailure;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves a snapshot when {@link LastSnapshot} asks for one. That can take minutes, so the rounds go on meanwhile. */
public final class LastSnapshots {
    private static final Logger log = LoggerFactory.getLogger(LastSnapshots.class);

    /** Saves a snapshot of this node's member, and describes it for people. */
    @FunctionalInterface
    public interface Saver {
        /** Reads the files of a stopped etcd if they are given, and otherwise asks the running etcd. */
        CompletionStage<String> save(Observation seen, Optional<LocalFiles> stopped);
    }

    private final Run run;
    private final Rounds rounds;
    private boolean saving;

    /** By the latest round, because a shutdown can be called off while a snapshot is saved. */
    private volatile boolean endsEtcd;

    LastSnapshots(Run run, Rounds rounds) {
        this.run = run;
        this.rounds = rounds;
        run.situation().lastSnapshot =
                run.services().snapshots().isPresent() ? LastSnapshot.NONE_YET : LastSnapshot.IMPOSSIBLE;
    }

    void observed(Observation seen) {
        run.situation().lastSnapshot = seen.continuity().lastSnapshot();
        endsEtcd = LastSnapshot.endsEtcd(seen);
        if (!saving) {
            LastSnapshot.due(seen).ifPresent(cause -> save(cause, seen));
        }
    }

    private void save(Cause cause, Observation seen) {
        saving = true;
        if (lastFailure().isEmpty()) {
            log.info("saving a last snapshot, because {}", cause);
        }
        Saver saver = run.services().snapshots().orElseThrow();
        if (endsEtcd) {
            run.situation().lastSnapshot = run.situation().lastSnapshot.stoppingEtcd();
        }
        run.await(
                endsEtcd ? saveAndStop(saver, seen) : saver.save(seen, Optional.empty()),
                saved -> new LastSnapshotEnded(cause, saved));
    }

    /** etcd serves until the store has taken a snapshot. Then it stops, and its files have the writes since that snapshot. */
    private CompletionStage<String> saveAndStop(Saver saver, Observation seen) {
        CompletionStage<Optional<String>> streamed = LastSnapshot.canBeSaved(seen)
                ? saver.save(seen, Optional.empty()).thenApply(Optional::of)
                : CompletableFuture.completedFuture(Optional.empty());
        return streamed.thenCompose(first -> run.onDisk(() -> stopEtcd(seen)).thenCompose(stopped -> {
            if (stopped) {
                first.ifPresent(saved -> log.info("{}; stopped etcd, so that it takes no more writes", saved));
                return saver.save(seen, Optional.of(run.services().files()));
            }
            return first.map(saved -> CompletableFuture.completedFuture(
                            saved + ". etcd was not stopped, so later writes can be lost"))
                    .orElseGet(() -> CompletableFuture.failedFuture(new IOException(
                            "etcd provides none without a quorum. Start more members, or stop etcd on this node")));
        }));
    }

    /** Returns whether it is stopped. Only one-shot mode can keep its unit from starting it again. */
    private boolean stopEtcd(Observation seen) throws IOException {
        LocalFiles files = run.services().files();
        if (endsEtcd && files.examine().startedByOnce()) {
            // Shortly after a start, the next one waits for an answer of AWS.
            files.allowStart();
            files.endEtcd();
        }
        return files.stoppedRevision(seen.dataDirectory().cluster().orElseThrow())
                .isPresent();
    }

    Behavior<Command> onEnded(LastSnapshotEnded ended) {
        return ended.saved().fold(saved -> onSaved(ended.cause(), saved), failure -> onFailed(ended.cause(), failure));
    }

    private Behavior<Command> onSaved(Cause cause, String saved) {
        log.info("{}", saved);
        rounds.skipPause();
        return ended(cause, Optional.empty());
    }

    private Behavior<Command> onFailed(Cause cause, Throwable failure) {
        Optional<String> why = Optional.of(describe(AwsFailure.causeOf(failure)));
        if (!why.equals(lastFailure())) {
            log.warn("cannot save a last snapshot: {}; trying again", why.get());
        }
        return ended(cause, why);
    }

    /** The message of a file system's error may only be a path. */
    private static String describe(Throwable reason) {
        return reason.getMessage() == null || reason instanceof FileSystemException
                ? reason.toString()
                : reason.getMessage();
    }

    private Optional<String> lastFailure() {
        return run.situation().lastSnapshot.attempt().flatMap(Attempt::failure);
    }

    private Behavior<Command> ended(Cause cause, Optional<String> failure) {
        saving = false;
        run.situation().lastSnapshot = run.situation().lastSnapshot.with(new Attempt(cause, run.now(), failure));
        return Behaviors.same();
    }
}
