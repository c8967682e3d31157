package io.etcdaws.backup.recovery;

import io.etcdaws.backup.jobs.BackupParts;
import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.recovery.LastSigns;
import io.etcdaws.backup.rules.recovery.Recovering;
import io.etcdaws.backup.rules.recovery.Terminations;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.membership.report.Interventions;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Observation;
import io.etcdaws.model.Recovery;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.OwnCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.Occasion;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Restores a lost cluster if {@code recovery.automatic} is on, and says when, or why not. {@link Recovering} decides. */
public final class RecoveryJob implements Job<RecoveryJob.State> {
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(5);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);
    private static final Duration DEADLINE = Duration.ofHours(4);

    /** A refused restore may have read much of the backup. So it may take only a small part of the time. */
    private static final int PAUSE_PER_EFFORT = 5;

    /**
     * The times are on the monotonic clock.
     *
     * @param due when this node may restore if it has the first turn; empty while the rule objects
     * @param news when the restore begins, or why it waits
     */
    public record State(Terminations ended, Optional<Due> due, Instant nextLook, Optional<Problem> news) {}

    /** A moment on both clocks, so that a message does not change with the wall clock. */
    public record Due(Instant at, Instant byWallClock) {}

    private final BackupParts parts;
    private final Supplier<RestoreAccess> restores;
    private final Interventions audit;

    public RecoveryJob(BackupParts parts, Supplier<RestoreAccess> restores, Interventions audit) {
        this.parts = parts;
        this.restores = restores;
        this.audit = audit;
    }

    @Override
    public State initial() {
        return new State(Terminations.NONE, Optional.empty(), Instant.MIN, Optional.empty());
    }

    @Override
    public Duration retryAfter() {
        return BETWEEN_LOOKS;
    }

    @Override
    public Optional<Instant> wakeAt(State state) {
        return Optional.of(state.nextLook());
    }

    @Override
    public State observed(State state, Occasion occasion) {
        return isNeeded(occasion) ? state : initial();
    }

    private boolean isNeeded(Occasion occasion) {
        return parts.settings().recoverAfter().isPresent() && Recovering.isDown(occasion.seen());
    }

    @Override
    public Optional<Work<State>> due(State state, Occasion occasion) {
        return Work.when(isNeeded(occasion) && occasion.hasReached(state.nextLook()), DEADLINE, () -> {
            State after = look(state, occasion);
            return any -> after;
        });
    }

    private State look(State before, Occasion occasion) throws IOException {
        try (RestoreAccess access = restores.get()) {
            Recovering rule = gather(before.ended(), occasion, access.ports());
            Optional<Problem> objection = rule.objection();
            if (objection.isPresent()) {
                return new State(
                        rule.ended(), Optional.empty(), after(BETWEEN_LOOKS), objection.map(RecoveryJob::waits));
            }
            return attempt(rule, before.due().orElseGet(this::countdown), access);
        } catch (CommandFailed e) {
            return new State(before.ended(), before.due(), after(BETWEEN_LOOKS), Optional.of(waits(e.problem())));
        }
    }

    private Recovering gather(Terminations known, Occasion occasion, RestorePorts ports)
            throws CommandFailed, IOException {
        Observation seen = occasion.seen();
        LastSigns life = occasion.stateOf(SignOfLifeJob.State.class)
                .map(SignOfLifeJob.State::life)
                .orElse(LastSigns.NONE);
        Optional<Snapshots> store =
                parts.settings().snapshots().location().map(any -> parts.store().snapshots(seen));
        Instant asked = parts.clock().instant();
        Instant then = store.isPresent() ? store.get().now() : parts.wallClock();
        if (store.isPresent()) {
            life = life.and(new SignFiles(store.get().group()).read(then));
        }
        Set<InstanceId> ids = new Recovering(seen, life, known, occasion.agreement(), then).toLookUp();
        Collection<Instance> answer =
                ids.isEmpty() ? List.of() : ports.aws().lookUp(ids, seen).values();
        Instant now = then.plus(Duration.between(asked, parts.clock().instant()));
        return new Recovering(seen, life, known.with(answer, now, store.isPresent()), occasion.agreement(), now);
    }

    private Due countdown() {
        Instant at = after(parts.settings().recoverAfter().orElseThrow());
        return new Due(at, parts.clock().toWallClock(at));
    }

    /** Before its time, the attempt ends with the choice of the data. That shows early whether the restore would be refused. */
    private State attempt(Recovering rule, Due due, RestoreAccess access) {
        Instant began = parts.clock().instant();
        Instant turn = due.at().plus(rule.turn());
        boolean isTime = !began.isBefore(turn) || Recovering.isInterruptedHere(rule.seen());
        AutomaticRestore restore =
                new AutomaticRestore(access, rule, parts.settings().reconcile().timeout(), audit);
        Problem news;
        try {
            if (isTime) {
                restore.run();
                return new State(Terminations.NONE, Optional.empty(), after(BETWEEN_LOOKS), Optional.empty());
            }
            news = begins(due.byWallClock().plus(rule.turn()), rule, restore.foresee());
        } catch (CommandFailed e) {
            news = waits(e.problem());
        } catch (IOException e) {
            news = waits(FileErrors.problem(e));
        }
        Duration effort = Duration.between(began, parts.clock().instant());
        Instant next = after(restore.hasBegun() ? BETWEEN_LOOKS : pauseAfter(effort));
        return new State(
                rule.ended(), Optional.of(due), !isTime && turn.isBefore(next) ? turn : next, Optional.of(news));
    }

    private static Duration pauseAfter(Duration effort) {
        return Collections.min(List.of(BETWEEN_LOOKS.plus(effort.multipliedBy(PAUSE_PER_EFFORT)), LONGEST_PAUSE));
    }

    private Instant after(Duration time) {
        return parts.clock().instant().plus(time);
    }

    private static Problem begins(Instant at, Recovering rule, Recovery planned) {
        return new Problem(
                "the automatic recovery begins on this node at " + at.truncatedTo(ChronoUnit.SECONDS)
                        + ", because the cluster is lost: " + rule.terminated() + ". It restores " + planned.data()
                        + ". " + planned.loss(),
                Fix.of("nothing is needed. To prevent the recovery, pause the group", OwnCommand.PAUSE));
    }

    private static Problem waits(Problem why) {
        return why.after("the automatic recovery waits, because ");
    }

    @Override
    public List<Condition> conditions(State state) {
        return state.news().map(it -> new Condition(Condition.Kind.AUTOMATIC_RECOVERY, it)).stream()
                .toList();
    }
}
