package io.etcdaws.snapshot;

import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MemberSnapshot;
import io.etcdaws.model.Agreement;
import io.etcdaws.model.ClusterId;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Describe;
import io.etcdaws.model.Observation;
import io.etcdaws.model.SeenCluster;
import io.etcdaws.model.SnapshotId;
import io.etcdaws.rules.backup.Backups;
import io.etcdaws.rules.backup.Provenance;
import io.etcdaws.rules.backup.SnapshotTurn;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves snapshots in periodic mode, and deletes those that are no longer needed. It only listens to rounds, so whatever fails
 * here does not affect them. It blocks while it works, and so needs its own {@link #dispatcher}.
 */
public final class SnapshotKeeper extends AbstractBehavior<SnapshotKeeper.Command> {
    private static final Logger log = LoggerFactory.getLogger(SnapshotKeeper.class);

    private static final Duration BETWEEN_DRILLS = Duration.ofDays(7);
    private static final Duration AFTER_FAILED_DRILL = Duration.ofDays(1);

    public sealed interface Command {}

    public record Observed(Observation observation, Agreement agreement) implements Command {}

    /**
     * The collaborators of the keeper.
     *
     * @param location of the store, for people
     * @param store opens it, on this node
     * @param member starts a snapshot of this node's member
     * @param clock the wall clock
     * @param monotonic a clock that never steps
     * @param interval how often one is saved
     * @param retention how far back any moment stays restorable
     * @param drill tries a restore once a week
     * @param backups receives the state after each attempt
     */
    public record Parts(
            String location,
            Function<Observation, SnapshotStore> store,
            Function<Observation, CompletionStage<MemberSnapshot>> member,
            InstantSource clock,
            InstantSource monotonic,
            Duration interval,
            Duration retention,
            Drill drill,
            Consumer<Backups> backups) {}

    private final Parts parts;
    private Optional<SnapshotStore> store = Optional.empty();
    private Optional<SnapshotId> newest = Optional.empty();
    private Optional<String> problem = Optional.empty();
    private Optional<String> pruneFailure = Optional.empty();
    private Optional<String> failedDrill = Optional.empty();
    private Optional<Condition> loggedCondition = Optional.empty();
    /** How far the store's clock is ahead of this node's. Its time counts, so that all nodes agree when a snapshot is due. */
    private Duration ahead = Duration.ZERO;

    private List<SnapshotId> known = List.of();
    private boolean lookedForEarlier;

    /** The proof that a member differs, until its snapshots are marked. The member may have been rebuilt by then. */
    private Optional<Agreement> unmarked = Optional.empty();

    private boolean hadProof;

    // On the monotonic clock.
    private Instant sawNewAt;
    private Instant nextAttempt = Instant.MIN;
    private Instant nextDrill = Instant.MIN;

    private SnapshotKeeper(ActorContext<Command> context, Parts parts) {
        super(context);
        this.parts = parts;
        this.sawNewAt = parts.monotonic().instant();
    }

    /** A keeper that has not read the store yet. */
    public static Behavior<Command> create(Parts parts) {
        return Behaviors.setup(context -> new SnapshotKeeper(context, parts));
    }

    public static DispatcherSelector dispatcher() {
        return DispatcherSelector.blocking();
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observed.class, this::onObserved)
                .onSignal(PostStop.class, this::onStopped)
                .build();
    }

    private Behavior<Command> onStopped(PostStop stopped) {
        store.ifPresent(SnapshotStore::close);
        return this;
    }

    private Behavior<Command> onObserved(Observed message) {
        Instant here = parts.monotonic().instant();
        Observation seen = message.observation();
        Optional<ClusterId> cluster = SeenCluster.in(seen).map(it -> it.view().id());
        markSuspect(seen, message.agreement());
        SnapshotTurn turn = SnapshotTurn.of(seen, message.agreement());
        if (cluster.isEmpty() || here.isBefore(nextAttempt) || !isDue(turn, now())) {
            return this;
        }
        nextAttempt = here.plus(parts.interval().dividedBy(10));
        try {
            saveIfDue(open(seen), cluster.get(), turn, message);
            problem = Optional.empty();
        } catch (IOException | RuntimeException e) {
            logFailure(e);
        }
        // After a clock has stepped back, the newest snapshot is older than its name says.
        Instant notBefore = newest.map(it -> it.at().plus(sinceNew())).orElse(Instant.MIN);
        Instant now = Collections.max(List.of(now(), notBefore));
        report(Backups.after(now, parts.interval(), parts.location(), newest, problem, failedDrill));
        return this;
    }

    private Snapshots open(Observation seen) {
        SnapshotStore open = store.orElseGet(() -> parts.store().apply(seen));
        store = Optional.of(open);
        return Snapshots.of(open, seen.group().name());
    }

    private void markSuspect(Observation seen, Agreement agreement) {
        boolean hasProof = agreement.verdict() == Agreement.Verdict.PROVEN_TO_DIFFER;
        if (hasProof && !hadProof) {
            unmarked = Optional.of(agreement);
        }
        hadProof = hasProof;
        if (unmarked.isEmpty()) {
            return;
        }
        try {
            Snapshots snapshots = open(seen);
            snapshots
                    .markSuspect(unmarked.get().of().orElseThrow(), agreedAt(unmarked.get(), snapshots.now()))
                    .forEach(id -> log.warn("marked snapshot {} as suspect, because {}", id, Provenance.WHY_SUSPECT));
            unmarked = Optional.empty();
            newest = Optional.empty();
        } catch (IOException | RuntimeException e) {
            logFailure(e);
        }
    }

    /** By the store's clock. */
    private Optional<Instant> agreedAt(Agreement agreement, Instant now) {
        return agreement
                .agreedAt()
                .map(at -> now.minus(Duration.between(at, parts.monotonic().instant())));
    }

    private Instant now() {
        return parts.clock().instant().plus(ahead);
    }

    private void report(Backups backups) {
        backups.condition()
                .filter(condition -> !Optional.of(condition).equals(loggedCondition))
                .ifPresent(condition -> log.warn("{}", condition));
        loggedCondition = backups.condition();
        parts.backups().accept(backups);
    }

    private boolean isDue(SnapshotTurn turn, Instant now) {
        return (!isUpToDate(now) && turn.hasCome(now, parts.interval()))
                || turn.isOverdue(sinceNew(), parts.interval());
    }

    private Duration sinceNew() {
        return Duration.between(sawNewAt, parts.monotonic().instant());
    }

    /** Whether the snapshot that was due last exists, as far as this node knows. */
    private boolean isUpToDate(Instant now) {
        Instant due = SnapshotTurn.lastDue(now, parts.interval());
        return newest.filter(snapshot -> !snapshot.at().isBefore(due)).isPresent();
    }

    private void saveIfDue(Snapshots snapshots, ClusterId cluster, SnapshotTurn turn, Observed round)
            throws IOException {
        Observation seen = round.observation();
        ahead = Duration.between(parts.clock().instant(), snapshots.now());
        Instant now = now();
        look(snapshots, cluster, now);
        failedDrill = snapshots.failedDrill();
        if (!isDue(turn, now) || !turn.eligible()) {
            return;
        }
        Agreement agreement = round.agreement();
        Optional<Instant> agreedAt =
                agreedAt(agreement, now).filter(at -> agreement.of().equals(seen.identity()));
        Optional<Snapshot> saved = save(snapshots.from(Provenance.agreed(agreedAt)), seen, now);
        look(snapshots, cluster, now());
        if (!lookedForEarlier) {
            snapshots.earlier(Optional.of(cluster), seen.tag(), now).ifPresent(it -> log.warn("{}", it));
            lookedForEarlier = true;
        }
        if (saved.isPresent()) {
            drill(snapshots, saved.get(), seen, now);
            prune(snapshots, now);
        }
    }

    private void look(Snapshots snapshots, ClusterId cluster, Instant now) throws IOException {
        List<SnapshotId> listed =
                snapshots.unmarked().filter(id -> id.cluster().equals(cluster)).toList();
        if (!known.containsAll(listed)) {
            sawNewAt = parts.monotonic().instant();
        }
        known = listed;
        newest = snapshots.newest(listed.stream(), now);
    }

    /** A store may refuse to delete, for example while it must retain its files. The backups are good nevertheless. */
    private void prune(Snapshots snapshots, Instant now) {
        Optional<String> reason = Optional.empty();
        try {
            new Pruning(snapshots, parts.retention(), now)
                    .delete(
                            id -> log.info("deleted snapshot {}, which is no longer needed", id),
                            changes -> log.info("deleted {}, which are no longer needed", changes));
        } catch (IOException e) {
            reason = Optional.of(String.valueOf(e.getMessage()));
        }
        if (!reason.equals(pruneFailure)) {
            reason.ifPresent(log::warn);
        }
        pruneFailure = reason;
    }

    private Optional<Snapshot> save(Snapshots snapshots, Observation seen, Instant now) throws IOException {
        Instant start = parts.monotonic().instant();
        Instant at = SnapshotTurn.lastDue(now, parts.interval());
        if (isUpToDate(now)) {
            log.warn(
                    "the store's clock has stepped back, so the names of snapshots are out of order. Saving one,"
                            + " because there was none for {}",
                    Describe.duration(sinceNew()));
            at = now;
        }
        Optional<Snapshot> saved =
                snapshots.saveFrom(() -> EtcdException.await(parts.member().apply(seen)), at, now);
        String took =
                Describe.duration(Duration.between(start, parts.monotonic().instant()));
        saved.ifPresentOrElse(
                it -> log.info("saved snapshot {} (revision {}) in {}", it.id(), it.revision(), took),
                () -> log.info("another node has just saved this snapshot"));
        return saved;
    }

    /** Once a week, by whichever node saves a snapshot then: so the cluster still has the history to compare with. */
    private void drill(Snapshots snapshots, Snapshot snapshot, Observation seen, Instant now) throws IOException {
        Instant here = parts.monotonic().instant();
        if (here.isBefore(nextDrill)) {
            return;
        }
        Optional<Instant> due = snapshots
                .lastDrilled()
                .filter(last -> !last.at().isAfter(now))
                .map(last -> last.at().plus(BETWEEN_DRILLS));
        if (due.filter(now::isBefore).isPresent()) {
            return;
        }
        nextDrill = here.plus(AFTER_FAILED_DRILL);
        try {
            log.info("{}", snapshots.drill(snapshot, parts.drill(), seen));
        } catch (Drill.Skipped e) {
            log.info("the drill has not proven snapshot {}: {}", snapshot.id(), e.getMessage());
        } catch (IOException | RuntimeException e) {
            log.debug("the restore of snapshot {} in a drill has failed", snapshot.id(), e);
        }
        failedDrill = snapshots.failedDrill();
    }

    /** Logs each new reason once. */
    private void logFailure(Exception failure) {
        Optional<String> reason = Optional.of(
                failure instanceof IOException || failure instanceof EtcdException
                        ? String.valueOf(failure.getMessage())
                        : failure.toString());
        if (!reason.equals(problem)) {
            log.warn(
                    "cannot save a snapshot or run a drill: {}; trying again in {}",
                    reason.get(),
                    Describe.duration(parts.interval().dividedBy(10)));
        }
        problem = reason;
    }
}
