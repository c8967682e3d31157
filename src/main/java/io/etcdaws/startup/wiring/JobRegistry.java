package io.etcdaws.startup.wiring;

import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.jobs.BackupJobDependencies;
import io.etcdaws.backup.jobs.ExtraSnapshotJob;
import io.etcdaws.backup.jobs.LazySnapshotStore;
import io.etcdaws.backup.jobs.MarkSuspectBackupJob;
import io.etcdaws.backup.jobs.PruneJob;
import io.etcdaws.backup.jobs.RecordChangesJob;
import io.etcdaws.backup.jobs.RestorableRangesJob;
import io.etcdaws.backup.jobs.RestoreDrillJob;
import io.etcdaws.backup.jobs.SharedBackupFacts;
import io.etcdaws.backup.jobs.SnapshotJob;
import io.etcdaws.backup.restore.recovery.AutomaticRecoveryJob;
import io.etcdaws.backup.restore.recovery.BackupLocationJob;
import io.etcdaws.backup.restore.recovery.LaunchHookJob;
import io.etcdaws.backup.restore.recovery.RestorePortsProvider;
import io.etcdaws.backup.restore.recovery.SignOfLifeJob;
import io.etcdaws.backup.rules.SnapshotConfirmation;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.OnDemandSnapshotSaver;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotWriter;
import io.etcdaws.maintenance.DefragmentJob;
import io.etcdaws.maintenance.DiskSpaceJob;
import io.etcdaws.maintenance.LocalDatabaseDirectory;
import io.etcdaws.maintenance.QuotaReaderJob;
import io.etcdaws.maintenance.SlowLeaderJob;
import io.etcdaws.membership.MarkMemberJob;
import io.etcdaws.membership.SaveLogIndexJob;
import io.etcdaws.membership.compare.CompareDataJob;
import io.etcdaws.membership.compare.ComparisonVerdictStore;
import io.etcdaws.membership.peersfile.HighestLogIndexStore;
import io.etcdaws.membership.peersfile.LastAgreementStore;
import io.etcdaws.membership.report.InterventionListener;
import io.etcdaws.membership.round.ports.Actuators.SnapshotSaver;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.RunningDatabase;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.jobs.JobRunner;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.proxy.ProxyJob;
import io.etcdaws.proxy.ProxyOutageJob;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Starts and stops all jobs of periodic mode. They only listen to the rounds, and no method waits for them. */
public final class JobRegistry implements RoundListener {
    private static final Duration TO_CONFIRM_LAST_SNAPSHOT = Duration.ofSeconds(5);

    /** Receives what the jobs have found and done. */
    public interface Reports extends BackupJobDependencies.Reports, InterventionListener {
        default void quota(OptionalLong bytes) {}

        default void agreement(OwnDataAgreement agreement) {}

        /** A job has found a reason not to wait for the next regular round. */
        default void roundWanted() {}

        default void codeFailedToLoad() {}
    }

    public record Parts(
            Settings settings,
            MaintenanceClient client,
            LazySnapshotStore store,
            RestoreDrill drill,
            Supplier<RestorePortsProvider> restores,
            LocalStores local,
            MonotonicClock clock,
            OpenConditions conditions,
            JobRegistry.Reports reports)
            implements BackupJobDependencies {
        @Override
        public void codeFailedToLoad() {
            reports.codeFailedToLoad();
        }

        @Override
        public RunningDatabase database() {
            return local.database();
        }

        private String write(RecordChange change, Observation seen) throws CommandFailedException, IOException {
            try (RestorePortsProvider access = restores.get()) {
                return access.write(change, seen);
            }
        }
    }

    static final List<JobEntry<?>> ALL = List.of(
            JobEntry.of("snapshot", SnapshotJob::new)
                    .publishing(SnapshotJob.State::fact)
                    .wokenBy(BackupFacts::wakesScheduledSnapshots),
            JobEntry.of("drill", RestoreDrillJob::new)
                    .publishing(RestoreDrillJob.State::fact)
                    .wokenBy(BackupFacts::wakesDrill),
            JobEntry.of("prune", PruneJob::new).publishing(PruneJob.State::fact).wokenBy(BackupFacts::wakesPruning),
            JobEntry.of(RecordChangesJob.NAME, it -> new RecordChangesJob(it, it.reports()::roundWanted))
                    .publishing(RecordChangesJob.State::fact),
            JobEntry.of("extra-snapshot", ExtraSnapshotJob::new)
                    .publishing(ExtraSnapshotJob.State::fact)
                    .wokenBy(BackupFacts::wakesExtraSnapshots),
            JobEntry.of("restorable", RestorableRangesJob::new).wokenBy(BackupFacts::wakesRestorableRanges),
            JobEntry.of(SignOfLifeJob.NAME, SignOfLifeJob::new).publishing(SignOfLifeJob.State::fact),
            JobEntry.of(
                    "recovery",
                    it -> new AutomaticRecoveryJob(it, it.restores(), it.reports(), it.reports()::roundWanted)),
            JobEntry.of("launch-hook", it -> new LaunchHookJob(it, it.restores())),
            JobEntry.of(
                            "compare",
                            it -> new CompareDataJob(
                                    it,
                                    it.local().agreement(),
                                    it::write,
                                    it.local().verdicts(),
                                    it.reports(),
                                    it.reports()::agreement))
                    .publishing(state -> new BackupFacts.Comparison<>(state.agreement())),
            JobEntry.of("mark-suspect", MarkSuspectBackupJob::new)
                    .publishing(MarkSuspectBackupJob.State::fact)
                    .wokenBy(BackupFacts::wakesSuspectMarks),
            JobEntry.of("note-entry", it -> new SaveLogIndexJob(it, it.local().entries())),
            JobEntry.of("defragment", it -> new DefragmentJob(it, it.local().disk())),
            JobEntry.of("quota", it -> new QuotaReaderJob(it, it.local().disk(), it.reports()::quota)),
            JobEntry.of(DiskSpaceJob.NAME, it -> new DiskSpaceJob(it, it.local().disk())),
            JobEntry.of("leader", it -> new SlowLeaderJob(it, it.reports())),
            JobEntry.of("backup-location", it -> new BackupLocationJob(it, it.restores())),
            JobEntry.of("mark-member", it -> new MarkMemberJob(it, it.local().entries(), it::write)));

