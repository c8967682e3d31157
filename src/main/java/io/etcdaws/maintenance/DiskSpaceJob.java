package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.DefragmentationDiskSpace;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobDependencies;
import io.etcdaws.platform.jobs.JobFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports whether this node's disk has room for a defragmentation, see {@link DiskSpaceReader}. */
public record DiskSpaceJob(JobDependencies dependencies, LocalDatabaseDirectory disk)
        implements Job<DiskSpaceJob.State, JobContext> {
    public static final String NAME = "disk";

    private static final Logger log = LoggerFactory.getLogger(DiskSpaceJob.class);

    public record State(List<Finding> conditions, Optional<Told> told) {}

    /** What the other nodes can read in etcd. */
    record Told(MemberId member, Optional<Finding> shortage) {}

    @Override
    public State initial() {
        return new State(List.of(), Optional.empty());
    }

    @Override
    public Duration retryAfter() {
        return dependencies.round().dividedBy(2);
    }

    @Override
    public Optional<Work<State>> due(State state, JobContext context) {
        Observation seen = context.seen();
        return context.fresh()
                        && seen.ownEtcd() instanceof PeerState.Serving own
                        && own.healthy()
                        && !own.learner()
                        && own.versions().api() == PeerState.Api.V3
                ? ObservedCluster.withQuorum(seen)
                        .map(view ->
                                new Work<>(MaintenanceClient.LONGEST_CALL, () -> check(state, seen, view, own.self())))
                : Optional.empty();
    }

    private UnaryOperator<State> check(State before, Observation seen, ClusterView view, MemberId member) {
        DiskSpaceReader space = new DiskSpaceReader(dependencies.client(), disk);
        Optional<Finding> leftovers = deleteLeftovers(space, seen);
        Optional<Finding> shortage =
                DefragmentationDiskSpace.of(seen, disk.freeBytes(), Set.of()).condition(view);
        List<Finding> found =
                Stream.concat(shortage.stream(), leftovers.stream()).toList();
        Optional<Told> told = Optional.of(new Told(member, shortage));
        try {
            if (!told.equals(before.told())) {
                space.report(dependencies.own(seen), member, shortage, view);
            }
            return _ -> new State(found, told);
        } catch (EtcdException e) {
            // The rounds report an etcd that refuses writes or does not answer.
            log.debug("cannot report the free space of this node: {}; trying again in the next round", e.detail());
            return _ -> new State(found, Optional.empty());
        }
    }

    /** The service's unit may keep it from writing in etcd's data directory. */
    private Optional<Finding> deleteLeftovers(DiskSpaceReader space, Observation seen) {
        try {
            space.deleteLeftovers(seen, dependencies.own(seen));
        } catch (EtcdException e) {
            log.debug("etcd may be defragmenting: {}", e.detail());
        } catch (IOException e) {
            Finding failed = JobFailure.failed(
                    NAME, "cannot delete what a failed defragmentation has left: " + FileErrors.describe(e));
            return Optional.of(new Finding(
                    failed.kind(), failed.message(), Fix.of("defragment again on this node", EtcdAwsCommand.DEFRAG)));
        }
        return Optional.empty();
    }

    @Override
    public List<Finding> conditions(State state) {
        return state.conditions();
    }
}
