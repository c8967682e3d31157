package io.etcdaws.simulation.checker;

import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.List;
import java.util.Optional;

/** Compares the cluster with the group. */
public record Convergence(Simulation world) {
    /** The reason why the group has not converged; empty if it has. */
    public String notConverged() {
        String mismatch = mismatch();
        if (!mismatch.isEmpty()) {
            return mismatch;
        }
        for (Instance instance : world.aws.group().expected()) {
            SimulatedInstance machine = world.aws.machine(instance.id()).orElseThrow();
            if (machine.periodic().isEmpty()
                    || machine.periodic().stream()
                            .anyMatch(program -> !(program.decision().orElse(null) instanceof Converged))) {
                return "the program on " + machine + " has not decided that all has converged";
            }
        }
        return "";
    }

    /** How the cluster differs from the group; empty if they match. */
    public String mismatch() {
        Optional<SimulatedEtcd> leader = world.leader();
        if (leader.isEmpty()) {
            return "no cluster serves with quorum";
        }
        List<Member> members = leader.get().disk.members();
        List<Instance> expected = world.aws.group().expected();
        boolean atRest = expected.size() == world.aws.desired
                && world.aws.machines().stream().noneMatch(machine -> machine.runs() && machine.isWarm())
                && expected.size() == world.aws.group().instances().size()
                && world.aws
                        .inGroup()
                        .noneMatch(machine -> machine.runs() && machine.notice().isPresent());
        if (!atRest) {
            return "the group is still changing";
        }
        for (Member member : members) {
            if (member.learner() || world.etcd.processesOf(member.id()).noneMatch(world.etcd::healthy)) {
                return member + " does not serve as a voter";
            }
        }
        for (Instance instance : expected) {
            SimulatedInstance machine = world.aws.machine(instance.id()).orElseThrow();
            SimulatedEtcd process = machine.etcd;
            if (process == null || !leader.get().disk.lists(process.self())) {
                return machine + " has no member";
            }
            if (process.disk.wrongValues != leader.get().disk.wrongValues) {
                return machine + " has other data than the leader";
            }
            if (!world.plan.has(Option.DNS_NAMES)
                    && members.stream().noneMatch(member -> member.isAt(machine.address))) {
                return "the member list does not know the address of " + machine;
            }
        }
        return "";
    }
}
