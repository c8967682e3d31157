package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.DefragmentationRules;
import io.etcdaws.maintenance.rules.FormerLeaders;
import io.etcdaws.maintenance.rules.SlowLeaderEvidence;
import io.etcdaws.membership.report.InterventionListener;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.WalFsyncStatistics;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.EtcdCallFutures;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.etcd.client.MemberMetrics;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobDependencies;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the disk of this node's member while it leads, and moves the leadership as {@link SlowLeaderEvidence} decides. */
public record SlowLeaderJob(JobDependencies dependencies, InterventionListener interventions)
        implements Job<SlowLeaderJob.State, JobContext> {
    private static final Logger log = LoggerFactory.getLogger(SlowLeaderJob.class);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    public record State(FormerLeaders former, SlowLeaderEvidence disk, MonotonicTime next) {}

    @Override
    public State initial() {
        return new State(FormerLeaders.NONE, SlowLeaderEvidence.NOT_MEASURED, MonotonicTime.LONG_AGO);
    }

    /** This is also the shortest time between two readings. It is below the interval, because a round can come a little early. */
    @Override
    public Duration retryAfter() {
        return dependencies.round().multipliedBy(4).dividedBy(5);
    }

    /** The readings are kept while no quorum is seen, because a slow disk also makes probes fail now and then. */
    @Override
    public State observed(State state, JobContext context) {
        if (!context.fresh()) {
            return state;
        }
        Observation seen = context.seen();
        boolean forgets = ObservedCluster.withQuorum(seen)
                .filter(view -> !leadsOthers(seen, view))
                .isPresent();
        return new State(
                state.former().observed(seen), forgets ? SlowLeaderEvidence.NOT_MEASURED : state.disk(), state.next());
    }

    private static boolean leadsOthers(Observation seen, ClusterView view) {
        return DefragmentationRules.isTurnOf(seen) && view.voters().size() > 1;
    }

    @Override
    public Optional<Work<State>> due(State state, JobContext context) {
        Observation seen = context.seen();
        if (!context.fresh() || !context.hasReached(state.next())) {
            return Optional.empty();
        }
        return ObservedCluster.withQuorum(seen)
                .filter(view -> leadsOthers(seen, view))
                .map(view -> new Work<>(MaintenanceClient.LONGEST_CALL, () -> {
                    SlowLeaderEvidence disk = measure(state.disk(), state.former(), seen, view);
                    return latest -> new State(latest.former(), disk, seen.now().plus(retryAfter()));
                }));
    }

    private SlowLeaderEvidence measure(
            SlowLeaderEvidence before, FormerLeaders known, Observation seen, ClusterView view) {
        EtcdEndpoint own = dependencies.own(seen);
        SlowLeaderEvidence after = writes(own)
                .map(writes -> before.measured(writes, () -> writesOfOthers(seen, view)))
                .orElse(before);
        Optional<SlowLeaderEvidence.Move> move =
                after.move(seen, view, known).filter(it -> isHealthy(it.to(), seen, view));
        if (move.isEmpty()) {
            after.obstacle().ifPresent(why -> log.debug("{} (rule {})", why, Rule.LEAVE_SLOW_DISK));
            return after;
        }
        MemberId to = move.get().to().id();
        interventions.carryOut(
                seen,
                move.get().intervention(),
                () -> EtcdException.await(dependencies.client().transferLeadership(own, to)));
        return SlowLeaderEvidence.NOT_MEASURED;
    }

    /** Probes the new leader first, because a transfer to a frozen voter stops all writes for about 1 s. */
    private boolean isHealthy(Member member, Observation seen, ClusterView view) {
        return endpoint(member, seen, view)
                .map(at -> EtcdException.await(dependencies.client().probe(at, PROBE_TIMEOUT)))
                .filter(state -> state instanceof PeerState.Serving serving && serving.healthy())
                .isPresent();
    }

    private Map<MemberId, WalFsyncStatistics> writesOfOthers(Observation seen, ClusterView view) {
        Map<MemberId, WalFsyncStatistics> writes = new HashMap<>();
        view.voters().stream()
                .filter(voter -> !view.leads(voter))
                .forEach(voter ->
                        endpoint(voter, seen, view).flatMap(this::writes).ifPresent(it -> writes.put(voter.id(), it)));
        return writes;
    }

    private Optional<EtcdEndpoint> endpoint(Member member, Observation seen, ClusterView view) {
        return seen.addressOf(member, view.id()).map(dependencies.endpoints());
    }

    /** A failure is ignored, because {@code doctor} reports an etcd whose metrics cannot be read. */
    private Optional<WalFsyncStatistics> writes(EtcdEndpoint of) {
        return EtcdException.await(
                        EtcdCallFutures.optional(dependencies.client().metrics(of)))
                .flatMap(MemberMetrics::logWrites);
    }
}
