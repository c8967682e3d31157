package io.etcdaws.simulation;

import io.etcdaws.model.Agreement;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.EtcdVersion;
import io.etcdaws.model.Member;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Observation;
import io.etcdaws.model.SeenCluster;
import io.etcdaws.rules.comparison.Comparison;
import io.etcdaws.rules.comparison.Comparison.Reading;
import io.etcdaws.rules.comparison.ComparisonSchedule;
import io.etcdaws.rules.comparison.CorruptAlarm;
import io.etcdaws.rules.comparison.Findings;
import io.etcdaws.simulation.Step.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares a node's member with the others after each round. The program's rules judge; only the hashes are modelled. */
final class Comparisons {
    private final Simulation world;
    private final SimulatedInstance machine;
    private Findings findings;
    private CorruptAlarm alarm = CorruptAlarm.NONE;

    Comparisons(Simulation world, SimulatedInstance machine) {
        this.world = world;
        this.machine = machine;
        this.findings = machine.witnesses.map(Findings::beginningWith).orElse(Findings.NONE);
    }

    Agreement agreement() {
        return findings.agreement();
    }

    /** Whether the rules have seen a difference, and leave it to an operator. */
    boolean isUndecided() {
        return findings.condition().isPresent() && agreement().verdict() == Agreement.Verdict.UNKNOWN;
    }

    void compare(Observation seen) {
        if (!world.plan.has(Kind.DIVERGE, Kind.SPOIL_DURING_REPLACEMENT, Kind.CORRUPT_ALARM)) {
            return;
        }
        SeenCluster.in(seen).map(SeenCluster::view).ifPresent(view -> {
            alarm = alarm.observed(view);
            ComparisonSchedule.ownVoter(seen, view).ifPresent(own -> compare(own, view, seen));
        });
    }

    private void compare(Member own, ClusterView view, Observation seen) {
        List<Reading> readings = new ArrayList<>();
        for (Member voter : ComparisonSchedule.order(seen, view)) {
            seen.addressOf(voter, view.id())
                    .map(world::resolve)
                    .filter(address -> world.network.connected(machine.address, address))
                    .flatMap(world.etcd::at)
                    .filter(process -> process.serves() && process.self().equals(voter.id()))
                    .ifPresent(process ->
                            readings.add(Reading.ofHash(voter, new EtcdVersion(3, 5), 1, 0, process.disk.wrongValues)));
        }
        Comparison comparison = new Comparison(view.voters(), readings, Map.of());
        findings =
                findings.about(new Identity(own.id(), view.id()), view.voters()).after(comparison, seen.now());
        machine.witnesses = findings.lasting();
        if (CorruptAlarm.isRaised(view)
                && alarm.end(Set.of(new MemberId(0)), view, comparison).isPresent()) {
            world.note(machine.id.value(), "ends the alarm");
            world.api.alarm(false);
        }
    }
}
