package io.etcdaws.simulation;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.Until;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Condition;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.checker.Excuse;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.program.RestoreRun;
import java.util.List;
import java.util.Optional;

/** Models an operator who fixes the problems that the program reports but cannot fix. Each repair counts as an excuse. */
record Operator(Simulation world) {
    void react(SimulatedInstance machine, Decision decision, List<Condition> conditions) {
        if (decision.reason().rule() == Rule.JOIN_CLUSTER && world.time.now() > world.plan.quietAt() + 60_000) {
            terminateDetachedWithOldData();
        }
        boolean stuck = (machine.data != null && machine.data.rolledBack && machine.etcd == null)
                || decision instanceof Refuse
                // Without --once, the service manager starts a second cluster again after each stop.
                || (decision.reason().rule() == Rule.REFUSE_SECOND_CLUSTER && !world.plan.decidesStarts())
                || (decision instanceof Wait wait && wait.until() == Until.SAFE)
                || conditions.stream().anyMatch(condition -> condition.kind() == Condition.Kind.VOID_BOOTSTRAP)
                || !world.plan.dataSeen();
        if (!stuck || world.time.now() <= world.plan.quietAt() + 20_000) {
            return;
        }
        if (world.excuses(Excuse.MAJORITY_LOST, world.recovery.isAllLost() && machine.givenUp.isEmpty())) {
            String cluster = world.aws.tag.orElseThrow().cluster();
            world.note("operator", "gives up cluster " + cluster + " on " + machine.id);
            machine.givenUp = Optional.of(cluster);
            List.copyOf(machine.programs).forEach(world::stop);
            world.restart(machine, 1_000);
            world.startEtcdLater(machine);
        }
        if (decision.reason().rule() == Rule.SET_ASIDE_OLD_DATA) {
            keepClusterThatReturned();
        }
        if (machine.restore != null) {
            return;
        }
        if (world.excuses(Excuse.RESTORE_BROKEN_OFF, isRestoreBrokenOff(machine))) {
            RestoreRun.repeat(world, machine);
            return;
        }
        if (machine.data != null && isForeign(machine, machine.data)) {
            world.note(
                    "operator", "stops etcd on " + machine.id + ", moves its data away, and starts the program anew");
            machine.data = null;
            world.reboot(machine);
        }
    }

    private void keepClusterThatReturned() {
        world.leader()
                .map(leader -> leader.disk.cluster)
                .filter(world.aws::isGivenUp)
                .filter(cluster -> world.excuses(
                        Excuse.GIVEN_UP_CLUSTER_RETURNS,
                        world.aws.isTagged(tag -> tag.forming() && tag.restore().isEmpty())))
                .ifPresent(cluster -> {
                    world.note("operator", "keeps cluster " + cluster + " after all");
                    world.aws.machines().forEach(machine -> machine.givenUp = Optional.empty());
                    world.aws.tag(cluster.toString());
                });
    }

    /**
     * A detached instance cannot read the tag, so its replaced data starts. Waiting nodes ask the operator to
     * terminate it.
     */
    private void terminateDetachedWithOldData() {
        world.aws.machines().stream()
                .filter(machine -> machine.data != null && world.aws.isGivenUp(machine.data.cluster))
                .filter(machine -> !machine.state.terminal() && world.excusedBy.beingOutside(machine))
                .forEach(world.aws::terminate);
    }

    /** Whether the tag names an unfinished restore on this machine or on a lost instance. */
    private boolean isRestoreBrokenOff(SimulatedInstance machine) {
        Optional<InstanceId> on = world.aws.tag.flatMap(ClusterTag::restore).map(ClusterTag.PendingRestore::on);
        return on.isPresent()
                && world.aws
                        .inGroup()
                        .noneMatch(other -> other != machine && other.runs() && other.id.equals(on.get()));
    }

    /** Whether a machine's data is a copy, was rolled back, or belongs to no member of the serving cluster. */
    private boolean isForeign(SimulatedInstance machine, DataDisk data) {
        Optional<DataDisk> leading = world.leader().map(leader -> leader.disk);
        return world.excuses(Excuse.ROLLED_BACK_DISK, data.rolledBack)
                || world.excuses(Excuse.COPY_STAYS_DOWN, machine.holdsCopy())
                || world.excuses(
                        Excuse.DATA_OF_OTHER_CLUSTER,
                        leading.filter(it -> !it.cluster.equals(data.cluster)).isPresent())
                || (leading.filter(it -> !it.lists(data.self)).isPresent() && world.excusedBy.unexaminedData());
    }
}
