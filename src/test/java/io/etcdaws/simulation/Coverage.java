package io.etcdaws.simulation;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.simulation.cause.CauseCounts;
import io.etcdaws.simulation.checker.Excuse;
import io.etcdaws.simulation.checker.MomentCounts;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the rules, decisions, guards and excuses that schedules have exercised. All workers share it. */
public final class Coverage {
    private final Map<Rule, Long> rules = new ConcurrentHashMap<>();
    private final Map<String, Long> decisions = new ConcurrentHashMap<>();

    /** How often each guard fired. */
    private final Map<Guard, Long> fired = new ConcurrentHashMap<>();

    /** How often each guard changed the outcome. */
    private final Map<Guard, Long> prevented = new ConcurrentHashMap<>();

    /** How many schedules needed each excuse. */
    private final Map<Excuse, Long> excused = new ConcurrentHashMap<>();

    /** How many of them had the shipped shape. */
    private final Map<Excuse, Long> excusedShipped = new ConcurrentHashMap<>();
    /** The lowest seed that needed each excuse. */
    private final Map<Excuse, Long> samples = new ConcurrentHashMap<>();

    /** How often each job ran, and what the jobs did. */
    final Map<String, Long> work = new ConcurrentHashMap<>();

    public final MomentCounts moments = new MomentCounts();
    public final CauseCounts causes = new CauseCounts();

    final LongAdder schedules = new LongAdder();
    final LongAdder shipped = new LongAdder();
    final LongAdder rounds = new LongAdder();

    /** The probes that only asked for a peer's status. */
    public final LongAdder rechecks = new LongAdder();

    /** Counts a round, and the guards that fired in it. */
    void round(RoundResult round, DecisionPolicy policy, Set<Guard> guards) {
        rounds.increment();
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

    void started(String thread) {
        if (thread.startsWith("job-") || thread.equals("last-snapshot")) {
            acted(thread);
        }
    }

    public void acted(String what) {
        work.merge(what, 1L, Long::sum);
    }

    void excused(Excuse excuse, long seed, Plan plan) {
        excusedShipped.merge(excuse, plan.isShipped() ? 1L : 0L, Long::sum);
        excused.merge(excuse, 1L, Long::sum);
        samples.merge(excuse, seed, Math::min);
    }

    private static boolean hasPrevented(Guard guard, RoundResult round, DecisionPolicy policy) {
        if (round.observation().isEmpty() || round.decision().isEmpty()) {
            return false;
        }
        Observation seen = round.observation().get();
        Decision without = Guard.without(Set.of(guard), () -> Decider.decide(seen, policy));
        return (without instanceof Decision.ChangeMembership || without instanceof Decision.WritePeersFile)
                && !(round.decision().get() instanceof Decision.CompareFirst)
                && !round.decision().get().getClass().equals(without.getClass());
    }

    private static String name(Decision decision) {
        return decision instanceof Decision.ChangeMembership change
                ? change.change().getClass().getSimpleName()
                : decision.getClass().getSimpleName();
    }

    void print() {
        System.out.println("rules that decided:");
        for (Rule rule : EnumSet.complementOf(EnumSet.of(Rule.FOLLOW_MEMBERS, Rule.IDENTIFY_NODE))) {
            System.out.printf("  %-24s %9s%n", rule, rules.getOrDefault(rule, 0L));
        }
        System.out.println("decisions: " + new TreeMap<>(decisions));
        System.out.println("how often each job ran, and what the jobs did:");
        new TreeMap<>(work).forEach((what, count) -> System.out.printf("  %9s  %s%n", count, what));
        System.out.println("how often each guard fired, and how often that changed the decision:");
        for (Guard guard : Guard.values()) {
            System.out.printf(
                    "  %9s %9s  %s%n", fired.getOrDefault(guard, 0L), prevented.getOrDefault(guard, 0L), guard);
        }
        moments.print();
        causes.print();
        System.out.println("how many schedules needed each excuse, how many of the " + shipped
                + " with the shipped shape, and one seed:");
        for (Excuse excuse : Excuse.values()) {
            System.out.printf(
                    "  %9s %9s %9s  %s%n",
                    excused.getOrDefault(excuse, 0L),
                    excusedShipped.getOrDefault(excuse, 0L),
                    Objects.toString(samples.get(excuse), "-"),
                    excuse);
        }
    }
}
