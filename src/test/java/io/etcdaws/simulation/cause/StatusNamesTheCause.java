package io.etcdaws.simulation.cause;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.checker.Invariant;
import io.etcdaws.simulation.checker.Violation;
import io.etcdaws.simulation.program.StatusRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * If a group with quorum has not converged for five minutes, {@code status} begins with the instance or the setting that blocks it, on each node.
 * {@link Blockers} knows the truth. A schedule that would end in such a group goes on until then.
 */
public final class StatusNamesTheCause extends Invariant {
    /** In milliseconds, as are the following. */
    public static final long AFTER = 300_000;

    /** What has been in the way for a shorter time may be a step of a change that makes progress. */
    private static final long LASTING = 60_000;

    /** An election does not count as a loss of the quorum. */
    private static final long ELECTION = 15_000;

    private final Simulation world;
    private final Map<String, Long> blocksSince = new HashMap<>();
    private long since;
    private long quorumAt;
    private boolean asked;
    private List<StatusRun> runs = List.of();

    public StatusNamesTheCause(Simulation world) {
        this.world = world;
    }

    @Override
    public void tick() {
        long now = world.time.now();
        quorumAt = hasQuorum() ? now : quorumAt;
        if (now - quorumAt > ELECTION || (quorumAt == now && hasConverged())) {
            since = now;
            asked = false;
            blocksSince.clear();
        } else if (!asked && quorumAt == now && now - since >= AFTER - 2 * LASTING) {
            Set<String> blockers = blockers();
            blocksSince.keySet().retainAll(blockers);
            blockers.forEach(it -> blocksSince.putIfAbsent(it, now));
            if (now - since >= AFTER && areAnswersReliable()) {
                ask(blockers);
            }
        }
    }

    private void ask(Set<String> blockers) {
        asked = true;
        if (blocksSince.values().stream().noneMatch(it -> world.time.now() - it >= LASTING)) {
            world.note("world", "has not converged for five minutes, and nothing has blocked it for long");
            world.coverage.causes.withoutBlocker.increment();
            return;
        }
        world.note("world", "has not converged for five minutes, because of " + blockers);
        world.coverage.causes.blocked.increment();
        runs = world.aws
                .inGroup()
                .filter(it -> it.runs() && it.pausedUntil <= world.time.now())
                .map(machine -> new StatusRun(world, machine, problems -> judge(machine, problems, blockers)))
                .toList();
    }

    /** {@code status} takes seconds, in which a member may be added or removed. So the truth before and after it counts. */
    private void judge(SimulatedInstance machine, List<Problem> problems, Set<String> before) {
        Set<String> blockers = new TreeSet<>(before);
        blockers.addAll(blockers());
        String cause = problems.isEmpty() ? "nothing" : problems.getFirst().text();
        world.note(machine.id.value(), "status begins with: " + cause);
        world.coverage.causes.judged.increment();

        String text = cause.replaceAll("this (node|instance)", machine.id.value());
        Stream<String> innocent = world.aws
                .inGroup()
                .filter(SimulatedInstance::runs)
                .map(it -> it.id.value())
                .filter(it -> !blockers.contains(it));
        if (firstIn(text, blockers.stream()) >= firstIn(text, innocent)) {
            world.fail(new Violation(
                    getClass().getSimpleName(),
                    blockers + " blocks the group, but status on " + machine + " begins with: " + cause));
        }
    }

    private static int firstIn(String text, Stream<String> names) {
        return names.mapToInt(text::indexOf).filter(at -> at >= 0).min().orElse(Integer.MAX_VALUE);
    }

    private Set<String> blockers() {
        return world.leader().map(it -> new Blockers(world, it).names()).orElse(Set.of());
    }

    private boolean hasQuorum() {
        return world.leader().filter(world::isOfGroup).isPresent();
    }

    private boolean hasConverged() {
        return (world.plan.has(Plan.Option.ONE_SHOT) ? world.convergence.mismatch() : world.convergence.notConverged())
                .isEmpty();
    }

    private boolean areAnswersReliable() {
        return world.calls.lost + world.calls.slow + world.calls.awsFailing == 0 && world.calls.awsIsAccurate();
    }

    @Override
    public boolean isPending() {
        return runs.stream().anyMatch(StatusRun::isRunning) || (!asked && hasQuorum() && !hasConverged());
    }

    @Override
    public void over() {
        runs.forEach(StatusRun::end);
    }
}
