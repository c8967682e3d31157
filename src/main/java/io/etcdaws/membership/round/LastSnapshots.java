package io.etcdaws.membership.round;

import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.round.Reconciler.LastSnapshotEnded;
import io.etcdaws.model.LastSnapshot;
import io.etcdaws.model.LastSnapshot.Attempt;
import io.etcdaws.model.LastSnapshot.Cause;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.aws.AwsFailure;
import java.nio.file.FileSystemException;
import java.util.Optional;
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
        CompletionStage<String> save(Observation seen);
    }

    private final Run run;
    private final Rounds rounds;
    private boolean saving;

    LastSnapshots(Run run, Rounds rounds) {
        this.run = run;
        this.rounds = rounds;
        run.situation().lastSnapshot =
                run.services().snapshots().isPresent() ? LastSnapshot.NONE_YET : LastSnapshot.IMPOSSIBLE;
    }

    void observed(Observation seen) {
        run.situation().lastSnapshot = seen.continuity().lastSnapshot();
        if (!saving) {
            LastSnapshot.due(seen).ifPresent(cause -> save(cause, seen));
        }
    }

    private void save(Cause cause, Observation seen) {
        saving = true;
        if (lastFailure().isEmpty()) {
            log.info("saving a last snapshot, because {}", cause);
        }
        run.await(run.services().snapshots().orElseThrow().save(seen), saved -> new LastSnapshotEnded(cause, saved));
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
