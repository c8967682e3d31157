package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.membership.rules.comparison.PromotionComparisonRules;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.platform.os.Threads;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the members when {@link PromotionComparisonRules} asks for it. That can take a minute, so the rounds go on meanwhile. */
record PromotionDataChecker(
        ActorContext<PromotionDataChecker.Command> context,
        ReconcilerPorts ports,
        Actuators actuators,
        ActorRef<Reconciler.Command> reconciler) {
    private static final Logger log = LoggerFactory.getLogger(PromotionDataChecker.class);

    sealed interface Command {}

    /** Compares the members again if it is time to see whether a dispute has ended. */
    record Observed(Observation seen) implements Command {}

    /** Compares the members before a new vote. The result goes to the reconciler. */
    record Compare(Observation seen, ClusterView view) implements Command {}

    private record Compared(MemberDataComparison comparison) implements Command {}

    private record Failed(Throwable failure) implements Command {}

    static Behavior<Command> create(
            ReconcilerPorts ports, Actuators actuators, ActorRef<Reconciler.Command> reconciler) {
        return Behaviors.setup(context ->
                new PromotionDataChecker(context, ports, actuators, reconciler).idle(PromotionCheckResult.NONE));
    }

    private Behavior<Command> idle(PromotionCheckResult last) {
        return Behaviors.receive(Command.class)
                .onMessage(
                        Observed.class,
                        observed -> PromotionComparisonRules.toCompareAgain(observed.seen())
                                .map(view -> compare(new Compare(observed.seen(), view), last))
                                .orElse(Behaviors.same()))
                .onMessage(Compare.class, request -> compare(request, last))
                .build();
    }

    /**
     * Starts a comparison, but drops a request from a round that did not know the last result yet. Such a comparison would forget
     * the disputes of that result.
     */
    private Behavior<Command> compare(Compare request, PromotionCheckResult last) {
        var comparer = actuators.comparer();
        if (comparer.isEmpty()
                || !request.seen().process().actions().promotionCheck().equals(last)) {
            return Behaviors.same();
        }
        context.pipeToSelf(
                Threads.start("compare-before-vote", () -> comparer.get().apply(request.seen(), request.view()))
                        .result(),
                (comparison, failure) -> failure == null ? new Compared(comparison) : new Failed(failure));
        return comparing(request, last);
    }

    private Behavior<Command> comparing(Compare request, PromotionCheckResult last) {
        return Behaviors.receive(Command.class)
                .onMessage(Compared.class, compared -> onCompared(request, compared.comparison(), last))
                .onMessage(Failed.class, failed -> {
                    throw new IllegalStateException("the comparison has failed: " + failed.failure(), failed.failure());
                })
                .onAnyMessage(meanwhile -> Behaviors.same())
                .build();
    }

    private Behavior<Command> onCompared(Compare request, MemberDataComparison comparison, PromotionCheckResult last) {
        PromotionCheckResult check =
                PromotionComparisonRules.after(comparison, request.view(), request.seen(), ports.now());
        String evidence = String.join("; ", comparison.evidence());
        if (comparison.showsDifference() && !check.disputed().equals(last.disputed())) {
            log.warn(
                    "the members' data differs, so a copy of it may not vote yet: {} (rule {})",
                    evidence,
                    Rule.COMPARE_DATA);
        } else if (!PromotionComparisonRules.isDecidedBy(comparison)) {
            log.info("cannot compare the data before a new vote: {} (rule {})", evidence, Rule.COMPARE_DATA);
        }
        reconciler.tell(new Reconciler.VotesChecked(check));
        return idle(check);
    }
}
