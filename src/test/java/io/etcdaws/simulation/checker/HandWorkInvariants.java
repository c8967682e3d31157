package io.etcdaws.simulation.checker;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.aws.AwsModel;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.program.Program;
import io.etcdaws.simulation.unit.UnitFaults;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The program leaves a paused group alone, and an operator's mistake does not serve beside the group's cluster. */
public record HandWorkInvariants(Simulation world) {

    public List<Invariant> all() {
        return List.of(
                new PauseIsObeyed(), new NoSecondClusterServes(), new NoStartStopsWrites(), new EqualIdsAreReported());
    }

    /** Only what AWS has announced disturbs a member during a pause. */
    final class PauseIsObeyed extends Invariant {

        @Override
        public void sent(InFlight flight) {
            if (flight.change() instanceof MembershipChange.Remove remove
                    && flight.machine().notice().isEmpty()
                    && !endangersQuorum(remove.member(), flight)) {
                check(flight.program(), flight.observedSince(), flight.toString());
            }
        }

        /** Whether the member is down while instances leave. */
        private boolean endangersQuorum(Member member, InFlight flight) {
            return !world.aws.heldFor(
                            world.time.now() - flight.observedSince(),
                            group -> group.expected().equals(group.instances()))
                    && world.leader().stream()
                            .noneMatch(leader -> leader.state()
                                    .hasQuorumOf(voter -> !voter.id().equals(member.id()) && stays(voter, flight)));
        }

        private boolean stays(Member voter, InFlight flight) {
            return world.etcd
                    .processesOf(voter.id())
                    .anyMatch(it -> world.etcd.healthy(it)
                            && world.wasExpectedFor(it.machine.id, MAX_AGE)
                            && world.network.connected(flight.machine().address, it.address()));
        }

        @Override
        public void transfers(Program program) {
            if (program.machine.notice().isEmpty()) {
                check(program, program.roundBegan, program + " moves the leadership");
            }
        }

        @Override
        public void defragments(Program program, SimulatedEtcd process) {
            check(program, program.roundBegan, program + " defragments");
        }

        private void check(Program program, long observedAt, String what) {
            long now = world.time.now();
            if (now < world.handWork.pausedUntil
                    && !world.excuses(Excuse.RECENT_CHANGE, world.handWork.pausedAt >= observedAt - MAX_AGE)
                    && !world.excuses(
                            Excuse.PAUSE_ENDS_EARLY, now + program.machine.wallAhead >= world.handWork.pausedUntil)
                    && !world.excusedBy.pause(program, observedAt)
                    && !world.excusedBy.lostProbe(program, observedAt)
                    && !world.excusedBy.wrongAwsAnswer()) {
                throw violated(what + " during a pause");
            }
        }
    }

    /** The data of a stray cluster does not start beside the tagged one. While that serves, a round stops the stray etcd, and its data stays. */
    final class NoSecondClusterServes extends Invariant {

        private final Map<ClusterId, Long> electedAt = new HashMap<>();

        @Override
        public void elected(SimulatedEtcd leader) {
            electedAt.put(leader.disk.cluster, world.time.now());
        }

        @Override
        public void launches(SimulatedInstance machine) {
            Program decider = machine.decider;
            if (decider != null
                    && (isSecond(machine) || isSecondOfStoppedCluster(machine))
                    && !excuses(decider, decider.startedAt)) {
                throw violated(machine + " starts a second cluster");
            }
        }

        @Override
        public void round(Program program, RoundResult round) {
            SimulatedEtcd own = program.machine.etcd;
            if (own != null
                    && own.serves()
                    && program.isPeriodic()
                    && round.observation().isPresent()
                    && isSecond(program.machine)
                    && !world.excuses(Excuse.RECENT_CHANGE, own.startedAt >= program.roundBegan - MAX_AGE)
                    && !excuses(program, program.roundBegan)) {
                throw violated(program + " lets a second cluster serve");
            }
        }

        @Override
        public void setsAside(SimulatedInstance machine) {
            if (isSecond(machine) && !world.plan.has(Step.Kind.RESTORE)) {
                throw violated(machine + " sets the operator's data aside");
            }
        }

