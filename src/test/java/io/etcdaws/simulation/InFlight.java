package io.etcdaws.simulation;

import io.etcdaws.model.Address;
import io.etcdaws.model.MembershipChange;

/** A change of the membership that a copy of the program has sent. */
record InFlight(Program program, MembershipChange change, Address via, long sentAt) {
    SimulatedInstance machine() {
        return program.machine;
    }

    /** The program may not have known of events since this moment. */
    long blindSince() {
        return sentAt - Invariant.MAX_AGE;
    }

    /**
     * The earliest time at which the program may have observed the group and its own etcd. It does so once per round,
     * and lost messages make rounds long.
     */
    long observedSince() {
        return Math.min(blindSince(), program.roundBegan);
    }

    @Override
    public String toString() {
        return program + ": " + change + " via " + via;
    }
}
