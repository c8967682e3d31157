package io.etcdaws.simulation.kept;

import static org.junit.jupiter.api.Assertions.fail;

import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.checker.Violation;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import io.etcdaws.simulation.time.VirtualActors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The only way in which a test runs a fixed schedule. Any change of the program can shift the timing, so that the schedule misses its
 * situation and tests nothing. Therefore its transcript must show the situation.
 *
 * <p>A situation is a list of regular expressions. Each must be found in a later line than the one before.
 */
public record KeptSchedule(Plan plan) {
    private static final int TIMINGS = 10;

    /** A schedule without steps. See {@link Plan} for the parameters. */
    public static KeptSchedule of(long seed, int nodes, Version version, long quietAt, Plan.Option... options) {
        return new KeptSchedule(new Plan(seed, nodes, version, Set.of(options), List.of(), quietAt));
    }

    /** Adds a {@link Step}. */
    public KeptSchedule at(long millis, Step.Kind kind, int who, int amount) {
        List<Step> steps = new ArrayList<>(plan.steps());
        steps.add(new Step(millis, kind, who, amount));
        return new KeptSchedule(plan.with(plan.nodes(), steps));
    }

    /** Tries a few timings until one reaches the situation, and returns its transcript. The invariants must hold in all that it tries. */
    public List<String> assertReaches(String first, String... later) {
        List<String> situation = listOf(first, later);
        int timings = Math.max(TIMINGS, Integer.getInteger("timings", 0));
        int furthest = 0;
        try (VirtualActors actors = new VirtualActors()) {
            for (int timing = 0; timing < timings; timing++) {
                Plan timed = plan.retimed(timing);
                List<String> lines = run(timed, actors);
                int reached = countReached(situation, lines);
                if (reached == situation.size()) {
                    return timing < TIMINGS
                            ? lines
                            : fail("Change the seed of this schedule to " + timed.seed()
                                    + "L, which reaches its situation.");
                }
                furthest = Math.max(furthest, reached);
            }
            return fail("None of " + timings + " timings shows " + describe(situation, furthest)
                    + " Otherwise the schedule is stale: run this test with -Dtimings=500 to search for a new seed, or change the steps."
                    + " See \"When a schedule is stale\" in docs/maintainers/simulator.md. The first timing was:\n"
                    + String.join("\n", run(plan, actors)));
        }
    }

    /** For steps that do not depend on luck: each of the timings must reach the situation. Returns their transcripts in a row. */
    public List<String> assertAlwaysReaches(int timings, String first, String... later) {
        List<String> situation = listOf(first, later);
        List<String> all = new ArrayList<>();
        try (VirtualActors actors = new VirtualActors()) {
            for (int timing = 0; timing < timings; timing++) {
                Plan timed = plan.retimed(timing);
                List<String> lines = run(timed, actors);
                int reached = countReached(situation, lines);
                if (reached < situation.size()) {
                    fail("Seed " + timed.seed() + " does not show " + describe(situation, reached)
                            + " Otherwise the schedule is stale: change its steps. The transcript was:\n"
                            + String.join("\n", lines));
                }
                all.addAll(lines);
            }
        }
        return all;
    }

    /** The number of lines of a transcript in which the regular expression is found. */
    static long count(String pattern, List<String> lines) {
        return lines.stream().filter(Pattern.compile(pattern).asPredicate()).count();
    }

    private static List<String> listOf(String first, String... later) {
        return Stream.concat(Stream.of(first), Stream.of(later)).toList();
    }

    private static List<String> run(Plan timed, VirtualActors actors) {
        List<String> lines = new ArrayList<>();
        Optional<Violation> violation = Simulation.explain(timed, actors, lines::add);
        if (violation.isPresent()) {
            fail("Seed " + timed.seed() + " violates " + violation.get().getMessage() + "\n"
                    + String.join("\n", lines));
        }
        return lines;
    }

    private static int countReached(List<String> situation, List<String> lines) {
        List<Pattern> patterns = situation.stream().map(Pattern::compile).toList();
        int reached = 0;
        for (String line : lines) {
            if (reached < patterns.size() && patterns.get(reached).matcher(line).find()) {
                reached++;
            }
        }
        return reached;
    }

    private static String describe(List<String> situation, int reached) {
        return "\"" + situation.get(reached) + "\""
                + (reached == 0 ? "" : " after \"" + situation.get(reached - 1) + "\"")
                + ". Check first whether the program has lost this behaviour, or has only changed the words.";
    }
}