    /** A proxy runs these jobs instead of those of a member. */
    static final List<JobEntry<?>> OF_PROXY = List.of(
            JobEntry.of("proxy", ProxyJob::new),
            JobEntry.of("outage", it -> new ProxyOutageJob(it, it.reports()::roundWanted)));

    private final List<JobEntry<?>> entries;
    private final SharedBackupFacts facts = new SharedBackupFacts();
    private final List<ActorRef<JobRunner.Command>> runners = new ArrayList<>();
    private volatile Optional<Parts> configured = Optional.empty();
    private Optional<Observation> latest = Optional.empty();

    JobRegistry(List<JobEntry<?>> entries) {
        this.entries = entries;
    }

    /** Starts the jobs as children of periodic mode, or gives them a new configuration. That cancels their work. */
    public synchronized void configure(ActorContext<?> parent, Parts dependencies) {
        Optional<Parts> old = configured;
        configured = Optional.of(dependencies);
        if (runners.isEmpty()) {
            entries.forEach(entry -> runners.add(
                    parent.spawn(entry.runner(facts, () -> configured.orElseThrow()), "job-" + entry.name())));
        } else {
            retireAll(old, JobRunner.Configure::new);
        }
    }

    /** Cancels all work. The result is complete when the jobs have finished, which may be never. */
    public synchronized CompletionStage<?> stop() {
        return retireAll(configured, JobRunner.Stop::new);
    }

    private CompletionStage<?> retireAll(
            Optional<Parts> old, Function<CompletableFuture<Void>, JobRunner.Command> message) {
        CompletableFuture<Void> all = CompletableFuture.allOf();
        for (ActorRef<JobRunner.Command> runner : runners) {
            CompletableFuture<Void> finished = new CompletableFuture<>();
            runner.tell(message.apply(finished));
            all = CompletableFuture.allOf(all, finished);
        }
        return all.thenRun(() -> old.ifPresent(it -> it.store().close()));
    }

    /** The backup goes on after a round that has failed, for example because AWS did not answer. */
    @Override
    public synchronized void ended(RoundResult round) {
        latest = round.observation().or(() -> latest);
        latest.map(seen -> new JobRunner.RoundEnded(seen, round.observation().isPresent()))
                .ifPresent(ended -> runners.forEach(runner -> runner.tell(ended)));
    }

    public OwnDataAgreement agreement() {
        return facts.latest().comparedAgreement();
    }

    /** Saves the last snapshot of a terminating node. It is no job: a round asks for it, and it has no deadline. */
    public Optional<SnapshotSaver> lastSnapshots(Parts dependencies) {
        return dependencies
                .settings()
                .backup()
                .snapshots()
                .location()
                .map(_ -> (seen, stopped) -> Threads.start(
                                "last-snapshot",
                                () -> stopped.isPresent()
                                        ? saveStopped(dependencies, seen, stopped.get())
                                        : saveLast(dependencies, seen))
                        .result());
    }

    private String saveStopped(Parts dependencies, Observation seen, LocalFiles files) throws IOException {
        try (LazySnapshotStore own = dependencies.store().another()) {
            BackupReader backup = new BackupReader(own.snapshots(seen));
            List<SnapshotProvenance> earlier = backup.catalog().readable().stream()
                    .map(Snapshot::provenance)
                    .toList();
            SnapshotWriter writer = backup.files()
                    .writer()
                    .from(
                            SnapshotProvenance.of(seen, agreement()),
                            data -> SnapshotConfirmation.ofStopped(data.from(), earlier));
            ClusterId history =
                    backup.histories().presentOf(seen.dataDirectory().cluster().orElseThrow());
            return OnDemandSnapshotSaver.saveIfNewer(writer, backup.trusted(history), files::stoppedSnapshot)
                    .map(saved -> "saved the last snapshot " + saved.id() + " (revision " + saved.revision()
                            + ") from the files of the stopped etcd")
                    .orElse("the last snapshot has all writes of the stopped etcd");
        }
    }

    /** The last snapshot may be the only copy, so even a member whose data differs saves it, as a suspect one. */
    private String saveLast(Parts dependencies, Observation seen) throws IOException {
        try (LazySnapshotStore own = dependencies.store().another()) {
            dependencies.historyKeeper(own.snapshots(seen), seen).checkBeforeSnapshot();
            Snapshot saved = OnDemandSnapshotSaver.save(
                    own.snapshots(seen)
                            .writer()
                            .from(
                                    SnapshotProvenance.of(seen, agreement()),
                                    dependencies.confirmer(seen).within(TO_CONFIRM_LAST_SNAPSHOT)),
                    () -> dependencies.client().snapshot(dependencies.own(seen)));
            return "saved the last snapshot " + saved.id() + " (revision " + saved.revision() + " at least)"
                    + saved.provenance().remark();
        }
    }

    public record LocalStores(
            LocalDatabaseDirectory disk,
            LastAgreementStore agreement,
            ComparisonVerdictStore verdicts,
            HighestLogIndexStore entries,
            RunningDatabase database) {}
}
