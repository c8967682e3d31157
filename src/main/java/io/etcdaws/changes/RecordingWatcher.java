package io.etcdaws.changes;

import io.etcdaws.model.ClusterId;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.rules.backup.ChangeFile;
import io.etcdaws.rules.backup.RecorderState;
import io.etcdaws.rules.backup.RecordingHealth;
import io.etcdaws.rules.backup.Restorable;
import io.etcdaws.snapshot.SnapshotStore;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells in periodic mode how far the backup is behind, and what can be restored. It never blocks, so it also reports a recorder that hangs.
 * Listing costs money, so it rarely reads the store, and follows the recorder's reports in between.
 */
public final class RecordingWatcher extends AbstractBehavior<RecordingWatcher.Command> {
    private static final Logger log = LoggerFactory.getLogger(RecordingWatcher.class);

    private static final Duration BETWEEN_READS = Duration.ofMinutes(5);
    private static final Duration BETWEEN_FULL_READS = Duration.ofMinutes(30);
    private static final Duration WHILE_SNAPSHOT_IS_AWAITED = Duration.ofSeconds(15);
    private static final Duration AFTER_FAILURE = Duration.ofMinutes(1);

    /** Stands in for the first report, so that a recorder which never makes one is noticed. */
    private static final RecorderState NO_REPORT =
            new RecorderState(false, Optional.empty(), Duration.ZERO, Optional.empty(), Optional.empty());

    public sealed interface Command {}

    public record Observed(Observation observation) implements Command {}

    public record Reported(RecorderState state) implements Command {}

    private record ReadEnded(ClusterId cluster, boolean full, Optional<StoredHistory> history) implements Command {}

    /**
     * The collaborators of the watcher.
     *
     * @param store opens the store of the snapshots
     * @param interval how often the changes are saved
     * @param monotonic a clock that never steps
     * @param reader runs what blocks
     * @param health receives it after each round and each report, once this node's member has served
     */
    public record Parts(
            Function<Observation, SnapshotStore> store,
            Duration interval,
            InstantSource monotonic,
            Executor reader,
            Consumer<RecordingHealth> health) {}

    private final Parts parts;
    private Optional<Observation> seen = Optional.empty();
    private Optional<ClusterId> cluster = Optional.empty();
    private Optional<StoredHistory> history = Optional.empty();
    private RecorderState state = NO_REPORT;
    private Optional<ChangeFile> lastGap = Optional.empty();
    private Optional<Condition.Kind> logged = Optional.empty();
    private boolean reading;
    private boolean filesHaveVanished;

    // On the monotonic clock.
    private Instant reportedAt = Instant.MIN;
    private Instant readAt = Instant.MIN;
    private Instant nextFullRead = Instant.MIN;
    private Instant nextAttempt = Instant.MIN;

    private RecordingWatcher(ActorContext<Command> context, Parts parts) {
        super(context);
        this.parts = parts;
    }

    public static Behavior<Command> create(Parts parts) {
        return Behaviors.setup(context -> new RecordingWatcher(context, parts));
    }

    /** A reader for which a store that hangs takes no thread from anything else. */
    public static void inOwnThread(Runnable work) {
        Thread thread = new Thread(work, "etcd-aws-spans");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observed.class, this::onObserved)
                .onMessage(Reported.class, this::onReported)
                .onMessage(ReadEnded.class, this::onReadEnded)
                .build();
    }

    private Behavior<Command> onObserved(Observed message) {
        seen = Optional.of(message.observation());
        if (message.observation().ownEtcd() instanceof Serving own && !cluster.equals(Optional.of(own.cluster()))) {
            cluster = Optional.of(own.cluster());
            history = Optional.empty();
            state = NO_REPORT;
            lastGap = Optional.empty();
            reportedAt = parts.monotonic().instant();
            readAt = Instant.MIN;
        }
        return proceed();
    }

    private Behavior<Command> onReported(Reported message) {
        if (message.state().lost().isPresent() && !message.state().lost().equals(state.lost())) {
            filesHaveVanished = true;
            lastGap = message.state().lost();
        }
        state = message.state();
        reportedAt = parts.monotonic().instant();
        lastGap = state.newest().filter(ChangeFile::gap).or(() -> lastGap);
        return proceed();
    }

    private Behavior<Command> onReadEnded(ReadEnded ended) {
        Instant now = parts.monotonic().instant();
        reading = false;
        if (ended.history().isEmpty()) {
            nextAttempt = now.plus(AFTER_FAILURE);
        } else if (cluster.equals(Optional.of(ended.cluster()))) {
            history = ended.history();
            readAt = now;
            if (ended.full()) {
                nextFullRead = now.plus(BETWEEN_FULL_READS);
            }
        }
        return proceed();
    }

    private Behavior<Command> proceed() {
        if (cluster.isEmpty()) {
            return this;
        }
        Instant now = parts.monotonic().instant();
        List<ChangeFile> reported =
                Stream.concat(lastGap.stream(), state.newest().stream()).toList();
        Optional<Restorable> restorable = history.map(it -> it.restorable(reported));
        report(RecordingHealth.of(parts.interval(), state, Duration.between(reportedAt, now), restorable));
        boolean complete = restorable
                .filter(it -> !it.spans().isEmpty() && !it.endsInGap())
                .isPresent();
        // A read that is under way may have begun before they vanished.
        if (filesHaveVanished && !reading) {
            filesHaveVanished = false;
            readAt = Instant.MIN;
            nextFullRead = Instant.MIN;
        }
        Instant due = readAt.plus(complete ? BETWEEN_READS : WHILE_SNAPSHOT_IS_AWAITED);
        if (!reading && !now.isBefore(due) && !now.isBefore(nextAttempt)) {
            read(cluster.get(), seen.orElseThrow(), !now.isBefore(nextFullRead));
        }
        return this;
    }

    private void read(ClusterId of, Observation latest, boolean full) {
        StoredHistory known = history.map(it -> full ? it.withoutFiles() : it).orElse(StoredHistory.NONE);
        reading = true;
        getContext()
                .pipeToSelf(
                        CompletableFuture.supplyAsync(() -> update(known, of, latest), parts.reader()),
                        (found, failure) -> new ReadEnded(of, full, failure == null ? found : Optional.empty()));
    }

    /** Runs on the reader's thread. The recorder and the keeper of the snapshots report a store that fails. */
    private Optional<StoredHistory> update(StoredHistory known, ClusterId of, Observation latest) {
        try (SnapshotStore store = parts.store().apply(latest)) {
            return Optional.of(known.update(Snapshots.of(store, latest.group().name()), of));
        } catch (IOException | RuntimeException e) {
            log.debug("cannot read which spans can be restored", e);
            return Optional.empty();
        }
    }

    /** Logs by kind, because the reason may differ in every attempt. */
    private void report(RecordingHealth health) {
        Optional<Condition> condition = health.condition();
        if (!condition.map(Condition::kind).equals(logged)) {
            condition.ifPresentOrElse(
                    it -> log.warn("{}", it), () -> log.info("resolved: the backup has the latest changes again"));
        }
        logged = condition.map(Condition::kind);
        parts.health().accept(health);
    }
}
