package io.etcdaws.simulation.checker;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.program.Program;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A member that a program has just seen working is not removed for being unhealthy: neither a needed voter that the terminate hook holds,
 * nor a learner of the group. A stall has no excuse here, nor has a lost probe. Only a third failure without a lasting recovery may cost the member.
 */
public final class StallCostsNoMember extends Invariant {
    private final Simulation world;

    /** When a program's probes of a member began to fail. */
    private final Map<Program, Map<MemberId, Long>> failingSince = new HashMap<>();

    /** When each failure began, since the member last worked for the whole time of {@code remove-after}. */
    private final Map<Map.Entry<Program, MemberId>, List<Long>> failures = new HashMap<>();

    private final Map<Map.Entry<Program, MemberId>, MonotonicTime> worksSince = new HashMap<>();

    private final Map<SimulatedInstance, Long> inServiceAt = new HashMap<>();

    public StallCostsNoMember(Simulation world) {
        this.world = world;
    }

    @Override
    public void tick() {
        world.aws.machines().stream()
                .filter(machine -> machine.target.equals("InService"))
                .forEach(machine -> inServiceAt.put(machine, world.time.now()));
    }

    @Override
    public void round(Program program, RoundResult round) {
        Observation seen = round.observation().orElse(null);
        if (seen == null) {
            return;
        }
        Map<MemberId, Long> failing = failingSince.computeIfAbsent(program, _ -> new HashMap<>());
        seen.peers().values().stream()
                .flatMap(peer -> peer.reportedMembers().stream())
                .forEach(member -> failing.putIfAbsent(member.id(), program.roundBegan));
        seen.peers(PeerState.Serving.class).filter(PeerState.Serving::healthy).forEach(it -> failing.remove(it.self()));
        countFailures(program, seen, failing);

        if (round.decision().orElse(null) instanceof Decision.ChangeMembership made
                && made.change() instanceof Remove remove
                && remove.member().started()) {
            Long since = failing.get(remove.member().id());
            boolean brief = since != null && world.time.now() - since < Program.REMOVE_AFTER.toMillis();
            if (brief
                    && !flaps(program, remove.member())
                    && hasNoOtherReason(made, remove.member(), program.machine, seen)
                    && !world.excusedBy.wrongAwsAnswer()) {
                throw violated(program + " removes " + remove.member() + ", which may only have stalled: "
                        + made.reason().why());
            }
        }
    }

    private void countFailures(Program program, Observation seen, Map<MemberId, Long> failing) {
        failing.forEach((member, since) -> {
            worksSince.remove(Map.entry(program, member));
            List<Long> began = failures.computeIfAbsent(Map.entry(program, member), _ -> new ArrayList<>());
            if (!began.contains(since)) {
                began.add(since);
            }
        });
        seen.peers(PeerState.Serving.class).filter(PeerState.Serving::healthy).forEach(it -> {
            MonotonicTime since = worksSince.computeIfAbsent(Map.entry(program, it.self()), _ -> seen.now());
            if (seen.hasPassed(Program.REMOVE_AFTER, since)) {
                failures.remove(Map.entry(program, it.self()));
            }
        });
    }

    private boolean flaps(Program program, Member member) {
        List<Long> began = failures.getOrDefault(Map.entry(program, member.id()), List.of());
        return began.size() >= 3 && world.time.now() - began.getFirst() >= Program.REMOVE_AFTER.toMillis();
    }

    private boolean hasNoOtherReason(Decision made, Member member, SimulatedInstance machine, Observation seen) {
        if (member.learner()) {
            return made.reason().rule() == Rule.REMOVE_STUCK_LEARNER && seen.expects(member);
        }
        long otherVoters = seen.peers(PeerState.Serving.class)
                .filter(it -> it.healthy() && !it.learner())
                .filter(it -> world.etcd.processesOf(it.self()).noneMatch(process -> process.machine.isOnStandby()))
                .count();
        return made.reason().rule() == Rule.LEAVE_CLUSTER
                && machine.hasDataOf(member.id())
                && !machine.interrupted
                && world.hooks.holds(machine, LifecycleTransition.TERMINATING)
                && otherVoters * world.aws.weight() < seen.group().desiredCapacity()
                && world.time.now() - inServiceAt.getOrDefault(machine, 0L) < Program.REPLACE_TIMEOUT.toMillis();
    }
}
