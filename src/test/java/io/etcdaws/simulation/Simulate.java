package io.etcdaws.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.etcdaws.simulation.checker.Violation;
import io.etcdaws.simulation.time.VirtualActors;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongFunction;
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
            Object failed = guarded.getMethod("run", List.class).invoke(null, List.of(arguments));
            System.exit(Boolean.TRUE.equals(failed) ? 1 : 0);
        } catch (InvocationTargetException e) {
            e.printStackTrace();
            System.exit(2);
        }
    }

    /** Runs the schedules in the instrumented program. Returns whether a seed failed. */
    public static boolean run(List<String> arguments) {
        long seeds = Long.parseLong(arguments.get(0));
        long from = Long.parseLong(arguments.get(1));
        LongFunction<Plan> plans =
                seed -> Plan.of(seed, Integer.parseInt(arguments.get(2)), Integer.parseInt(arguments.get(3)));
        // The program would log a hundred lines per schedule.
        ((LoggerContext) LoggerFactory.getILoggerFactory())
                .getLoggerList()
                .forEach(logger -> logger.setLevel(Level.OFF));
        if (seeds == 0) {
            return explain(from, plans);
        }
        long began = System.nanoTime();
        ParallelRun run = new ParallelRun(from, seeds, plans);
        double seconds = (System.nanoTime() - began) / 1e9;
        System.out.printf(
                "%s schedules of seeds %s to %s, %s rounds, ", seeds, from, from + seeds - 1, run.coverage.rounds);
        System.out.printf(
                "in %.0f s: %.0f schedules a second, %.0f a second of one processor%n",
                seconds, seeds / seconds, seeds / run.processorSeconds.sum());
        run.coverage.print();
        System.out.println(run.failed.size() + " seeds failed");
        run.failed.entrySet().stream()
                .limit(40)
                .forEach(failed -> System.out.println("  " + failed.getKey() + " " + failed.getValue().invariant));
        return !run.failed.isEmpty() && explain(run.failed.keySet().iterator().next(), plans);
    }

    /** Prints the transcript of one seed, after shrinking a failing plan. Returns whether the seed fails. */
    private static boolean explain(long seed, LongFunction<Plan> plans) {
        Plan plan = plans.apply(seed);
        try (VirtualActors actors = new VirtualActors()) {
            Optional<Violation> violation = Simulation.run(plan, actors);
            Plan shortest = violation
                    .map(found -> shrink(plan, found.invariant, actors))
                    .orElse(plan);
            System.out.println("seed " + seed + ":");
            shortest.steps()
                    .forEach(step -> System.out.printf(Locale.ROOT, "  at %.1f s %s%n", step.at() / 1000.0, step));
            Simulation.explain(shortest, actors, System.out::println);
            if (violation.isPresent()) {
                System.out.println("to keep this schedule in a test:");
                System.out.println(shortest.asSource());
            }
            return violation.isPresent();
        }
    }

    /** Reduces a plan to the fewest steps and nodes that still violate the same invariant. */
    private static Plan shrink(Plan plan, String invariant, VirtualActors actors) {
        Predicate<Plan> fails = candidate -> Simulation.run(candidate, actors)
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
