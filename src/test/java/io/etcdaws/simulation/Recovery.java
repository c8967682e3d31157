package io.etcdaws.simulation;

import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Decision.Wait;
import io.etcdaws.membership.Instance;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.Rule;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.reconcile.Round;
import io.etcdaws.simulation.Step.Kind;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Whether the group can still recover by itself. What needs an operator is no violation, but only if the faults alone caused it.
 */
final class Recovery {
    private final Simulation world;
    private final Set<Kind> diskFaults = EnumSet.noneOf(Kind.class);

    Recovery(Simulation world) {
        this.world = world;
    }

    /** Notes that a disk was lost, copied or set back. A fault that is only planned excuses nothing. */
    void struck(Kind diskFault) {
        diskFaults.add(diskFault);
    }

    /**
     * Whether faults took so many machines or disks that no cluster can have quorum again without the operator. On a machine
     * that the group does not hold nobody starts etcd.
     */
    private boolean dataWereLost() {
        Optional<Entry> latest = Entry.newest(disksThatRun().filter(disk -> !world.aws.isGivenUp(disk.cluster)))
                .or(() -> Entry.newest(disksThatRun()))
                .or(() -> Entry.newest(disks(world.machines())));
        if (latest.isEmpty()) {
            // Whoever has seen members of a cluster forms none.
            return programsOfTheGroup().anyMatch(Recovery::hasSeenCluster);
        }
        List<Member> voters = latest.get().state().voters();
        long left = voters.stream()
                .filter(voter -> world.machines().stream()
                        .filter(machine -> machine.runs() && (machine.inGroup || machine.etcd != null))
                        .anyMatch(machine -> isIntact(machine, voter) || mayStart(machine, voter)))
                .count();
        return left < ClusterView.quorumOf(voters.size());
    }

    private Stream<Program> programsOfTheGroup() {
        return world.aws.machines().stream()
                .filter(machine -> machine.inGroup)
                .flatMap(machine -> machine.periodic().stream());
    }

    private static boolean hasSeenCluster(Program program) {
        return Optional.ofNullable(program.last)
                .flatMap(Round::observation)
                .flatMap(seen -> seen.continuity().clusterSeen())
                .isPresent();
    }

    /** Whether a machine has a member's data, as it has written them. A copy of another one's never starts. */
    private static boolean isIntact(SimulatedInstance machine, Member member) {
        return machine.data != null
                && machine.data.self.equals(member.id())
                && !machine.data.rolledBack
                && !machine.holdsCopy();
    }

    /**
     * Whether a machine may yet start a member for the first time. Another that is left must know of it, and so let it join: the leader
     * that committed the addition may be gone.
     */
    private boolean mayStart(SimulatedInstance machine, Member member) {
        return machine.data == null
                && machine.inGroup
                // Periodic mode lets no terminating node join.
                && (world.plan.decidesStarts() || !machine.lifecycle.startsWith("Terminating"))
                && !member.started()
                && (member.name().isEmpty() || member.name().equals(machine.id.value()))
                && member.isAt(machine.address)
                && world.machines().stream()
                        .anyMatch(other ->
                                !other.state.terminal() && other.data != null && other.data.lists(member.id()));
    }

    /** Whether something was done after which only an operator can help, who would have to be told what is on the disks. */
    boolean needsOperator() {
        return diskLostUnseen()
                || movedAmongOthers()
                || learnerInNobodysWay()
                || emptyMember()
                || allOutside()
                || firstListIsVoid()
                || unseenDataIsHeld()
                || witnessWaits()
                || strangerIsGone()
                || dataWereLost();
    }

    /** A member is listed at its old address, and other faults may have taken the voters that could correct that. */
    private boolean movedAmongOthers() {
        return world.plan.steps().size() > 1
                && world.aws.machines().stream()
                        .flatMap(machine -> machine.oldAddresses.stream())
                        .anyMatch(old -> disksThatRun()
                                .flatMap(disk -> disk.members().stream())
                                .anyMatch(member -> member.isAt(old)));
    }

