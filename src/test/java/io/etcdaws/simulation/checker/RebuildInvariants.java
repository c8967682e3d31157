package io.etcdaws.simulation.checker;

import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.BadData;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.program.Program;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A node only gives up its member if the data is bad, and the cluster can spare it. */
public record RebuildInvariants(Simulation world) {
    public List<Invariant> all() {
        return List.of(
                new GoodDataIsNeverGivenUp(),
                new RebuildLeavesASafeRest(),
                new RebuildsAreLimited(),
                new NoCopyOfDisputedDataVotes(),
                new NoVoterLeavesAnUndecidedDispute(),
                new StoppedMemberStays());
    }

    /** Whether a node that stays in the group removes the member whose data it has. */
    static boolean isRebuild(InFlight flight) {
        return flight.change() instanceof Remove remove
                && flight.machine().hasDataOf(remove.member().id())
                && flight.machine().rebuilt.contains(remove.member().id())
                && !(flight.program().isPeriodic() && flight.machine().notice().isPresent());
    }

    /** A rebuild never removes a member with good data, and so never sets that data aside. */
    final class GoodDataIsNeverGivenUp extends Invariant {
        @Override
        public void sent(InFlight flight) {
            if (isRebuild(flight)
                    && !flight.machine().hasData(data -> BadData.isBad(data) || data.lacksAcknowledgedEntries())
                    && !world.excuses(Excuse.COPY_BEFORE_RESTART, world.disputes.hasUnseenCopy())) {
                throw violated(flight + " gives up good data");
            }
        }
    }

    /** After a rebuild has removed a voter, at least two are left. All of them run, or a majority of the old voters if the removed one could not. */
    final class RebuildLeavesASafeRest extends Invariant {
        private final Set<InFlight> rebuilds = new HashSet<>();
        private final Set<InFlight> ofUnusableData = new HashSet<>();

        @Override
        public void sent(InFlight flight) {
            if (isRebuild(flight)) {
                rebuilds.add(flight);
            }
            if (flight.machine().hasData(data -> data.damaged || data.lacksAcknowledgedEntries())) {
                ofUnusableData.add(flight);
            }
        }

        @Override
        public void removedVoter(SimulatedEtcd leader, Entry entry, InFlight flight, Member voter) {
            if (!rebuilds.contains(flight)) {
                return;
            }
            int voters = entry.state().voters().size();
            int running = entry.state().countVoters(other -> world.etcd.reaches(leader, other.id()));
            int needed = ofUnusableData.contains(flight) ? (voters + 1) / 2 + 1 : voters;
            if ((voters < 2 || running < needed)
                    && !world.excusedBy.recentLossOfVoters(Math.max(2, needed), entry.state(), flight, leader)) {
                throw violated(flight + " left " + running + " running of " + voters + " voters");
            }
        }
    }

    /** A node does not take data that its operator has moved for a moment as lost. */
    final class StoppedMemberStays extends Invariant {
        @Override
        public void sent(InFlight flight) {
            if (flight.change() instanceof Remove remove
                    && flight.machine().notice().isEmpty()
                    && !flight.machine().isLeaving()
                    && !isRebuild(flight)
                    && flight.machine()
                            .hasData(data -> data.movedAway
                                    && data.self.equals(remove.member().id()))
                    && !world.excuses(Excuse.START_WITHOUT_ONCE, !world.plan.decidesStarts())) {
                throw violated(flight + " gives up a member whose etcd the operator has stopped");
            }
        }
    }

