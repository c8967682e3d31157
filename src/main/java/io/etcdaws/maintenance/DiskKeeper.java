package io.etcdaws.maintenance;

import io.etcdaws.etcd.EtcdException;
import io.etcdaws.files.FileErrors;
import io.etcdaws.model.Address;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Endpoint;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.SeenCluster;
import io.etcdaws.rules.maintenance.DiskRoom;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports in periodic mode whether this node's disk has room for a defragmentation, see {@link DiskSpace}. It blocks while it works. */
public final class DiskKeeper extends AbstractBehavior<DiskKeeper.Command> {
    private static final Logger log = LoggerFactory.getLogger(DiskKeeper.class);

    public sealed interface Command {}

    public record Observed(Observation observation) implements Command {}

    private record Report(MemberId member, Optional<Condition> shortage) {}

    private final DiskSpace space;
    private final Function<Address, Endpoint> endpoints;
    private final Consumer<Optional<Condition>> condition;
    private Optional<Report> reported = Optional.empty();
    private String undeletable = "";

    private DiskKeeper(
            ActorContext<Command> context,
            DiskSpace space,
            Function<Address, Endpoint> endpoints,
            Consumer<Optional<Condition>> condition) {
        super(context);
        this.space = space;
        this.endpoints = endpoints;
        this.condition = condition;
    }

    public static Behavior<Command> create(
            DiskSpace space, Function<Address, Endpoint> endpoints, Consumer<Optional<Condition>> condition) {
        return Behaviors.setup(context -> new DiskKeeper(context, space, endpoints, condition));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder().onMessage(Observed.class, this::onObserved).build();
    }

    private Behavior<Command> onObserved(Observed message) {
        Observation seen = message.observation();
        if (seen.ownEtcd() instanceof PeerState.Serving own
                && own.healthy()
                && !own.learner()
                && own.api() == PeerState.Api.V3) {
            try {
                SeenCluster.withQuorum(seen).ifPresent(view -> check(seen, view, own.self()));
            } catch (EtcdException e) {
                log.debug("cannot report the free space of this node: {}; trying again in the next round", e.detail());
            }
        }
        return this;
    }

    private void check(Observation seen, ClusterView view, MemberId member) {
        Endpoint own = endpoints.apply(seen.self().address());
        deleteLeftovers(seen, own);
        Report report = new Report(
                member, DiskRoom.of(seen, space.disk().freeBytes(), Set.of()).condition(view));
        condition.accept(report.shortage());
        if (!reported.equals(Optional.of(report))) {
            space.report(own, member, report.shortage(), view);
            reported = Optional.of(report);
        }
    }

    /** The service's unit may keep it from writing in etcd's data directory. */
    private void deleteLeftovers(Observation seen, Endpoint own) {
        try {
            space.deleteLeftovers(seen, own);
        } catch (IOException e) {
            String why = FileErrors.describe(e);
            if (!why.equals(undeletable)) {
                log.warn(
                        "cannot delete what a failed defragmentation has left: {}. To fix: on this node, run etcd-aws defrag",
                        why);
            }
            undeletable = why;
        }
    }
}
