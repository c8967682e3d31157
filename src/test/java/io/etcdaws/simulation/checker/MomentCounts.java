package io.etcdaws.simulation.checker;

import io.etcdaws.simulation.Plan;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** Counts how the questions of {@link MomentsAreExact} were answered. All workers share it. */
public final class MomentCounts {
    enum Outcome {
        EXACT,
        REFUSED,
        OUTSIDE,
        EXCUSED
    }

    private final Map<String, Map<Outcome, Long>> rows = new ConcurrentSkipListMap<>();

    void count(String command, Plan plan, Outcome outcome) {
        count(command, outcome);
        if (plan.steps().isEmpty()) {
            count(command + ", without a fault", outcome);
        }
        if (plan.isShipped()) {
            count(command + ", in the shipped shape", outcome);
        }
    }

    private void count(String row, Outcome outcome) {
        rows.computeIfAbsent(row, _ -> new ConcurrentHashMap<>()).merge(outcome, 1L, Long::sum);
    }

    public void print() {
        System.out.println(
                "how many moments were asked for, exact, refused, refused as before the first recording or expired, and wrong but excused:");
        rows.forEach((row, counts) -> {
            System.out.printf(
                    "  %9s", counts.values().stream().mapToLong(it -> it).sum());
            Stream.of(Outcome.values()).forEach(outcome -> System.out.printf(" %9s", counts.getOrDefault(outcome, 0L)));
            System.out.println("  " + row);
        });
    }
}
