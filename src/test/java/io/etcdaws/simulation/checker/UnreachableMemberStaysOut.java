package io.etcdaws.simulation.checker;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.program.Program;

/** A member whose peer port no other machine can reach gets no vote, and its instance does not go into service. */
public final class UnreachableMemberStaysOut extends Invariant {
    private final Simulation world;

    public UnreachableMemberStaysOut(Simulation world) {
        this.world = world;
    }

    @Override
    public void changed(SimulatedEtcd leader, Entry entry, InFlight flight) {
        boolean unreachable = flight.change() instanceof Promote promote
                ? world.etcd.processesOf(promote.member().id()).anyMatch(it -> isClosed(it.machine))
                : flight.change().givesVote() && isClosed(flight.machine());
        if (unreachable && !(flight.change() instanceof Add && excusesDirectVote(flight))) {
            throw violated(flight + " gave a vote to a member that nobody can reach");
        }
    }

    /** No rule can know whether an etcd is reachable before it has started. */
    private boolean excusesDirectVote(InFlight flight) {
        return world.excuses(Excuse.JOIN_AS_VOTER, world.plan.has(Option.JOIN_AS_VOTER))
                || world.excuses(
                        Excuse.NO_PERIODIC_MODE,
                        flight.machine().periodic().stream()
                                .noneMatch(it -> it.startedAt <= flight.program().roundBegan))
                || world.excusedBy.unknownDataDirectory();
    }

    @Override
    public void round(Program program, RoundResult round) {
        SimulatedEtcd own = program.machine.etcd;
        if (round.decision().orElse(null) instanceof Decision.CompleteLifecycle complete
                && complete.reason().rule() == Rule.COMPLETE_LAUNCH
                && isClosed(program.machine)
                && own != null
                && own.voter()
                && own.state().voters().size() > 1) {
            throw violated(program + " puts an instance into service that nobody can reach");
        }
    }

    private boolean isClosed(SimulatedInstance machine) {
        return world.network.hasClosedPeerPort(machine.address);
    }
}
