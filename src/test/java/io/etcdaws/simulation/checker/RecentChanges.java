package io.etcdaws.simulation.checker;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.program.Program;
import io.etcdaws.simulation.time.VirtualTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Remembers what each fault has changed, and when. {@link Excuse#RECENT_CHANGE} needs a change that explains the broken promise. */
public final class RecentChanges {
    /** An etcd has ended, or was frozen or thawed. {@code served} says whether its clients could notice that. */
    private record Interruption(SimulatedEtcd process, boolean served, long at) {}

    private final Simulation world;
    private final List<Interruption> interruptions = new ArrayList<>();
    private final Map<Program, ScalingGroup> lastAnswers = new HashMap<>();
    private final Map<MemberId, Long> spoiledAt = new HashMap<>();
    private long operatorActedAt = VirtualTime.NEVER;

    public RecentChanges(Simulation world) {
        this.world = world;
    }

    /** Call it before the process is frozen, and after it is thawed. */
    public void interrupted(SimulatedEtcd process) {
        interruptions.add(new Interruption(process, process.serves(), world.time.now()));
    }

    public void valuesChanged(MemberId member) {
        spoiledAt.put(member, world.time.now());
    }

    public void operatorChangedMembers() {
        operatorActedAt = world.time.now();
    }

    public void awsAnswered(Program program, ScalingGroup answer) {
        lastAnswers.put(program, answer);
    }

    /** Whether AWS has answered a one-shot run that has not ended yet. */
    public boolean isAboutToStart(SimulatedInstance machine) {
        return machine.programs.stream().anyMatch(it -> !it.isPeriodic() && lastAnswers.containsKey(it));
    }

    boolean hasChangedValues(MemberId member, long since) {
        return spoiledAt.getOrDefault(member, VirtualTime.NEVER) >= since;
    }

    boolean hasOperatorChangedMembers(long since) {
        return operatorActedAt >= since;
    }

    /** Whether a member has ceased or begun to answer the node that sent a change, or the leader that committed it. */
    boolean hasChanged(MemberId member, InFlight flight, SimulatedEtcd leader) {
        return hasChanged(member, flight.machine(), flight.blindSince())
                || hasChanged(member, leader.machine, flight.blindSince());
    }

    /** Whether a member has ceased or begun to answer a machine. */
    boolean hasChanged(MemberId member, SimulatedInstance seenFrom, long since) {
        return wasInterrupted(since, it -> it.served && it.process.self().equals(member))
                || world.etcd
                        .processesOf(member)
                        .anyMatch(it -> world.network.since(seenFrom.address, it.address()) >= since);
    }

    /** Whether any etcd at an address has ceased or begun to answer a machine, also if it is still forming a cluster. */
    boolean hasChanged(HostAddress host, SimulatedInstance seenFrom, long since) {
        return wasInterrupted(since, it -> it.process.address().equals(host))
                || world.network.since(seenFrom.address, host) >= since;
    }

    private boolean wasInterrupted(long since, Predicate<Interruption> which) {
        return interruptions.stream().filter(it -> it.at >= since).anyMatch(which);
    }

    /** Whether the last answer of AWS to a program on this machine had such a tag. */
    boolean wasLastTold(SimulatedInstance machine, Predicate<ClusterTag> which) {
        return machine.programs.stream()
                .flatMap(it -> Optional.ofNullable(lastAnswers.get(it)).flatMap(ScalingGroup::clusterTag).stream())
                .anyMatch(which);
    }
}
