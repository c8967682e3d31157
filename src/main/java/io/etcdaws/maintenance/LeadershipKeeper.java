package io.etcdaws.maintenance;

import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MaintenanceClient;
import io.etcdaws.etcd.MemberMetrics;
import io.etcdaws.etcd.Stages;
import io.etcdaws.model.Address;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Endpoint;
import io.etcdaws.model.Member;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.SeenCluster;
import io.etcdaws.rules.maintenance.Defragmentation;
import io.etcdaws.rules.maintenance.FormerLeaders;
import io.etcdaws.rules.maintenance.LogWrites;
import io.etcdaws.rules.maintenance.SlowLeader;
import io.etcdaws.rules.membership.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the disk of this node's member while it leads, and moves the leadership as {@link SlowLeader} decides. */
public final class LeadershipKeeper extends AbstractBehavior<LeadershipKeeper.Command> {
    private static final Logger log = LoggerFactory.getLogger(LeadershipKeeper.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    public sealed interface Command {}

    public record Observed(Observation observation) implements Command {}

    private record Measured(SlowLeader disk) implements Command {}

    /**
     * The collaborators of the keeper.
     *
     * @param period the shortest time between two readings
     */
    public record Parts(
            MaintenanceClient client,
            Function<Address, Endpoint> endpoints,
            Duration period,
            Interventions interventions) {}

    private final Parts parts;
    private FormerLeaders former = FormerLeaders.NONE;
    private SlowLeader disk = SlowLeader.NOT_MEASURED;
    private Instant next = Instant.MIN;
    private boolean busy;

    private LeadershipKeeper(ActorContext<Command> context, Parts parts) {
        super(context);
        this.parts = parts;
    }

    public static Behavior<Command> create(Parts parts) {
        return Behaviors.setup(context -> new LeadershipKeeper(context, parts));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observed.class, this::onObserved)
                .onMessage(Measured.class, this::onMeasured)
                .build();
    }

    private Behavior<Command> onObserved(Observed message) {
        Observation seen = message.observation();
        former = former.observed(seen);
        Optional<ClusterView> view = SeenCluster.withQuorum(seen);
        if (view.isEmpty()) {
            return this; // A slow disk also makes probes fail now and then.
        }
        if (!Defragmentation.isTurnOf(seen) || view.get().voters().size() < 2) {
            disk = SlowLeader.NOT_MEASURED;
        } else if (!busy && !seen.now().isBefore(next)) {
            busy = true;
            next = seen.now().plus(parts.period());
            SlowLeader before = disk;
            FormerLeaders known = former;
            Executor blocking = getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking());
            getContext()
                    .pipeToSelf(
                            CompletableFuture.supplyAsync(() -> measure(before, known, seen, view.get()), blocking),
                            (after, failure) -> new Measured(failure == null ? after : before));
        }
        return this;
    }

    private Behavior<Command> onMeasured(Measured message) {
        busy = false;
        disk = message.disk();
        return this;
    }

    private SlowLeader measure(SlowLeader before, FormerLeaders known, Observation seen, ClusterView view) {
        Endpoint own = parts.endpoints().apply(seen.self().address());
        SlowLeader after = writes(own)
                .map(writes -> before.measured(writes, () -> writesOfOthers(seen, view)))
                .orElse(before);
        Optional<SlowLeader.Move> move = after.move(seen, view, known).filter(it -> isHealthy(it.to(), seen, view));
        if (move.isEmpty()) {
            after.obstacle().ifPresent(why -> log.debug("{} (rule {})", why, Rule.LEAVE_SLOW_DISK));
            return after;
        }
        MemberId to = move.get().to().id();
        parts.interventions()
                .carryOut(
                        seen,
                        move.get().intervention(),
                        () -> EtcdException.await(parts.client().transferLeadership(own, to)));
        return SlowLeader.NOT_MEASURED;
    }

    /** A transfer to a frozen voter stops all writes for about 1 s. */
    private boolean isHealthy(Member member, Observation seen, ClusterView view) {
        return endpoint(member, seen, view)
                .map(at -> EtcdException.await(parts.client().probe(at, PROBE_TIMEOUT)))
                .filter(state -> state instanceof PeerState.Serving serving && serving.healthy())
                .isPresent();
    }

    private Map<MemberId, LogWrites> writesOfOthers(Observation seen, ClusterView view) {
        Map<MemberId, LogWrites> writes = new HashMap<>();
        view.voters().stream()
                .filter(voter -> !view.leads(voter))
                .forEach(voter ->
                        endpoint(voter, seen, view).flatMap(this::writes).ifPresent(it -> writes.put(voter.id(), it)));
        return writes;
    }

    private Optional<Endpoint> endpoint(Member member, Observation seen, ClusterView view) {
        return seen.addressOf(member, view.id()).map(parts.endpoints());
    }

    /** {@code doctor} reports an etcd whose metrics cannot be read. */
    private Optional<LogWrites> writes(Endpoint of) {
        return EtcdException.await(Stages.optional(parts.client().metrics(of))).flatMap(MemberMetrics::logWrites);
    }
}
