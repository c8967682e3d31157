package io.etcdaws.simulation.checker;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.Program;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Whenever the quorum is lost, no wait of the program has caused that. This is the opposite of {@link NoStepHasCostTheQuorum}: it asks whether a
 * safe change was possible for several rounds, and whether the cluster would have a quorum now with that change.
 *
 * <p>These changes are safe: the removal of a voter whose instance is terminated, or terminates while its etcd stays down, and the promotion of a
 * learner that others reach, and that has never crashed. After a removal, a successor that waits would have joined.
 */
public final class NoWaitHasCostTheQuorum extends Invariant {
    private static final int SEVERAL_ROUNDS = 4;

    /** In milliseconds: for how long those rounds must have lasted. */
    private static final long PATIENCE = 3 * Program.INTERVAL.toMillis();

    /** The program could change this member. */
    private record Chance(Program program, MemberId member) {}

    /** The rounds in which it has not. */
    private record Missed(long first, long last, int rounds) {}

    private final Simulation world;
    private final Map<Chance, Missed> missed = new LinkedHashMap<>();
    private final Map<MemberId, SimulatedEtcd> firstProcess = new HashMap<>();
    private Optional<ClusterState> latest = Optional.empty();

    public NoWaitHasCostTheQuorum(Simulation world) {
        this.world = world;
    }

    @Override
    public void ready(SimulatedEtcd process) {
        firstProcess.putIfAbsent(process.self(), process);
    }

    @Override
    public void committed(SimulatedEtcd leader, Entry entry) {
        if (world.isOfGroup(leader)) {
            latest = Optional.of(entry.state());
        }
    }

    /** A round counts if it has seen the quorum, and if no fault has kept it from seeing the rest. */
    @Override
    public void round(Program program, RoundResult round) {
        ClusterState state = latest.orElse(null);
        if (state == null
                || !program.isPeriodic()
                || round.observation().filter(seen -> seen.clusters().serves()).isEmpty()
                || round.decision()
                        .filter(it -> !(it instanceof Decision.ChangeMembership))
                        .isEmpty()
                || !world.calls.awsIsAccurate()
                || program.missedSince(program.roundBegan)) {
            return;
        }
        long now = world.time.now();
        state.members().stream()
                .map(member -> new Chance(program, member.id()))
                .filter(chance -> isSafe(chance, state))
                .forEach(chance -> missed.merge(
                        chance,
                        new Missed(now, now, 1),
                        (known, _) -> new Missed(known.first(), now, known.rounds() + 1)));
    }

    /** Whether it is this program's turn to make a safe change. An operator's pause, and wrong values, are reasons to wait. */
    private boolean isSafe(Chance chance, ClusterState state) {
        Member member = state.find(chance.member()).orElse(null);
        SimulatedInstance node = chance.program().machine;
        if (member == null || world.handWork.pausedUntil > world.time.now() || world.badData.hasChangedValues()) {
            return false;
        }
        if (node.hasDataOf(member.id())) {
            return member.voter()
                    && node.isLeaving()
                    && world.etcd.processesOf(member.id()).findAny().isEmpty();
        }
        boolean leads = node.etcd != null && node.etcd.leads() && node.inGroup && !node.isLeaving();
        return leads && (member.learner() ? isSound(member, node) : isTerminated(member));
    }

    private boolean isSound(Member learner, SimulatedInstance leader) {
        SimulatedEtcd process = firstProcess.get(learner.id());
        return process != null
                && process.machine.etcd == process
                && world.etcd.healthy(process)
                && process.machine.inGroup
                && !process.machine.isLeaving()
                && world.network.reachesPeerPort(leader.address, process.address());
    }

    private boolean isTerminated(Member voter) {
        return world.aws.machines().stream()
                .anyMatch(machine -> machine.state.terminal() && voter.name().equals(machine.id.value()));
    }

    /** Called once a second. */
    public void look() {
        ClusterState state = latest.orElse(null);
        if (state == null || missed.isEmpty()) {
            return;
        }
        missed.keySet()
                .removeIf(chance -> state.find(chance.member())
                        .filter(member -> member.learner()
                                ? isSound(member, chance.program().machine)
                                : world.etcd.processesOf(member.id()).findAny().isEmpty())
                        .isEmpty());
        if (!NoStepHasCostTheQuorum.hasQuorum(world, state.voters(), Optional.empty())) {
            missed.forEach((chance, rounds) -> judge(chance, rounds, state));
        }
    }

    private void judge(Chance chance, Missed rounds, ClusterState state) {
        Member member = state.find(chance.member()).orElseThrow();
        // Only time proves to a node that its own etcd stays down.
        long proof = chance.program().machine.hasDataOf(member.id()) ? NoStepHasCostTheQuorum.WARNS_FOR : 0;
        if (rounds.rounds() < SEVERAL_ROUNDS || rounds.last() - rounds.first() < proof + PATIENCE) {
            return;
        }
        List<Member> voters = new ArrayList<>(state.voters());
        if (!voters.remove(member)) {
            voters.add(member);
        }
        Optional<SimulatedInstance> successor = member.voter() ? findSuccessor(state, rounds) : Optional.empty();
        if (NoStepHasCostTheQuorum.hasQuorum(world, voters, successor)) {
            world.fail(violated("the quorum is lost, and the program on " + chance.program().machine.id
                    + " has waited since " + rounds.first() / 1000 + " s to "
                    + (member.voter() ? "remove " : "promote ") + member + ", which would have saved it"));
        }
    }

    private Optional<SimulatedInstance> findSuccessor(ClusterState state, Missed rounds) {
        return world.aws
                .inGroup()
                .filter(machine -> machine.runs() && !machine.isLeaving() && machine.brokenSetup.isEmpty())
                .filter(machine -> machine.bootedAt <= rounds.last() - PATIENCE)
                .filter(machine -> state.members().stream().noneMatch(member -> member.isAt(machine.address)))
                .findFirst();
    }
}
