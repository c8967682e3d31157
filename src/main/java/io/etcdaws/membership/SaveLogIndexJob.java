package io.etcdaws.membership;

import io.etcdaws.membership.peersfile.HighestLogIndexStore;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberStatus;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobDependencies;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Notes the last log entry that this node's member has applied. No leader takes such an entry back, so a log without it has lost entries. */
public record SaveLogIndexJob(JobDependencies dependencies, HighestLogIndexStore store)
        implements Job<SaveLogIndexJob.State, JobContext> {
    /** The notes are this far apart. A rollback stays unnoticed if it loses only the entries since the last note. */
    private static final Duration BETWEEN_NOTES = Duration.ofSeconds(2);

    /** {@code stamp} is the result of {@link HighestLogIndexStore#stampOfData} at the last note. */
    public record State(OptionalLong stamp, MonotonicTime next) {}

    @Override
    public State initial() {
        return new State(OptionalLong.empty(), MonotonicTime.LONG_AGO);
    }

    @Override
    public Duration retryAfter() {
        return BETWEEN_NOTES;
    }

    @Override
    public Optional<MonotonicTime> wakeAt(State state) {
        return Optional.of(state.next());
    }

    @Override
    public Optional<Work<State>> due(State state, JobContext context) {
        Observation seen = context.seen();
        boolean lacksV3 = seen.ownEtcd() instanceof PeerState.Serving own
                && own.versions().api() == PeerState.Api.V2;
        // etcd can start in an empty directory long before the next round sees that.
        boolean mayRun = !seen.dataDirectory().isUnknown() || seen.ownEtcd() instanceof PeerState.Serving;
        return Work.when(mayRun && !lacksV3 && context.hasReached(state.next()), MaintenanceClient.LONGEST_CALL, () -> {
            State after = new State(
                    noteIfChanged(state.stamp(), seen),
                    dependencies.clock().now().plus(BETWEEN_NOTES));
            return _ -> after;
        });
    }

    /** Notes the last entry if the data has changed, so an idle member costs no request and no write. Returns the data's stamp at the last note. */
    private OptionalLong noteIfChanged(OptionalLong noted, Observation seen) throws IOException {
        OptionalLong stamp = store.stampOfData();
        if (stamp.isEmpty() || stamp.equals(noted)) {
            return noted;
        }
        try {
            MemberStatus status = EtcdException.await(dependencies.client().status(dependencies.own(seen)));
            store.note(new Identity(status.self(), status.cluster()), status.index());
            return stamp;
        } catch (EtcdException _) {
            return noted; // The rounds report a member that does not answer.
        }
    }
}