    /** A disk was set back: its member has forgotten what it acknowledged, and nobody can know. */
    boolean diskRolledBack() {
        return diskFaults.contains(Kind.ROLL_BACK_DISK);
    }

    /**
     * One-shot runs alone leave no mark on the group. So an answer of AWS that lacks instances, unseen data, or an etcd that does not start
     * for long, because the disk is full or the program hangs, can hide a cluster.
     */
    boolean hiddenFromOneShots() {
        return world.plan.mode() == Mode.ONCE
                && world.aws.mark.isEmpty()
                && (dataUnseen()
                        || world.plan.has(Kind.FULL_DISK, Kind.PAUSE, Kind.PAUSE_MACHINE)
                        || !world.weather.awsIsHonest());
    }

    /** A disk was lost, copied or set back where the program may not look at it. */
    boolean diskLostUnseen() {
        return !world.plan.dataSeen() && !diskFaults.isEmpty();
    }

    /** A cluster all of whose data is on machines that the group does not hold: from within the group nobody sees it. */
    private boolean allOutside() {
        return world.leader()
                .map(leading -> world.etcd.processes().stream()
                        .noneMatch(process -> process.machine.inGroup
                                && process.disk.cluster.equals(leading.disk.cluster)
                                && leading.disk.lists(process.self())))
                .orElseGet(() -> world.aws
                        .mark
                        .filter(mark -> world.aws.machines().stream()
                                .noneMatch(machine -> machine.inGroup
                                        && machine.data != null
                                        && mark.names(machine.data.cluster)
                                        && isListed(machine.data)))
                        .isPresent());
    }

    /** Whether the data are a member's, by the newest list that is left: those of a removed one must not be used again. */
    boolean isListed(DataDisk data) {
        return newestEntry(data.cluster)
                .filter(newest -> newest.state().find(data.self).isEmpty())
                .isEmpty();
    }

    /** A terminating node has written a peers file, and cannot see whether etcd has made data with it. No cluster may form beside it. */
    private boolean unseenDataIsHeld() {
        return dataUnseen()
                && world.leader().isEmpty()
                && world.aws.machines().stream()
                        .anyMatch(machine -> machine.runs()
                                && machine.lifecycle.equals("Terminating:Wait")
                                && machine.peersFile != null);
    }

    /** No cluster serves, and a program waits for members of one that it has seen. */
    private boolean witnessWaits() {
        return world.leader().isEmpty()
                && programsOfTheGroup()
                        .filter(Recovery::hasSeenCluster)
                        .flatMap(program -> program.decision().stream())
                        .anyMatch(decision ->
                                decision instanceof Wait && decision.reason().rule() == Rule.FORM_NEW_CLUSTER);
    }

    /** Whether no cluster serves, although all faults have stopped and one could. */
    boolean isDueToServe() {
        return world.quiet
                && world.leader().isEmpty()
                && isQuorumIntact()
                && !diskLostUnseen()
                // Nodes that cannot see their data may have begun to form another cluster.
                && !(dataUnseen() && firstListIsVoid());
    }

    /** Whether a quorum of a cluster's voters have their data, as it was, on machines of the group that run. */
    private boolean isQuorumIntact() {
        Optional<Entry> latest =
                Entry.newest(disksThatRun().filter(disk -> disk.decided() && !world.strays.contains(disk.cluster)));
        if (latest.isEmpty() || world.aws.isGivenUp(latest.get().state().cluster())) {
            return false;
        }
        List<Member> voters = latest.get().state().voters();
        long intact = voters.stream()
                .filter(voter -> world.aws.machines().stream()
                        .anyMatch(machine -> machine.runs()
                                && machine.inGroup
                                && isIntact(machine, voter)
                                && !hasBegunAgain(machine)))
                .count();
        return intact >= ClusterView.quorumOf(voters.size());
    }

    /** Without a mark, a node that has lost its disk may form the cluster again, with the same ids and none of the data. */
    private boolean hasBegunAgain(SimulatedInstance machine) {
        return diskFaults.contains(Kind.LOSE_DISK)
                && world.aws.mark.isEmpty()
                && machine.data != null
                && !machine.data.decided();
    }