        private boolean isSecond(SimulatedInstance machine) {
            return machine.hasData(data -> world.strays.contains(data.cluster)
                            && data.members().size() == 1
                            && !world.aws.isGivenUp(data.cluster))
                    && machine.givenUp.isEmpty()
                    && taggedLeader().isPresent();
        }

        /** The members of the tagged cluster may only be rebooting. */
        private boolean isSecondOfStoppedCluster(SimulatedInstance machine) {
            return world.plan.examinesData()
                    && machine.inGroup
                    && machine.givenUp.isEmpty()
                    && machine.hasData(data -> world.strays.contains(data.cluster)
                            && data.members().size() == 1
                            && world.aws.wasTaggedFor(
                                    AwsModel.REMEMBERED + MAX_AGE,
                                    tag -> !tag.forming()
                                            && !tag.names(data.cluster)
                                            && world.aws
                                                    .inGroup()
                                                    .anyMatch(other -> other.hasData(it -> tag.names(it.cluster)))));
        }

        private Optional<SimulatedEtcd> taggedLeader() {
            return world.etcd.processes().stream()
                    .filter(it -> it.leads()
                            && world.etcd.healthy(it)
                            && world.isOfGroup(it)
                            && world.aws.isTagged(tag -> tag.names(it.disk.cluster)))
                    .findFirst();
        }

        private boolean excuses(Program program, long since) {
            return world.excusedBy.unknownDataDirectory()
                    || world.excusedBy.beingOutside(program.machine)
                    || taggedLeader()
                            .filter(leader -> excusesMissing(leader, program, since))
                            .isPresent()
                    || world.excusedBy.pause(program, since)
                    || world.excuses(Excuse.AWS_UNREACHABLE, world.calls.awsFailedSince(since))
                    || world.excuses(
                            Excuse.SHUTDOWN_OF_OTHER_CLUSTER,
                            !world.aws.heldFor(MAX_AGE, group -> group.desiredCapacity() > 0))
                    || world.excusedBy.wrongAwsAnswer();
        }

        private boolean excusesMissing(SimulatedEtcd leader, Program program, long since) {
            return world.excuses(
                            Excuse.RECENT_CHANGE,
                            electedAt.getOrDefault(leader.disk.cluster, Long.MIN_VALUE) >= since - MAX_AGE
                                    || leader.state()
                                                    .countVoters(it ->
                                                            world.recent.hasChanged(it.id(), program.machine, since))
                                            > 0
                                    || !world.aws.wasTaggedFor(
                                            world.time.now() - since + MAX_AGE, tag -> tag.names(leader.disk.cluster)))
                    || world.excusedBy.lostProbe(program, since)
                    || world.excuses(
                            Excuse.LOST_PROBE, !world.network.connected(program.machine.address, leader.address()));
        }
    }

    /** A round in which two instances answer as the same member reports several clusters. */
    static final class EqualIdsAreReported extends Invariant {
        @Override
        public void round(Program program, RoundResult round) {
            List<Identity> answers = round.observation().stream()
                    .flatMap(EqualIdsAreReported::answers)
                    .toList();
            if (Set.copyOf(answers).size() < answers.size()
                    && round.conditions().stream().noneMatch(it -> it.kind() == Finding.Kind.SEVERAL_CLUSTERS)) {
                throw violated(program + " takes two instances for one member");
            }
        }

        private static Stream<Identity> answers(Observation seen) {
            return Stream.concat(
                            Stream.of(seen.self().address()),
                            seen.otherInstances().flatMap(it -> it.address().stream()))
                    .distinct()
                    .flatMap(address -> seen.peers().get(address) instanceof PeerState.Serving etcd
                            ? Stream.of(new Identity(etcd.self(), etcd.cluster()))
                            : Stream.empty());
        }
    }

    /** No etcd starts with a quota below the size of the database, while its cluster accepts writes. */
    final class NoStartStopsWrites extends Invariant {
        @Override
        public void launches(SimulatedInstance machine) {
            if (machine.etcdVariables.containsKey(UnitFaults.QUOTA)
                    && world.leader().isPresent()
                    && !world.api.fullSince(world.time.now() - MAX_AGE)) {
                throw violated(machine + " starts with a quota that stops all writes");
            }
        }
    }
}
