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
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the data of the members when {@link PromotionComparisonRules} asks for it. That can take a minute, so the rounds go on meanwhile. */
final class PromotionDataChecker extends AbstractBehavior<PromotionDataChecker.Command> {
    private static final Logger log = LoggerFactory.getLogger(PromotionDataChecker.class);

    sealed interface Command {}

    /** Delivers an observation. If the members' data has differed, it is compared again from time to time. */
    record Observed(Observation seen) implements Command {}

    /** Asks for a comparison before the voters change. The result goes to the subscriber. */
    record Compare(Observation seen, ClusterView view) implements Command {}

    private record Compared(Compare request, MemberDataComparison comparison) implements Command {}

    private record Failed(Throwable failure) implements Command {}

    private final ReconcilerPorts ports;
    private final Actuators actuators;
    private final ActorRef<PromotionCheckResult> subscriber;
    private PromotionCheckResult last = PromotionCheckResult.NONE;
    private boolean comparing;

    private PromotionDataChecker(
            ActorContext<Command> context,
            ReconcilerPorts ports,
            Actuators actuators,
            ActorRef<PromotionCheckResult> subscriber) {
        super(context);
        this.ports = ports;
        this.actuators = actuators;
        this.subscriber = subscriber;
    }

    static Behavior<Command> create(
            ReconcilerPorts ports, Actuators actuators, ActorRef<PromotionCheckResult> subscriber) {
        return Behaviors.setup(context -> new PromotionDataChecker(context, ports, actuators, subscriber));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observed.class, this::onObserved)
                .onMessage(Compare.class, this::compare)
                .onMessage(Compared.class, compared -> onCompared(compared.request(), compared.comparison()))
                .onMessage(Failed.class, failed -> {
                    throw new IllegalStateException("the comparison has failed: " + failed.failure(), failed.failure());
                })
                .build();
    }

    private Behavior<Command> onObserved(Observed observed) {
        return comparing
                ? this
                : PromotionComparisonRules.toCompareAgain(observed.seen())
                        .map(view -> compare(new Compare(observed.seen(), view)))
                        .orElse(this);
    }

    /**
     * Starts a comparison, unless one is running. A request from a round that did not know the last result yet is dropped, because its
     * comparison would forget the differences that the last one has found.
     */
    private Behavior<Command> compare(Compare request) {
        var comparer = actuators.comparer();
        if (comparing || comparer.isEmpty() || !request.seen().promotionCheck().equals(last)) {
            return this;
        }
        comparing = true;
        getContext()
                .pipeToSelf(
                        Threads.start(
                                        "compare-before-vote",
                                        () -> comparer.get().apply(request.seen(), request.view()))
                                .result(),
                        (comparison, failure) ->
                                failure == null ? new Compared(request, comparison) : new Failed(failure));
        return this;
    }

    private Behavior<Command> onCompared(Compare request, MemberDataComparison comparison) {
        PromotionCheckResult check = PromotionComparisonRules.after(
                comparison, request.view(), request.seen(), ports.agreement().get(), ports.now());
        String evidence = String.join("; ", comparison.evidence());
        if (comparison.showsDifference() && !check.disputed().equals(last.disputed())) {
            log.warn(
                    "the members' data differs, so a copy of it must not vote yet: {} (rule {})",
                    evidence,
                    Rule.COMPARE_DATA);
        } else if (!PromotionComparisonRules.isDecidedBy(comparison)) {
            log.info("cannot compare the data before the voters change: {} (rule {})", evidence, Rule.COMPARE_DATA);
        }
        comparing = false;
        last = check;
        subscriber.tell(check);
        return this;
    }
}
