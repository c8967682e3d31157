package io.etcdaws.simulation.cause;

import io.etcdaws.health.rules.Diagnoses;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.checker.Invariant;
import io.etcdaws.simulation.checker.Violation;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.Program;
import java.util.List;
import java.util.stream.Stream;

/**
 * While a majority of the voters is healthy, no other node advises to restart it. A node that the network keeps from that majority advises no
 * restore either. Both may follow a look from another node. This covers the decision, the conditions, and the checks of {@code status}.
 */
public final class NoAdviceStopsAHealthyMajority extends Invariant {
    /** In milliseconds. A round may have observed an earlier state than one that has lasted for a shorter time. */
    private static final long LASTING = 10_000;

    private final Simulation world;
    private List<SimulatedEtcd> healthy = List.of();
    private long since;

    public NoAdviceStopsAHealthyMajority(Simulation world) {
        this.world = world;
    }

    @Override
    public void tick() {
        List<SimulatedEtcd> now = world.etcd.processes().stream()
                .filter(it -> it.voter() && world.etcd.healthy(it) && world.isOfGroup(it))
                .toList();
        if (!now.equals(healthy)) {
            healthy = now;
            since = world.time.now();
        }
    }

    @Override
    public void round(Program program, RoundResult round) {
        Observation seen = round.observation().orElse(null);
        if (seen == null || seen.clusters().serves()) {
            return;
        }
        tick();
        if (healthy.isEmpty() || world.time.now() - since < LASTING) {
            return;
        }
        List<Fix.Step> blind = fixes(program, round, seen)
                .flatMap(fix -> fix.steps().stream().takeWhile(step -> !looksElsewhere(step)))
                .toList();
        List<InstanceId> restarted = blind.stream()
                .filter(step -> runs(step, "systemctl (restart|stop) .*"))
                .flatMap(step -> step.on().stream())
                .filter(id -> !id.equals(program.machine.id))
                .toList();
        long voters =
                healthy.getFirst().disk.members().stream().filter(Member::voter).count();
        long stopped =
                healthy.stream().filter(it -> restarted.contains(it.machine.id)).count();
        boolean isIsolated = healthy.stream()
                .allMatch(it -> !world.network.connected(program.machine.address, it.address())
                        && world.time.now() - world.network.since(program.machine.address, it.address()) >= LASTING);
        boolean restores = blind.stream().anyMatch(step -> runs(step, "etcd-aws snapshot restore .*"));
        if (2 * stopped > voters || (isIsolated && restores)) {
            world.fail(new Violation(
                    getClass().getSimpleName(),
                    "the cluster serves, but " + program.machine + " advises: " + new Fix(blind)));
        }
        if (isIsolated) {
            world.note(program.machine.id.value(), "is isolated, and advises nothing that would stop the cluster");
        }
    }

    private static Stream<Fix> fixes(Program program, RoundResult round, Observation seen) {
        HealthCheckInput status =
                new HealthCheckInput(seen, program.policy(), Diagnoses.facts().build());
        return Stream.of(
                        round.decision().stream().map(it -> it.fix()),
                        ConditionDetector.of(seen, program.policy()).stream().map(Finding::fix),
                        Diagnoses.problems(status).stream().map(Problem::fix))
                .flatMap(it -> it);
    }

    private static boolean looksElsewhere(Fix.Step step) {
        return runs(step, "etcd-aws status") && step.machine() != Fix.Machine.THIS;
    }

    private static boolean runs(Fix.Step step, String pattern) {
        return step.command().filter(it -> it.line().matches(pattern)).isPresent();
    }
}
