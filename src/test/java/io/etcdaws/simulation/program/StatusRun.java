package io.etcdaws.simulation.program;

import io.etcdaws.Samples;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.health.HealthCollector;
import io.etcdaws.health.rules.Diagnoses;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.health.rules.HealthChecks;
import io.etcdaws.health.rules.PeriodicModeState;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * An operator runs {@code status} on a machine: a real observation, and the real checks. The node has no backup, and its clock is wrong. Neither
 * blocks a group, so these two problems must not hide the one that does.
 */
public final class StatusRun {
    private final Simulation world;
    private final SimulatedInstance machine;
    private final Program observer;

    /** Starts the command. It passes on its problems in their order, unless it cannot observe. */
    public StatusRun(Simulation world, SimulatedInstance machine, Consumer<List<Problem>> printed) {
        this.world = world;
        this.machine = machine;
        this.observer = new Program(world, machine, Mode.PLAN, _ -> {});
        observer.afterObserving = seen -> {
            List<Problem> problems = problems(seen);
            return () -> printed.accept(problems);
        };
    }

    public boolean isRunning() {
        return observer.alive();
    }

    public void end() {
        observer.die();
    }

    private List<Problem> problems(Observation seen) {
        HealthChecks.Facts facts = new HealthChecks.Facts(
                world.time.instant(),
                new HealthChecks.AwsAccess(Optional.empty(), Optional.of(Map.of())),
                new HealthChecks.Machine(
                        Optional.of(Duration.ofMinutes(1)), Map.of(), OptionalDouble.of(1), OptionalDouble.of(0)),
                new HealthChecks.Metrics(OptionalLong.of(MaintenancePort.QUOTA), false, connections(), 0, Map.of()),
                HealthChecks.Stored.unread(BackupStatus.NOT_CONFIGURED, Optional.empty()),
                periodicMode());
        // Root may read the journal, as periodic mode may.
        Program reader = machine.periodic().stream().findFirst().orElse(observer);
        Observation examined = seen.with(new DiskPort(world, reader).examine());
        return Diagnoses.problems(HealthCollector.withBriefComparison(
                new HealthCheckInput(examined, observer.policy(), facts),
                new MemberHashComparer(new MaintenancePort(world, observer), Samples::endpoint),
                Program.PROBE_TIMEOUT));
    }

    private Map<MemberId, Set<MemberId>> connections() {
        Map<MemberId, Set<MemberId>> connections = new HashMap<>();
        for (SimulatedEtcd process : world.etcd.processes()) {
            connections.put(
                    process.self(),
                    process.disk.members().stream()
                            .map(Member::id)
                            .filter(other -> world.etcd.reaches(process, other))
                            .collect(Collectors.toSet()));
        }
        return connections;
    }

    private PeriodicModeState periodicMode() {
        if (machine.periodic().isEmpty()) {
            return world.plan.has(Plan.Option.ONE_SHOT)
                    ? PeriodicModeState.NOT_USED
                    : PeriodicModeState.ended(DecisionPolicy.Role.MEMBER, "/etc/sysconfig/etcd-peers.periodic");
        }
        Program program = machine.periodic().getFirst();
        if (program.pausedSince(world.time.now())) {
            return PeriodicModeState.silent("127.0.0.1:2378");
        }
        Optional<List<Finding>> open = Optional.of(program.jobPorts.conditions.all());
        return Optional.ofNullable(program.last)
                .filter(RoundResult::failed)
                .map(round -> PeriodicModeState.failing(open, round.result()))
                .orElseGet(() -> PeriodicModeState.running(open))
                .withDataOf(program.lastSeen
                        .flatMap(it -> it.dataDirectory().identity())
                        .map(DataDirectory.Identity::member));
    }
}
