package io.etcdaws.simulation;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.Until;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.checker.Excuse;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.RestoreRun;
import java.util.List;
import java.util.Optional;

/** Models an operator who fixes the problems that the program reports but cannot fix. Each repair but a restore counts as an excuse. */
public final class Operator {
    /** In milliseconds: the least time before a restore, and between two attempts. */
    private static final long TO_REACT = 20_000;

    private final Simulation world;
    private long busyUntil;
    private int attempts;
    private String lastFailure = "";

    Operator(Simulation world) {
        this.world = world;
    }

    public void staysBusyFor(long millis) {
        busyUntil = Math.max(busyUntil, world.time.now() + millis);
    }

    public void reads(String failureOfRestore) {
        lastFailure = failureOfRestore;
    }

    boolean isBusy() {
        return world.time.now() <= busyUntil || world.aws.inGroup().anyMatch(it -> it.restore != null);
    }

    /** Follows the runbook after all faults have stopped: finishes an interrupted restore, or restores the latest data on any node. */
    void restoreLostCluster() {
        if (!world.quiet || world.comeback.isPending()) {
            return;
        }
        if (isBusy()) {
            staysBusyFor(0);
        }
        if (world.time.now() < Math.max(busyUntil, world.plan.quietAt()) + TO_REACT || !world.recovery.needsRestore()) {
            return;
        }

        List<SimulatedInstance> nodes =
                world.aws.inGroup().filter(SimulatedInstance::runs).toList();
        Optional<InstanceId> begunOn =
                world.aws.tag.flatMap(ClusterTag::restore).map(ClusterTag.PendingRestore::on);
        if (!nodes.isEmpty()) {
            if (attempts++ > 0) {
                terminateOldMembersOutside();
                terminateFailedHardware();
            }
            RestoreRun.latest(
                    world,
                    begunOn.flatMap(world.aws::machine)
                            .filter(nodes::contains)
                            .orElseGet(() -> nodes.get(world.random.nextInt(nodes.size()))));
        }
        staysBusyFor(0);
    }

    /** Follows the advice of a restore to terminate an instance that cannot come back. */
    private void terminateFailedHardware() {
        world.machines().stream()
                .filter(it -> it.impaired && !it.state.terminal() && lastFailure.contains(it.id.value()))
                .forEach(world.aws::terminate);
    }

    /** A restore refuses while they could bring the old cluster back. It cannot see whether they still have data. */
    private void terminateOldMembersOutside() {
        world.machines().stream()
                .filter(it -> (it.data != null || !it.isWarm() || lastFailure.contains(it.id.value()))
                        && !it.state.terminal()
                        && world.excusedBy.beingOutside(it))
                .forEach(world.aws::terminate);
    }

    void react(SimulatedInstance machine, Decision decision, List<Finding> conditions) {
        if (decision.reason().rule() == Rule.JOIN_CLUSTER && world.time.now() > world.plan.quietAt() + 60_000) {
            terminateDetachedWithOldData();
        }
        boolean stuck = (machine.data != null && machine.data.isRolledBack() && machine.etcd == null)
                || decision instanceof Refuse
                // Without --once, the service manager starts a second cluster again after each stop.
                || (decision.reason().rule() == Rule.REFUSE_SECOND_CLUSTER && !world.plan.decidesStarts())
                || (decision instanceof Wait wait && wait.until() == Until.SAFE)
                || conditions.stream().anyMatch(condition -> condition.kind() == Finding.Kind.VOID_BOOTSTRAP)
                || !world.plan.dataSeen();
        if (!stuck || world.time.now() <= world.plan.quietAt() + 20_000) {
            return;
        }
        if (world.excuses(
                Excuse.MAJORITY_LOST,
                world.recovery.isAllLost() && !world.recovery.needsRestore() && machine.givenUp.isEmpty())) {
            String cluster = world.aws.tag.orElseThrow().cluster();
            world.note("operator", "gives up cluster " + cluster + " on " + machine.id);
            machine.givenUp = Optional.of(cluster);
            List.copyOf(machine.programs).forEach(world::stop);
            world.restart(machine, 1_000);
            world.startEtcdLater(machine);
        }

        if (world.time.now() > world.plan.quietAt() + 120_000) {
            if (world.leader().isEmpty()) {
                world.aws.inGroup().toList().forEach(this::stopIfGivenUp);
            } else if (decision.reason().rule() == Rule.SET_ASIDE_OLD_DATA) {
                keepIfGivenUp(world.leader().orElseThrow().disk.cluster);
            }
        }

        if (machine.restore != null) {
            return;
        }

        if (machine.data != null && isForeign(machine, machine.data)) {
            world.note(
                    "operator", "stops etcd on " + machine.id + ", moves its data away, and starts the program anew");
            machine.data = null;
            world.reboot(machine);
        }
    }

    /** Follows the advice for a cluster that serves again: removes {@code --force-empty-cluster}, and sets the tag. */
    private void keepIfGivenUp(ClusterId serving) {
        if (world.excuses(
                Excuse.GIVEN_UP_CLUSTER_RETURNS, world.aws.isTagged(tag -> tag.forming() && tag.replaces(serving)))) {
            world.note("operator", "keeps cluster " + serving);
            world.aws.tag(serving.toString());
            for (SimulatedInstance machine :
                    world.aws.inGroup().filter(it -> it.givenUp.isPresent()).toList()) {
                machine.givenUp = Optional.empty();
                machine.periodic().forEach(world::stop);
                world.restart(machine, 1_000);
            }
        }
    }

    /** Follows the same advice for a member that returns without a quorum: keeps the new cluster, and stops etcd on that member. */
    private void stopIfGivenUp(SimulatedInstance machine) {
        SimulatedEtcd returned = machine.etcd;
        if (returned != null
                && world.excuses(
                        Excuse.GIVEN_UP_CLUSTER_RETURNS,
                        world.aws.isTagged(tag -> tag.forming() && tag.replaces(returned.disk.cluster)))) {
            stopEtcdUntil(machine, world.time.now() + TO_REACT);
        }
    }

    void stopEtcdUntil(SimulatedInstance machine, long time) {
        world.note("operator", "stops etcd on " + machine.id);
        machine.etcdDisabledUntil = Math.max(machine.etcdDisabledUntil, time);
        machine.programs.stream().filter(it -> !it.isPeriodic()).toList().forEach(world::stop);
        SimulatedEtcd process = machine.etcd;
        if (process != null) {
            world.disturbed(process);
            world.etcd.kill(process);
            world.startEtcdLater(machine);
        }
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

    /** Whether a machine's data is a copy, was rolled back, or belongs to no member of the serving cluster. */
    private boolean isForeign(SimulatedInstance machine, DataDisk data) {
        Optional<DataDisk> leading = world.leader().map(leader -> leader.disk);
        return world.excuses(
                        Excuse.ROLLED_BACK_DISK,
                        data.isRolledBack()
                                && leading.isPresent()
                                && (!world.plan.hasPackagedUnits()
                                        || world.time.now() > world.plan.quietAt() + 120_000))
                || world.excuses(Excuse.COPY_STAYS_DOWN, machine.holdsCopy())
                || world.excuses(
                        Excuse.DATA_OF_OTHER_CLUSTER,
                        leading.filter(it -> !it.cluster.equals(data.cluster)).isPresent())
                || (leading.filter(it -> !it.lists(data.self)).isPresent() && world.excusedBy.unexaminedData());
    }
}
