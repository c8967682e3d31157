package io.etcdaws.simulation.checker;

import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.program.Program;

/** The excuses that several invariants share. Each method counts, so ask only about a promise that is broken. */
public record CommonExcuses(Simulation world) {
    /** Whether the leader would reach that many voters without the failures that the sender of a change could not have seen. */
    boolean recentLossOfVoters(int needed, ClusterState state, InFlight flight, SimulatedEtcd leader) {
        int before = state.countVoters(
                it -> world.etcd.reaches(leader, it.id()) || world.recent.hasChanged(it.id(), flight, leader));
        int now = state.countVoters(it -> world.etcd.reaches(leader, it.id()));
        return world.excuses(
                Excuse.RECENT_CHANGE,
                (before >= needed && before > now) || world.recent.hasOperatorChangedMembers(flight.blindSince()));
    }

    /** Whether a member has ceased or begun to answer too late for the sender of a change to see it. */
    boolean recentChangeOf(MemberId member, InFlight flight, SimulatedEtcd leader) {
        return world.excuses(Excuse.RECENT_CHANGE, world.recent.hasChanged(member, flight, leader));
    }

    boolean lostProbe(Program program, long since) {
        return world.excuses(Excuse.LOST_PROBE, program.missedSince(since));
    }

    boolean pause(Program program, long since) {
        return world.excuses(Excuse.PAUSED_PROGRAM, program.pausedSince(since));
    }

    boolean wrongAwsAnswer() {
        return world.excuses(Excuse.WRONG_AWS_ANSWER, !world.calls.awsIsAccurate());
    }

    boolean unknownDataDirectory() {
        return world.excuses(Excuse.UNKNOWN_DATA_DIRECTORY, !world.plan.dataSeen());
    }

    public boolean unexaminedData() {
        return unknownDataDirectory() || world.excuses(Excuse.START_WITHOUT_ONCE, !world.plan.decidesStarts());
    }

    boolean unseenDiskFault(SimulatedInstance machine) {
        return world.diskFaults.touched(machine) && unknownDataDirectory();
    }

    boolean diskFaultThatTook(Entry entry) {
        return world.excuses(Excuse.ROLLED_BACK_DISK, world.diskFaults.rolledBackUnnoticed(entry))
                || (world.diskFaults.took(entry) && unknownDataDirectory());
    }

    boolean movedData(SimulatedInstance machine) {
        return world.excuses(
                Excuse.DATA_MOVED_AWAY,
                machine.hasData(data -> data.movedAway || data.movedBackAt > world.time.now() - Invariant.MAX_AGE));
    }

    public boolean beingOutside(SimulatedInstance machine) {
        return world.excuses(Excuse.OUTSIDE_THE_GROUP, !machine.inGroup);
    }
}
