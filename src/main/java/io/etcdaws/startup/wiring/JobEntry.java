package io.etcdaws.startup.wiring;

import io.etcdaws.backup.jobs.BackupJobContext;
import io.etcdaws.backup.jobs.SharedBackupFacts;
import io.etcdaws.backup.rules.jobs.BackupFacts.Fact;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobRunner;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;

/**
 * A job in the {@link JobRegistry}.
 *
 * @param name the job's name in conditions
 * @param factOf what the other jobs learn from a state of this job
 * @param wakes whether a fact is an occasion to ask this job what is due
 */
public record JobEntry<S>(
        String name,
        Function<JobRegistry.Parts, Job<S, ? super BackupJobContext>> create,
        Function<S, Optional<Fact<Snapshot>>> factOf,
        Predicate<Fact<?>> wakes) {
    /** Returns the entry of a job that publishes no fact, and that no fact wakes. */
    public static <S> JobEntry<S> of(
            String name, Function<JobRegistry.Parts, Job<S, ? super BackupJobContext>> create) {
        return new JobEntry<>(name, create, _ -> Optional.empty(), _ -> false);
    }

    public JobEntry<S> publishing(Function<S, Fact<Snapshot>> fact) {
        return new JobEntry<>(name, create, fact.andThen(Optional::of), wakes);
    }

    JobEntry<S> wokenBy(Predicate<Fact<?>> rule) {
        return new JobEntry<>(name, create, factOf, rule);
    }

    Behavior<JobRunner.Command> runner(SharedBackupFacts facts, Supplier<JobRegistry.Parts> configured) {
        return JobRunner.create(name, create, facts.link(factOf, wakes), configured);
    }
}
