package io.etcdaws.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.etcdaws.membership.Rule;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/** Runs schedules on all cores and reports their coverage. See {@code scripts/simulate}. */
public final class Simulate {
    private Simulate() {}

    /**
     * Runs the schedules with instrumented guards.
     *
     * @param arguments the number of seeds (0 prints the transcript of the first seed), the first seed, and the minimum
     *     and maximum number of nodes; or {@code explore} and the number of faults
     */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        if (arguments[0].equals("explore")) {
            int faults = Integer.parseInt(arguments[1]);
            System.out.println("forming a cluster of three: " + Exploration.ofForming(faults));
            System.out.println("replacing one of three: " + Exploration.ofReplacing(faults));
            return;
        }
        Class<?> guarded = new GuardedLoader().loadClass(Simulate.class.getName());
        try {
            Object failed = guarded.getMethod("run", long.class, long.class, int.class, int.class)
                    .invoke(
                            null,
                            Long.parseLong(arguments[0]),
                            Long.parseLong(arguments[1]),
                            Integer.parseInt(arguments[2]),
                            Integer.parseInt(arguments[3]));
            System.exit(Boolean.TRUE.equals(failed) ? 1 : 0);
        } catch (InvocationTargetException e) {
            e.printStackTrace();
            System.exit(2);
        }
    }

    /** Runs the schedules in the instrumented program. Returns whether a seed failed. */
    public static boolean run(long seeds, long from, int fewest, int most) throws InterruptedException {
        // The program would log a hundred lines per schedule.
        ((LoggerContext) LoggerFactory.getILoggerFactory())
                .getLoggerList()
                .forEach(logger -> logger.setLevel(Level.OFF));
        if (seeds == 0) {
            return tell(from, fewest, most);
        }
        long began = System.nanoTime();
        Fleet fleet = Fleet.run(from, seeds, fewest, most, System.err::println);
        double seconds = (System.nanoTime() - began) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%d schedules of seeds %d to %d, %d rounds, in %.0f s: %.0f schedules a second, %.0f a second of one"
                        + " processor%n",
                seeds,
                from,
                from + seeds - 1,
                fleet.coverage.rounds,
                seconds,
                seeds / seconds,
                seeds / fleet.processorSeconds);
        tell(fleet.coverage);
        System.out.println(fleet.failed.size() + " seeds failed");
        fleet.failed.entrySet().stream()
                .limit(40)
                .forEach(failed -> System.out.println("  " + failed.getKey() + " " + failed.getValue().invariant));
        return !fleet.failed.isEmpty() && tell(fleet.failed.keySet().iterator().next(), fewest, most);
    }

    private static void tell(Coverage coverage) {
        System.out.println("rules that decided:");
        for (Rule rule : Rule.values()) {
            if (rule != Rule.FOLLOW_MEMBERS && rule != Rule.IDENTIFY_NODE) {
                System.out.printf(Locale.ROOT, "  %-24s %9d%n", rule, coverage.rules.getOrDefault(rule, 0L));
            }
        }
        System.out.println("decisions: " + coverage.decisions);
        System.out.println("guards that said no, and where something else would have been done without:");
        for (Guard guard : Guard.values()) {
            System.out.printf(
                    Locale.ROOT,
                    "  %9d %9d  %s%n",
                    coverage.fired.getOrDefault(guard, 0L),
                    coverage.prevented.getOrDefault(guard, 0L),
                    guard.text);
        }
    }

    /** Prints the transcript of one seed, after shrinking a failing plan. Returns whether the seed fails. */
    private static boolean tell(long seed, int fewest, int most) {
        Plan plan = Plan.of(seed, fewest, most);
        Stage stage = Stage.create();
        Optional<Violation> violation = Simulation.run(plan, stage, new Coverage());
        Plan told = violation.map(found -> shrink(plan, found.invariant, stage)).orElse(plan);
        System.out.println("seed " + seed + ":");
        told.steps().forEach(step -> System.out.printf(Locale.ROOT, "  at %.1f s %s%n", step.at() / 1000.0, step));
        Simulation.tell(told, stage, System.out::println);
        stage.close();
        return violation.isPresent();
    }

    /** Reduces a plan to the fewest steps and nodes that still violate the same invariant. */
    private static Plan shrink(Plan plan, String invariant, Stage stage) {
        Predicate<Plan> fails = candidate -> Simulation.run(candidate, stage, new Coverage())
                .filter(found -> found.invariant.equals(invariant))
                .isPresent();
        Plan shortest = plan;
        for (int i = 0; i < shortest.steps().size(); i++) {
            List<Step> fewer = new ArrayList<>(shortest.steps());
            fewer.remove(i);
            Plan candidate = shortest.with(shortest.nodes(), fewer);
            if (fails.test(candidate)) {
                shortest = candidate;
                i = -1;
            }
        }
        for (int nodes = 1; nodes < shortest.nodes(); nodes++) {
            Plan smaller = shortest.with(nodes, shortest.steps());
            if (fails.test(smaller)) {
                return smaller;
            }
        }
        return shortest;
    }
}