    /** Only these know who the voters are: a leader may end before it has told the others of its last change. */
    private Stream<DataDisk> disksThatRun() {
        return disks(
                world.aws.machines().stream().filter(SimulatedInstance::runs).toList());
    }

    private static Stream<DataDisk> disks(Collection<SimulatedInstance> machines) {
        return machines.stream().flatMap(machine -> Stream.ofNullable(machine.data));
    }

    /** The newest entry of a cluster that is known to be committed, on whatever disk. */
    Optional<Entry> newestEntry(ClusterId cluster) {
        return Entry.newest(disks(world.machines()).filter(disk -> disk.cluster.equals(cluster)));
    }

    /**
     * No cluster serves, and no machine has data of the one that the mark names: its nodes form no other, and wait. A member that was
     * cut off before the first election has no data either.
     */
    boolean isAllLost() {
        return world.leader().isEmpty()
                && world.aws
                        .mark
                        .filter(mark -> !mark.forming()
                                && world.machines().stream()
                                        .noneMatch(machine -> !machine.state.terminal()
                                                && machine.data != null
                                                && machine.data.last != null
                                                && machine.data.last.before() != null
                                                && mark.names(machine.data.cluster)))
                        .isPresent();
    }

    /** A dead member whose name and address lead to no instance is somebody else's, as far as the program can know. */
    private boolean strangerIsGone() {
        return world.plan.named()
                && world.leader().stream()
                        .flatMap(process -> process.disk.members().stream())
                        .filter(member -> InstanceId.fromName(member.name()).isEmpty())
                        .anyMatch(member -> world.etcd.processes().stream()
                                .noneMatch(process -> process.self().equals(member.id())));
    }

    /**
     * Whether a node may have data that nobody sees: where the data directory is not named, before its etcd has started, as long as
     * there is no mark.
     */
    boolean dataUnseen() {
        return !world.plan.dataSeen() && world.aws.mark.isEmpty();
    }

    /**
     * Nodes have started with a first list that cannot form a cluster any more: others have started with another one, or too few of
     * its instances are left. The program says so, and an operator must say that such a node's data count for nothing.
     */
    private boolean firstListIsVoid() {
        List<DataDisk> waiting = world.etcd.processes().stream()
                .map(process -> process.disk)
                .filter(disk -> !disk.decided())
                .toList();
        return world.leader().isEmpty()
                && (waiting.stream().map(disk -> disk.cluster).distinct().count() > 1
                        || waiting.stream().anyMatch(disk -> !canStillForm(disk)));
    }

    private boolean canStillForm(DataDisk disk) {
        List<Member> first = disk.members();
        long left = first.stream()
                .filter(member -> world.aws.group().expected().stream()
                        .anyMatch(instance ->
                                instance.address().filter(member::isAt).isPresent()))
                .count();
        return left >= ClusterView.quorumOf(first.size());
    }

    /**
     * A member that the list calls "never started" although it has run: a voter lost its disk before it told its client URL, or a
     * disk was set back to before that.
     */
    private boolean emptyMember() {
        return (world.panicked || diskRolledBack())
                && world.leader().stream()
                        .flatMap(process -> process.disk.members().stream())
                        .anyMatch(member -> !member.started() && (member.voter() || diskRolledBack()));
    }

    /** A learner that serves outside of the group is not promoted, and stays as long as every instance of the group has a member. */
    private boolean learnerInNobodysWay() {
        boolean outside = world.etcd.processes().stream()
                .anyMatch(process -> process.own().filter(Member::learner).isPresent() && !process.machine.inGroup);
        return outside && world.aws.group().expected().stream().allMatch(this::hasMember);
    }

    private boolean hasMember(Instance instance) {
        EtcdProcess process = world.aws.machine(instance.id()).orElseThrow().etcd;
        return process != null
                && world.leader()
                        .filter(leading -> leading.disk.lists(process.self()))
                        .isPresent();
    }
}
