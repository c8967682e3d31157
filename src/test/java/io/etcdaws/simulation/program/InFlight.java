package io.etcdaws.simulation.program;

import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.checker.Invariant;

/** A change of the membership that a copy of the program has sent. */
public record InFlight(Program program, MembershipChange change, HostAddress via, long sentAt) {
    public SimulatedInstance machine() {
        return program.machine;
    }

    /** The program may not have known of events since this moment. */
    public long blindSince() {
        return sentAt - Invariant.MAX_AGE;
    }

    /**
     * The earliest time at which the program may have observed the group and its own etcd. It does so once per round,
     * and lost messages make rounds long.
     */
    public long observedSince() {
        return Math.min(blindSince(), program.roundBegan);
    }

    @Override
    public String toString() {
        return program + ": " + change + " via " + via;
    }
}
