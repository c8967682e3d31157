package io.etcdaws.simulation.checker;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.etcd.Transcript;
import io.etcdaws.simulation.program.Program;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The group makes progress. */
public record ProgressInvariants(Simulation world) {
    public List<Invariant> all() {
        return List.of(new RoundsTakeTime(), new IntactDataServesAgain(), new ConvergesInTheEnd());
    }

    /** The program never runs rounds in a busy loop. */
    final class RoundsTakeTime extends Invariant {
        private static final int MOST_AT_ONCE = 100;

        private long at;
        private int rounds;

        @Override
        public void round(Program program, RoundResult round) {
            long now = world.time.now();
            rounds = now == at ? rounds + 1 : 1;
            at = now;
            if (rounds > MOST_AT_ONCE) {
                throw violated(program + " looks again and again without a pause");
            }
        }
    }

    /** After all faults have stopped, a cluster soon serves if running machines have a quorum of intact disks. */
    final class IntactDataServesAgain extends Invariant {
        private static final long SOON = 60_000;

        private long missingSince = -1;
        private Optional<Excuse> lastExcuse = Optional.empty();
        private long excusedAt;

        @Override
        public void tick() {
            long now = world.time.now();
            if (!world.recovery.isIntactQuorumDown()) {
                missingSince = -1;
                return;
            }
            world.recovery.whyIntactQuorumIsDown().ifPresent(excuse -> {
                lastExcuse = Optional.of(excuse);
                excusedAt = now;
            });
            if (missingSince < 0) {
                missingSince = now;
            } else if (now - missingSince > SOON
                    && lastExcuse
                            .filter(it -> world.excuses(it, now - excusedAt <= SOON))
                            .isEmpty()) {
                throw violated(
                        "a quorum of intact disks runs, and has not served for " + (now - missingSince) / 1000 + " s");
            }
        }
    }

    /** After all faults have stopped, the members match the group within a bounded time. */
    final class ConvergesInTheEnd extends Invariant {
        @Override
        public void over() {
            boolean oneShot = world.plan.has(Option.ONE_SHOT);
            boolean converged = oneShot ? world.convergence.mismatch().isEmpty() : world.convergedFor() >= 0;
            if (!converged
                    && world.recovery
                            .whyOperatorIsNeeded()
                            .filter(it -> world.excuses(it, true))
                            .isEmpty()
                    && !world.excuses(Excuse.NO_PERIODIC_MODE, oneShot && world.recovery.needsPeriodicMode())) {
                String rounds = world.aws.machines().stream()
                        .flatMap(machine -> machine.programs.stream())
                        .map(it -> "\n  " + it + ": " + (it.last == null ? "nothing yet" : Transcript.round(it.last)))
                        .collect(Collectors.joining());
                throw violated(
                        "after " + Simulation.PATIENCE / 1000 + " s: " + world.convergence.notConverged() + rounds);
            }
        }
    }
}
