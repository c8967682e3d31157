package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.DefragmentationSchedule;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobDependencies;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Reads the quota of this node's database, for the web page. It skips most rounds, because etcd's metrics are long. */
public record QuotaReaderJob(JobDependencies dependencies, LocalDatabaseDirectory disk, Consumer<OptionalLong> listener)
        implements Job<QuotaReaderJob.State, JobContext> {
    public record State(OptionalLong quota, MonotonicTime next) {}

    @Override
    public State initial() {
        return new State(OptionalLong.empty(), MonotonicTime.LONG_AGO);
    }

    @Override
    public Duration retryAfter() {
        return dependencies.round().multipliedBy(DefragmentationSchedule.ROUNDS_BETWEEN_CHECKS);
    }

    @Override
    public Optional<Work<State>> due(State state, JobContext context) {
        boolean due = context.seen().ownEtcd() instanceof PeerState.Serving && context.hasReached(state.next());
        return Work.when(due, MaintenanceClient.LONGEST_CALL, () -> read(context));
    }

    private UnaryOperator<State> read(JobContext context) {
        Defragmenter defragmenter = new Defragmenter(dependencies.client(), dependencies.endpoints(), disk);
        OptionalLong quota =
                EtcdException.await(defragmenter.quotaAt(context.seen().self().address()));
        return _ -> new State(quota, context.now().plus(retryAfter()));
    }

    @Override
    public void report(State state) {
        listener.accept(state.quota());
    }
}
