package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.DefragmentationSchedule;
import io.etcdaws.maintenance.rules.MaintenanceStep.OfDefragmentation;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobDependencies;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reclaims free space in the members' databases. It takes one step of a defragmentation after a round. */
public record DefragmentJob(JobDependencies dependencies, LocalDatabaseDirectory disk)
        implements Job<DefragmentationSchedule, JobContext> {
    private static final Logger log = LoggerFactory.getLogger(DefragmentJob.class);

    private static final Duration DEADLINE = MaintenanceClient.LONGEST_CALL.multipliedBy(2);

    @Override
    public DefragmentationSchedule initial() {
        return DefragmentationSchedule.every(retryAfter());
    }

    @Override
    public DefragmentationSchedule reloaded(DefragmentationSchedule state, Settings before) {
        return initial();
    }

    @Override
    public Duration retryAfter() {
        return dependencies.round().multipliedBy(DefragmentationSchedule.ROUNDS_BETWEEN_CHECKS);
    }

    @Override
    public DefragmentationSchedule observed(DefragmentationSchedule state, JobContext context) {
        return state.observed(context.seen());
    }

    @Override
    public Optional<Work<DefragmentationSchedule>> due(DefragmentationSchedule state, JobContext context) {
        return Work.when(
                context.fresh() && state.wantsStep(context.seen()), DEADLINE, () -> takeStep(state, context.seen()));
    }

    private UnaryOperator<DefragmentationSchedule> takeStep(DefragmentationSchedule before, Observation seen) {
        Defragmenter defragmenter = new Defragmenter(dependencies.client(), dependencies.endpoints(), disk);
        OfDefragmentation step = defragmenter.takeNext(
                seen,
                before.plan(seen, EtcdException.await(defragmenter.quota(seen))),
                next -> log.info("decided to {} (rule {})", next, Rule.DEFRAGMENT));
        log.debug("the last step was to {} (rule {})", step, Rule.DEFRAGMENT);
        return state -> state.started(seen).taken(step, seen);
    }
}
