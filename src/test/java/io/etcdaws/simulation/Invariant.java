package io.etcdaws.simulation;

import io.etcdaws.membership.ClusterId;
import io.etcdaws.reconcile.Round;

/** Something that must always hold. Told of what happens, it looks at the world and throws a {@link Violation}. */
abstract class Invariant {
    /** A leader has committed an entry. */
    void committed(EtcdProcess leader, Entry entry) {}

    /** The client that writes has been told that this entry is committed. */
    void acknowledged(Entry entry) {}

    /** A change of the membership by a copy of the program was committed. */
    void changed(EtcdProcess leader, Entry entry, InFlight flight) {}

    /** A member leads. */
    void elected(EtcdProcess leader) {}

    /** A member has begun to answer its clients. */
    void ready(EtcdProcess process) {}

    /** A copy of the program has sent a change of the membership. */
    void sent(InFlight flight) {}

    /** A copy of the program has put a peers file in place. */
    void wrote(Program program, String text) {}

    /** etcd is about to start on a machine. */
    void launches(SimulatedInstance machine) {}

    /** A copy of the program lets the group terminate its instance. */
    void released(Program program) {}

    /** The terminate hook of a machine expires, because nobody has extended it. */
    void expires(SimulatedInstance machine) {}

    /** A copy of the program ends the etcd on its machine. */
    void stops(SimulatedInstance machine) {}

    /** The data of a machine is set aside. */
    void setsAside(SimulatedInstance machine) {}

    /** A restored cluster is about to start. */
    void restores(ClusterId cluster, boolean replace, long markedAt) {}

    /** A round has ended. */
    void round(Program program, Round round) {}

    /** Some seconds have passed, whether or not a program runs. */
    void tick() {}

    /** The schedule is over. */
    void over() {}

    final Violation violated(String message) {
        return new Violation(getClass().getSimpleName(), message);
    }
}
