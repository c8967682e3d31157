package io.etcdaws.maintenance;

import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MaintenanceClient;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Endpoint;
import io.etcdaws.model.Member;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.SeenCluster;
import io.etcdaws.model.Witnesses;
import io.etcdaws.rules.comparison.Comparison;
import io.etcdaws.rules.comparison.ComparisonSchedule;
import io.etcdaws.rules.comparison.CorruptAlarm;
import io.etcdaws.rules.comparison.Findings;
import io.etcdaws.rules.membership.Rule;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this node's member with the others in periodic mode, see {@link Findings}, and ends a {@link CorruptAlarm}. It begins after a
 * round, and the rounds go on meanwhile.
 */
public final class ComparisonKeeper extends AbstractBehavior<ComparisonKeeper.Command> {
    private static final Logger log = LoggerFactory.getLogger(ComparisonKeeper.class);

    public sealed interface Command {}

    public record Observed(Observation observation) implements Command {}

    private record Compared(Comparison comparison, Observation seen, ClusterView view) implements Command {}

    private record Failed(Throwable why) implements Command {}

    /**
     * The collaborators of the keeper.
     *
     * @param findings holds them, also while a new configuration replaces the keeper
     * @param store keeps the witnesses for the next process. It may block
     */
    public record Parts(
            Comparer comparer,
            AtomicReference<Findings> findings,
            Consumer<Witnesses> store,
            Interventions interventions) {}

    private final Parts parts;
    private ComparisonSchedule schedule;
    private CorruptAlarm alarm = CorruptAlarm.NONE;
    private boolean busy;
    private boolean decided = true;

    private ComparisonKeeper(ActorContext<Command> context, Parts parts, ComparisonSchedule schedule) {
        super(context);
        this.parts = parts;
        this.schedule = schedule;
    }

    public static Behavior<Command> create(Parts parts, ComparisonSchedule schedule) {
        return Behaviors.setup(context -> new ComparisonKeeper(context, parts, schedule));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observed.class, this::onObserved)
                .onMessage(Compared.class, this::onCompared)
                .onMessage(Failed.class, this::onFailed)
                .build();
    }

    private Behavior<Command> onObserved(Observed message) {
        Observation seen = message.observation();
        if (seen.ownEtcd() instanceof PeerState.NotServing) {
            schedule = schedule.whileAway();
        }
        if (!busy) {
            SeenCluster.in(seen).map(SeenCluster::view).ifPresent(view -> compareIfDue(seen, view));
        }
        return this;
    }

    private void compareIfDue(Observation seen, ClusterView view) {
        alarm = alarm.observed(view);
        Optional<Member> own = ComparisonSchedule.ownVoter(seen, view);
        if (own.isEmpty()) {
            return;
        }
        DataDirectory.Identity identity = new DataDirectory.Identity(own.get().id(), view.id());
        Findings findings = parts.findings().updateAndGet(it -> it.about(identity, view.voters()));
        if (schedule.isDue(seen, view, findings)) {
            busy = true;
            schedule = schedule.started(seen, view);
            CorruptAlarm known = alarm;
            getContext()
                    .pipeToSelf(
                            CompletableFuture.supplyAsync(() -> compare(seen, view, known), blocking()),
                            (result, why) -> why == null ? new Compared(result, seen, view) : new Failed(why));
        }
    }

    private Executor blocking() {
        return getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    }

    private Comparison compare(Observation seen, ClusterView view, CorruptAlarm known) {
        if (!CorruptAlarm.isRaised(view)) {
            return parts.comparer().untilMajority(seen, view);
        }
        MaintenanceClient client = parts.comparer().client();
        Endpoint own = parts.comparer().endpoints().apply(seen.self().address());
        Comparison comparison = parts.comparer().all(seen, view);
        if (comparison.isUnanimous()) {
            Set<MemberId> named = EtcdException.await(client.corruptMembers(own));
            known.end(named, view, comparison)
                    .ifPresent(end -> parts.interventions()
                            .carryOut(seen, end, () -> EtcdException.await(client.endCorrupt(own, named))));
        }
        return comparison;
    }

    private Behavior<Command> onCompared(Compared message) {
        busy = false;
        Comparison comparison = message.comparison();
        Findings before = parts.findings().get();
        Findings after = before.after(comparison, message.seen().now());
        parts.findings().set(after);
        after.lasting().ifPresent(it -> blocking().execute(() -> parts.store().accept(it)));
        report(comparison, after);
        after.newProof(before, message.view())
                .ifPresent(proof -> parts.interventions()
                        .tried(
                                message.seen(),
                                proof,
                                new ChangeOutcome.Changed(message.view().members(), "its data differs")));
        return this;
    }

    private void report(Comparison comparison, Findings findings) {
        String evidence = String.join("; ", comparison.evidence());
        boolean decides = comparison.showsDifference() || !comparison.majority().isEmpty();
        if (comparison.showsDifference() && findings.condition().isEmpty()) {
            log.warn("the members' data differs; comparing again soon: {} (rule {})", evidence, Rule.COMPARE_DATA);
        } else if (!decides && decided) {
            log.info("cannot compare the data with a majority: {} (rule {})", evidence, Rule.COMPARE_DATA);
        } else {
            log.debug("compared the data: {} (rule {})", evidence, Rule.COMPARE_DATA);
        }
        decided = decides;
    }

    private Behavior<Command> onFailed(Failed message) {
        busy = false;
        log.warn(
                "cannot compare the members' data: {}; trying again later",
                EtcdException.of(message.why()).detail());
        return this;
    }
}
