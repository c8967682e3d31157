package io.etcdaws.simulation.checker;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.program.Program;

/**
 * A property that must always hold. It receives events, checks the world, and throws a {@link Violation} on failure.
 */
public abstract class Invariant {
    /** The age that an observation may have at a decision. The program cannot know of more recent changes. */
    public static final long MAX_AGE = 4_500;

    /** A leader has committed an entry. */
    public void committed(SimulatedEtcd leader, Entry entry) {}

    /** The writing client has received the acknowledgement for this entry. */
    public void acknowledged(Entry entry) {}

    /** A membership change that the program sent was committed. */
    public void changed(SimulatedEtcd leader, Entry entry, InFlight flight) {}

    /** That change has removed a voter. */
    public void removedVoter(SimulatedEtcd leader, Entry entry, InFlight flight, Member voter) {}

    public void elected(SimulatedEtcd leader) {}

    /** A member has begun to answer its clients. */
    public void ready(SimulatedEtcd process) {}

    /** A copy of the program has sent a change of the membership. */
    public void sent(InFlight flight) {}

    /** A copy of the program has put a peers file in place. */
    public void wrote(Program program, String text) {}

    /** etcd is about to start on a machine. */
    public void launches(SimulatedInstance machine) {}

    /** A copy of the program lets the group terminate its instance. */
    public void released(Program program) {}

    /** Nobody has extended the terminate hook of a machine for {@code HookModel.HEARTBEAT_DUE}. */
    public void missesHeartbeat(SimulatedInstance machine) {}

    /** The terminate hook of a machine expires, because nobody has extended it. */
    public void expires(SimulatedInstance machine) {}

    /** A copy of the program stops the etcd on its machine. */
    public void stops(SimulatedInstance machine) {}

    /** The data of a machine is set aside. */
    public void setsAside(SimulatedInstance machine) {}

    /** A restored cluster is about to start. */
    public void restores(ClusterId cluster, boolean replace, long taggedAt) {}

    /** A member stops answering, because a copy of the program defragments it. */
    public void defragments(Program program, SimulatedEtcd process) {}

    /** A copy of the program asks etcd to transfer the leadership. */
    public void transfers(Program program) {}

    /** The store has a new file. */
    public void stored(String file) {}

    /** The program is about to delete a file in the store. */
    public void deletes(String file) {}

    public void round(Program program, RoundResult round) {}

    public void observed(Program program, Observation seen) {}

    /** Some seconds have passed, whether or not a program runs. */
    public void tick() {}

    /** Whether the schedule must go on, because what was promised has yet to happen. */
    public boolean isPending() {
        return false;
    }

    public void over() {}

    final Violation violated(String message) {
        return new Violation(getClass().getSimpleName(), message);
    }
}