    /** Wrong values that have no majority get no further vote while a voter with other data runs. */
    final class NoCopyOfDisputedDataVotes extends Invariant {
        @Override
        public void changed(SimulatedEtcd leader, Entry entry, InFlight flight) {
            int wrong = flight.change() instanceof MembershipChange.Promote promote
                    ? world.etcd
                            .processesOf(promote.member().id())
                            .mapToInt(it -> it.disk.wrongValues)
                            .max()
                            .orElse(0)
                    : leader.disk.wrongValues;
            ClusterState before = Objects.requireNonNull(entry.before()).state();
            int voters = before.voters().size();
            if (wrong == 0
                    || voters == 1
                    || entry.state().voters().size() <= voters
                    || count(before, it -> it.disk.wrongValues == wrong) >= before.quorum()
                    || count(before, it -> it.disk.wrongValues != wrong) == 0) {
                return;
            }
            Program program = flight.program();
            if (!world.excuses(
                            Excuse.DISPUTED_VOTE_NEEDED,
                            count(before, it -> world.wasExpectedFor(it.machine.id, MAX_AGE)) < before.quorum())
                    && !world.excuses(Excuse.RECENT_CHANGE, hasChangedSinceComparison(before, program))
                    && !world.excuses(
                            Excuse.LOST_PROBE,
                            program.maintenanceFailedAt >= program.comparedAt
                                    || count(
                                                    before,
                                                    it -> !world.network.connected(
                                                            flight.machine().address, it.address()))
                                            > 0)
                    && !world.excusedBy.lostProbe(program, program.comparedAt - MAX_AGE)) {
                throw violated(flight + " gives a vote to a copy of disputed data");
            }
        }

        /** Whether a member has other values than in the comparison, or may have given no hash. */
        private boolean hasChangedSinceComparison(ClusterState state, Program program) {
            long since = program.comparedAt - MAX_AGE;
            return state.members().stream()
                    .anyMatch(it -> world.recent.hasChangedValues(it.id(), since)
                            || world.recent.hasChanged(it.id(), program.machine, since));
        }

        private int count(ClusterState state, Predicate<SimulatedEtcd> which) {
            return state.countVoters(voter -> world.etcd
                    .processesOf(voter.id())
                    .filter(world.etcd::healthy)
                    .anyMatch(which));
        }
    }

    /** A voter that a hook holds does not leave while the healthy voters have different values, and none of those has a majority. */
    final class NoVoterLeavesAnUndecidedDispute extends Invariant {
        @Override
        public void removedVoter(SimulatedEtcd leader, Entry entry, InFlight flight, Member voter) {
            SimulatedInstance machine = flight.machine();
            if (!machine.hasDataOf(voter.id())
                    || !machine.lifecycle.equals("Terminating:Wait")
                    || machine.interrupted
                    || machine.hasData(data -> data.notedAsDiffering)) {
                return;
            }
            ClusterState before = Objects.requireNonNull(entry.before()).state();
            Map<Integer, Long> sides = before.voters().stream()
                    .flatMap(it -> world.etcd.processesOf(it.id()))
                    .filter(it -> it.serves() && world.network.connected(machine.address, it.address()))
                    .collect(Collectors.groupingBy(it -> it.disk.wrongValues, Collectors.counting()));
            Program program = flight.program();

            long since = Math.min(flight.observedSince(), program.comparedAt) - MAX_AGE;
            if (sides.size() > 1
                    && sides.values().stream().allMatch(side -> side < before.quorum())
                    && !world.excuses(
                            Excuse.RECENT_CHANGE,
                            before.voters().stream()
                                    .anyMatch(it -> world.recent.hasChangedValues(it.id(), since)
                                            || world.recent.hasChanged(it.id(), machine, since)))
                    && !world.excuses(Excuse.LOST_PROBE, program.maintenanceFailedAt >= since)
                    && !world.excusedBy.lostProbe(program, since)) {
                throw violated(flight + " leaves a dispute that no majority has decided");
            }
        }
    }

    /** A bad disk causes no endless loop. */
    static final class RebuildsAreLimited extends Invariant {
        private final Map<SimulatedInstance, Set<MemberId>> rebuilt = new HashMap<>();

        @Override
        public void sent(InFlight flight) {
            if (isRebuild(flight)) {
                Set<MemberId> members = rebuilt.computeIfAbsent(flight.machine(), _ -> new HashSet<>());
                flight.change().changedMember().ifPresent(members::add);
                if (members.size() > 2) {
                    throw violated(flight + " is the third rebuild of this node");
                }
            }
        }
    }
}
