package io.etcdaws.backup.restore.recovery;

import io.etcdaws.backup.jobs.BackupJobContext;
import io.etcdaws.backup.jobs.BackupJobDependencies;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.recovery.AutomaticRecoveryRules;
import io.etcdaws.backup.restore.rules.recovery.LastSignsOfLife;
import io.etcdaws.backup.restore.rules.recovery.RecoveryCountdown;
import io.etcdaws.backup.restore.rules.recovery.RecoveryStatusMessages;
import io.etcdaws.backup.restore.rules.recovery.TerminatedInstances;
import io.etcdaws.backup.snapshot.SignOfLifeFiles;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.membership.report.InterventionListener;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.jobs.Job;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Restores a lost cluster if {@code recovery.automatic} is on, and says when, or why not. {@link AutomaticRecoveryRules} decides. */
public final class AutomaticRecoveryJob implements Job<AutomaticRecoveryJob.State, BackupJobContext> {
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(5);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);
    private static final Duration DEADLINE = Duration.ofHours(4);

    /** The pause after an attempt grows with this multiple of the attempt's duration, because a refused restore may have read much of the backup. */
    private static final int PAUSE_PER_EFFORT = 5;

    /**
     * Holds the state of the job.
     *
     * @param stopped holds the instances that the rounds have seen stopped. The job's own check needs the store, which may fail for as long as a stop
     *     lasts
     * @param countdown is the operator's time to prevent the restore, or empty until a restore has been announced
     * @param begins says when this node's announced restore begins, and is empty while it waits
     * @param news says when the restore begins, or why it waits
     */
    public record State(
            TerminatedInstances ended,
            Map<InstanceId, Instance> stopped,
            Optional<RecoveryCountdown> countdown,
            Optional<MonotonicTime> begins,
            MonotonicTime nextLook,
            Optional<Problem> news) {
        State(
                TerminatedInstances ended,
                Optional<RecoveryCountdown> countdown,
                Optional<MonotonicTime> begins,
                MonotonicTime nextLook,
                Optional<Problem> news) {
            this(ended, Map.of(), countdown, begins, nextLook, news);
        }

        State withStopped(Map<InstanceId, Instance> instances) {
            return new State(ended, instances, countdown, begins, nextLook, news);
        }
    }

    private final BackupJobDependencies dependencies;
    private final Supplier<RestorePortsProvider> restores;
    private final InterventionListener audit;
    private final Runnable roundWanted;

    public AutomaticRecoveryJob(
            BackupJobDependencies dependencies,
            Supplier<RestorePortsProvider> restores,
            InterventionListener audit,
            Runnable roundWanted) {
        this.dependencies = dependencies;
        this.restores = restores;
        this.audit = audit;
        this.roundWanted = roundWanted;
    }

    @Override
    public State initial() {
        return new State(
                TerminatedInstances.NONE, Optional.empty(), Optional.empty(), MonotonicTime.LONG_AGO, Optional.empty());
    }

    @Override
    public Duration retryAfter() {
        return BETWEEN_LOOKS;
    }

    @Override
    public Optional<MonotonicTime> wakeAt(State state) {
        return Optional.of(state.nextLook());
    }

    @Override
    public State observed(State state, BackupJobContext context) {
        if (!isNeeded(context)) {
            return initial();
        }
        boolean restores = state.begins().filter(context::hasReached).isPresent();
        return new State(
                state.ended(),
                TerminatedInstances.stillStopped(
                        state.stopped(), context.seen().otherInstances().toList()),
                state.countdown(),
                state.begins(),
                state.nextLook(),
                restores ? Optional.of(RecoveryStatusMessages.RESTORING) : state.news());
    }

    private boolean isNeeded(BackupJobContext context) {
        return dependencies.settings().backup().recoverAfter().isPresent()
                && AutomaticRecoveryRules.isDown(context.seen());
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        return Work.when(isNeeded(context) && context.hasReached(state.nextLook()), DEADLINE, () -> {
            State after = look(state, context);
            return latest -> after.withStopped(latest.stopped());
        });
    }

    private State look(State before, BackupJobContext context) {
        MonotonicTime began = dependencies.clock().now();
        AutomaticRecoveryRules rule = new AutomaticRecoveryRules(
                context.seen(),
                LastSignsOfLife.NONE,
                before.ended(),
                context.agreement(),
                dependencies.settings().backup().maxLoss(),
                dependencies.clock().wallClock());
        Optional<RecoveryCountdown> countdown = before.countdown().filter(it -> it.stillCountsAt(began));
        Problem obstacle;
        try (RestorePortsProvider access = restores.get()) {
            rule = gather(rule, before.stopped().values(), context, access.ports());
            Optional<Problem> objection = rule.objection();
            if (objection.isPresent()) {
                return waiting(rule, Optional.empty(), BETWEEN_LOOKS, objection.get());
            }
            return attempt(
                    rule,
                    countdown,
                    new AutomaticRestore(
                            access, rule, dependencies.settings().reconcile().timeout(), audit));
        } catch (CommandFailedException e) {
            obstacle = e.problem();
        } catch (IOException e) {
            obstacle = FileErrors.problem(e);
        }
        return waiting(
                rule, countdown, pauseAfter(began.until(dependencies.clock().now())), obstacle);
    }

    /**
     * Returns the rule with the signs of life and EC2's answers added. An interrupted restore ignores a failure of the store, because it already has
     * its data.
     */
    private AutomaticRecoveryRules gather(
            AutomaticRecoveryRules known, Collection<Instance> stopped, BackupJobContext context, RestorePorts ports)
            throws CommandFailedException, IOException {
        try {
            return withEvidence(known, stopped, context, ports);
        } catch (IOException e) {
            if (AutomaticRecoveryRules.isInterruptedHere(known.seen())) {
                return known;
            }
            throw e;
        }
    }

    private AutomaticRecoveryRules withEvidence(
            AutomaticRecoveryRules known, Collection<Instance> stopped, BackupJobContext context, RestorePorts ports)
            throws CommandFailedException, IOException {
        Observation seen = known.seen();
        LastSignsOfLife life = context.facts().rememberedSigns();
        Optional<SnapshotRepository> store = dependencies
                .settings()
                .backup()
                .snapshots()
                .location()
                .map(_ -> dependencies.store().snapshots(seen));
        MonotonicTime asked = dependencies.clock().now();
        Instant then =
                store.isPresent() ? store.get().now() : dependencies.clock().wallClock();
        if (store.isPresent()) {
            life = life.and(new SignOfLifeFiles(store.get().group(), known.maxLoss()).read(then));
        }
        AutomaticRecoveryRules rule = known.knowing(life);
        Set<InstanceId> ids = rule.toLookUp();
        Collection<Instance> answer =
                ids.isEmpty() ? List.of() : ports.aws().lookUp(ids, seen).values();
        Instant now = then.plus(asked.until(dependencies.clock().now()));
        return rule.told(stopped, now, store.isPresent()).told(answer, now, store.isPresent());
    }

    /** Restores the cluster if that is due, and otherwise only chooses the data. The countdown begins when that choice first succeeds. */
    private State attempt(AutomaticRecoveryRules rule, Optional<RecoveryCountdown> running, AutomaticRestore restore)
            throws CommandFailedException, IOException {
        MonotonicTime began = dependencies.clock().now();
        if (rule.isDue(running, began)) {
            return restore(rule, running, restore);
        }
        AutomaticRecoveryRecord planned = restore.foresee();
        RecoveryCountdown countdown = running.orElseGet(this::newCountdown);
        MonotonicTime begins = countdown.end().plus(rule.turn());
        Duration effort = began.until(dependencies.clock().now());
        MonotonicTime next = after(pauseAfter(effort));
        return new State(
                rule.ended(),
                Optional.of(countdown),
                Optional.of(begins),
                // The next check is skipped if it could delay the restore.
                next.plus(effort.multipliedBy(2)).isBefore(begins) ? next : begins,
                Optional.of(
                        RecoveryStatusMessages.begins(countdown.byWallClock().plus(rule.turn()), rule, planned)));
    }

    private State restore(AutomaticRecoveryRules rule, Optional<RecoveryCountdown> countdown, AutomaticRestore restore)
            throws CommandFailedException, IOException {
        try {
            restore.run();
        } catch (CommandFailedException e) {
            if (restore.hasBegun()) {
                return waiting(rule, countdown, BETWEEN_LOOKS, e.problem());
            }
            throw e;
        }
        // The recording begins only when a round has seen the new cluster.
        roundWanted.run();
        return new State(
                TerminatedInstances.NONE, Optional.empty(), Optional.empty(), after(BETWEEN_LOOKS), Optional.empty());
    }

    private State waiting(
            AutomaticRecoveryRules rule, Optional<RecoveryCountdown> countdown, Duration pause, Problem why) {
        return new State(
                rule.ended(),
                countdown,
                Optional.empty(),
                after(pause),
                Optional.of(RecoveryStatusMessages.waits(why)));
    }

    private RecoveryCountdown newCountdown() {
        MonotonicTime end =
                after(dependencies.settings().backup().recoverAfter().orElseThrow());
        return new RecoveryCountdown(end, dependencies.clock().toWallClock(end));
    }

    private static Duration pauseAfter(Duration effort) {
        return Collections.min(List.of(BETWEEN_LOOKS.plus(effort.multipliedBy(PAUSE_PER_EFFORT)), LONGEST_PAUSE));
    }

    private MonotonicTime after(Duration time) {
        return dependencies.clock().now().plus(time);
    }

    @Override
    public List<Finding> conditions(State state) {
        Finding.Kind kind = state.begins().isPresent() ? Finding.Kind.RECOVERY_BEGINS : Finding.Kind.RECOVERY_WAITS;
        return state.news().map(it -> new Finding(kind, it)).stream().toList();
    }
}
