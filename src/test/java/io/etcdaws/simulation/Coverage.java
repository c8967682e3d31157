package io.etcdaws.simulation;

import io.etcdaws.membership.Decider;
import io.etcdaws.membership.Decision;
import io.etcdaws.membership.Policy;
import io.etcdaws.membership.Rule;
import io.etcdaws.reconcile.Round;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Counts the rules, decisions and guards that schedules have exercised. */
final class Coverage {
    final Map<Rule, Long> rules = new EnumMap<>(Rule.class);
    final Map<String, Long> decisions = new TreeMap<>();

    /** How often each guard fired. */
    final Map<Guard, Long> fired = new EnumMap<>(Guard.class);

    /** How often each guard changed the outcome. */
    final Map<Guard, Long> prevented = new EnumMap<>(Guard.class);

    long schedules;
    long rounds;

    /**
     * Counts a round.
     *
     * @param guards the guards that fired in the round
     */
    void round(Round round, Policy policy, Set<Guard> guards) {
        rounds++;
        guards.forEach(guard -> {
            fired.merge(guard, 1L, Long::sum);
            if (hasPrevented(guard, round, policy)) {
                prevented.merge(guard, 1L, Long::sum);
            }
        });
        round.decision().ifPresent(decision -> {
            rules.merge(decision.reason().rule(), 1L, Long::sum);
            decisions.merge(name(decision), 1L, Long::sum);
        });
    }

    private static boolean hasPrevented(Guard guard, Round round, Policy policy) {
        if (round.observation().isEmpty() || round.decision().isEmpty()) {
            return false;
        }
        Guard.switchOff(Set.of(guard));
        try {
            Decision without = Decider.decide(round.observation().get(), policy);
            return (without instanceof Decision.ChangeMembership || without instanceof Decision.WritePeersFile)
                    && !round.decision().get().getClass().equals(without.getClass());
        } finally {
            Guard.switchOff(Set.of());
            Guard.fired();
        }
    }

    private static String name(Decision decision) {
        return decision instanceof Decision.ChangeMembership change
                ? change.change().getClass().getSimpleName()
                : decision.getClass().getSimpleName();
    }

    void add(Coverage other) {
        schedules += other.schedules;
        rounds += other.rounds;
        other.rules.forEach((rule, times) -> rules.merge(rule, times, Long::sum));
        other.fired.forEach((guard, times) -> fired.merge(guard, times, Long::sum));
        other.prevented.forEach((guard, times) -> prevented.merge(guard, times, Long::sum));
        other.decisions.forEach((decision, times) -> decisions.merge(decision, times, Long::sum));
    }
}
