package io.etcdaws.simulation;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.checker.Excuse;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.Program;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether the group can still recover by itself. Needing an operator is a violation unless the faults alone
 * caused it.
 */
public final class Recovery {
    private final Simulation world;

    Recovery(Simulation world) {
        this.world = world;
    }

    /**
     * Whether so many machines or disks were lost that no cluster can regain quorum without an operator. etcd is not
     * restarted on machines outside the group.
     */
    private boolean dataWereLost() {
        Optional<ClusterState> latest = newest(disksThatRun().filter(disk -> !world.aws.isGivenUp(disk.cluster)))
                .or(() -> newest(disksThatRun()))
                .or(() -> newest(disks(world.machines().stream())));
        if (latest.isEmpty()) {
            // A program that has seen members of a cluster does not form a new one.
            return programsOfTheGroup().anyMatch(Recovery::hasSeenCluster);
        }
        return !latest.get()
                .hasQuorumOf(voter -> world.machines().stream()
                        .filter(machine -> machine.runs() && (machine.inGroup || machine.etcd != null))
                        .anyMatch(machine -> isIntact(machine, voter) || mayStart(machine, voter)));
    }

    private Stream<Program> programsOfTheGroup() {
        return world.aws.inGroup().flatMap(machine -> machine.periodic().stream());
    }

    /** The members of the serving cluster. */
    private Stream<Member> members() {
        return world.leader().stream().flatMap(leader -> leader.disk.members().stream());
    }

    private static boolean hasSeenCluster(Program program) {
        return Optional.ofNullable(program.last)
                .flatMap(RoundResult::observation)
                .flatMap(seen -> seen.history().clusterSeen())
                .isPresent();
    }

    /** Whether a machine has a member's data intact. A copy does not count, because it never starts. */
    private boolean isIntact(SimulatedInstance machine, Member member) {
        return machine.hasData(data -> data.self.equals(member.id())
                        && !data.isRolledBack()
                        && !data.damaged
                        && !data.hasLostEntries()
                        && !hasEntryThatTheClusterLost(data))
                && !machine.holdsCopy();
    }

    /** After the rollback of another disk, a leader has committed other entries in its place. Such a member never follows again. */
    private boolean hasEntryThatTheClusterLost(DataDisk data) {
        Entry own = data.committed;
        return own != null
                && disksThatRun()
                        .filter(other -> other.cluster.equals(data.cluster))
                        .flatMap(other -> Stream.ofNullable(other.committed))
                        .filter(other -> other.term() > own.term())
                        .flatMap(other -> own.firstMissingIn(other).stream())
                        .anyMatch(world.diskFaults::rolledBackUnnoticed);
    }

    /**
     * Whether a machine can still start a member for the first time. A surviving member must list it, because the
     * leader that committed the addition may be gone.
     */
    private boolean mayStart(SimulatedInstance machine, Member member) {
        return machine.data == null
                && machine.inGroup
                // Nothing proves that a voter which was let start, and whose data is gone, has never voted.
                && !(machine.startNotes.containsKey(StartNote.Kind.FOUNDED)
                        && machine.directoryChanges != machine.changesAtFounding
                        && member.voter())
                // Periodic mode lets no terminating node join.
                && (world.plan.decidesStarts() || !machine.isLeaving())
                && !member.started()
                && (member.name().isEmpty() || member.name().equals(machine.id.value()))
                && member.isAt(machine.address)
                && world.survivingDisks().anyMatch(disk -> disk.lists(member.id()));
    }

    /** Whether the faults have left a state that only an operator can repair. */
    boolean needsOperator() {
        return whyOperatorIsNeeded().isPresent();
    }

    /** Whether a restore was interrupted, or the cluster is lost and has left data to restore. No excuse ends such a schedule. */
    boolean needsRestore() {
        if (!world.plan.hasPackagedUnits()) {
            return false;
        }
        boolean hasData = world.store.hasSnapshot()
                || world.aws
                        .inGroup()
                        .anyMatch(it ->
                                it.runs() && !it.holdsCopy() && it.hasData(data -> data.decided() && !data.damaged));
        boolean interrupted = world.aws.isTagged(tag -> tag.restore().isPresent());
        return (interrupted
                        && world.aws
                                .inGroup()
                                .anyMatch(it -> it.runs() && (it.unfinished.isPresent() || !it.setAside.isEmpty())))
                || (hasData
                        && (interrupted
                                || (world.leader().isEmpty()
                                        && (dataWereLost() || quorumNeedsShortLog() || isAllLost()))));
    }

    public Optional<Excuse> whyOperatorIsNeeded() {
        if (needsRestore()) {
            return Optional.empty();
        }
        boolean down = world.leader().isEmpty();
        return Excuse.FOUNDERS_GONE
                .when(down && initialClusterCannotForm())
                .or(() -> Excuse.MAJORITY_LOST.when(dataWereLost()))
                .or(() -> Excuse.FOUNDERS_GONE.when(down && foundersLackQuorum()))
                .or(() -> Excuse.SHORT_LOG.when(down && quorumNeedsShortLog()))
                .or(() -> Excuse.OUTSIDE_THE_GROUP.when(learnerServesOutside() || allOutside()))
                .or(() -> Excuse.LISTED_AS_UNSTARTED.when(listsMemberAsUnstarted()))
                .or(() -> Excuse.TOO_FEW_FOR_ROOT_VOLUME.when(tooFewToReplaceRootVolume()))
                .or(() -> Excuse.SEEN_CLUSTER_GONE.when(down && waitsForSeenCluster()))
                .or(() -> Excuse.MEMBER_WITH_DNS_NAME.when(foreignMemberIsDead()))
                .or(() -> Excuse.OLD_ADDRESS.when(listsOldAddress()))
                .or(() -> Excuse.UNKNOWN_DATA_DIRECTORY.when(diskLostUnseen() || (down && unseenDataIsHeld())))
                .or(() -> Excuse.COPY_STAYS_DOWN.when(copyWaitsForOperator()))
                .or(world.badData::whyOperatorIsNeeded);
    }

    /** The simulated operator only moves a copy away after a round of periodic mode. */
    private boolean copyWaitsForOperator() {
        return world.plan.has(Option.ONE_SHOT) && world.aws.inGroup().anyMatch(it -> it.runs() && it.holdsCopy());
    }

    /** A sound member with a short log waits for the others, and further faults have left too few of them. */
    private boolean quorumNeedsShortLog() {
        return disksThatRun().anyMatch(DataDisk::hasShortLog)
                && !isQuorumIntact(machine -> !machine.hasData(DataDisk::hasShortLog));
    }

    /** In a group of one or two, no member can reboot without costing the quorum. */
    private boolean tooFewToReplaceRootVolume() {
        return world.aws.group().expected().size() < 3
                && world.aws.inGroup().anyMatch(machine -> machine.lifecycle.equals("ReplacingRootVolume:Wait"));
    }

    /** A member is listed at its old address, and other faults may have disabled the voters that could correct it. */
    private boolean listsOldAddress() {
        return world.plan.steps().size() > 1
                && world.aws.machines().stream()
                        .flatMap(machine -> machine.oldAddresses.stream())
                        .anyMatch(old -> disksThatRun()
                                .flatMap(disk -> disk.members().stream())
                                .anyMatch(member -> member.isAt(old)));
    }

    /**
     * In a group without any tag, a cluster can stay hidden from one-shot runs. The cause may be a partial AWS answer,
     * unreadable data, or an etcd start delayed by a full disk or a hung program.
     */
    public boolean hiddenFromOneShots() {
        return world.plan.has(Option.ONE_SHOT)
                && world.aws.tag.isEmpty()
                && world.aws.founders.isEmpty()
                && (dataUnseen()
                        || world.plan.has(Kind.FULL_DISK, Kind.PAUSE, Kind.PAUSE_MACHINE)
                        || !world.calls.awsIsAccurate());
    }

    /** Whether a node whose unreadable disk was lost, copied or rolled back has not recovered from that. */
    private boolean diskLostUnseen() {
        return !world.plan.dataSeen()
                && (world.aws
                                .inGroup()
                                .filter(it -> it.runs() && world.diskFaults.touched(it))
                                .anyMatch(it -> it.etcd == null
                                        || it.etcd.disk.original != null
                                        || !world.etcd.healthy(it.etcd))
                        || members()
                                .anyMatch(it -> world.diskFaults.touched(it.id())
                                        && world.etcd.processesOf(it.id()).noneMatch(world.etcd::healthy)));
    }

    /** Whether all of a cluster's data is on machines outside the group, where no node can see it. */
    private boolean allOutside() {
        DataDisk leader = world.leader().map(process -> process.disk).orElse(null);
        if (leader == null) {
            return world.aws.isTagged(
                    tag -> disks(world.aws.inGroup()).noneMatch(data -> tag.names(data.cluster) && isListed(data)));
        }
        return !world.etcd.anyProcess(
                it -> it.machine.inGroup && it.disk.cluster.equals(leader.cluster) && leader.lists(it.self()));
    }

    /** Whether the newest surviving list contains the data's member. A removed member's data must not be reused. */
    public boolean isListed(DataDisk data) {
        return newestState(data.cluster)
                .filter(newest -> newest.find(data.self).isEmpty())
                .isEmpty();
    }

    /**
     * A terminating node has written a peers file, and cannot see whether etcd has made data with it. No cluster may
     * form beside it.
     */
    private boolean unseenDataIsHeld() {
        return dataUnseen()
                && world.aws.machines().stream()
                        .anyMatch(machine -> machine.runs()
                                && machine.lifecycle.equals("Terminating:Wait")
                                && machine.peersFile != null);
    }

    /** A program waits for members of one that it has seen. */
    private boolean waitsForSeenCluster() {
        return programsOfTheGroup()
                .filter(Recovery::hasSeenCluster)
                .flatMap(program -> program.decision().stream())
                .anyMatch(decision ->
                        decision instanceof Wait && decision.reason().rule() == Rule.FORM_NEW_CLUSTER);
    }

    /** Whether no cluster serves, although all faults have stopped and one could. */
    boolean isDueToServe() {
        return isIntactQuorumDown() && whyIntactQuorumIsDown().isEmpty();
    }

    public boolean isIntactQuorumDown() {
        return world.quiet && world.leader().isEmpty() && isQuorumIntact(_ -> true);
    }

    /** Whether the group differs from its cluster in a way that only periodic mode repairs. */
    public boolean needsPeriodicMode() {
        return world.aws
                        .inGroup()
                        .anyMatch(it -> it.isLeaving()
                                || it.notice().isPresent()
                                || it.hasData(data ->
                                        BadData.isBad(data) || data.lacksAcknowledgedEntries() || !isListed(data)))
                || world.aws.machines().stream().anyMatch(it -> it.runs() && it.isWarm())
                // Other invariants judge how a second cluster has formed. Only periodic mode reports it.
                || world.etcd.processes().stream()
                                .filter(it -> it.machine.inGroup)
                                .map(it -> it.disk.cluster)
                                .distinct()
                                .count()
                        > 1
                || members()
                        .anyMatch(member -> member.learner()
                                || world.aws.inGroup().noneMatch(it -> it.runs() && member.isAt(it.address)));
    }

    public Optional<Excuse> whyIntactQuorumIsDown() {
        if (!isQuorumIntact(machine -> !waitsToJoinWithUnseenData(machine))) {
            return Optional.of(Excuse.UNKNOWN_DATA_DIRECTORY);
        }
        // Nodes that cannot see their data may have begun to form another cluster.
        return Excuse.UNKNOWN_DATA_DIRECTORY
                .when(diskLostUnseen() || (dataUnseen() && initialClusterCannotForm()))
                .or(() -> Excuse.SHORT_LOG.when(quorumNeedsShortLog()))
                .or(() -> Excuse.SAME_IDS_AGAIN.when(!isQuorumIntact(machine -> !hasBegunAgain(machine))));
    }

    /** Its etcd ended before it had published its client URLs, so only the data shows that it has joined. */
    private boolean waitsToJoinWithUnseenData(SimulatedInstance machine) {
        return !world.plan.dataSeen()
                && machine.etcd == null
                && machine.programs.stream()
                        .flatMap(program -> program.decision().stream())
                        .anyMatch(it -> it instanceof Wait && it.reason().rule() == Rule.START_AS_ADDED_MEMBER);
    }

    /** Whether a quorum of a cluster's voters have intact data on running machines of the group. */
    private boolean isQuorumIntact(Predicate<SimulatedInstance> counts) {
        Predicate<Member> intact =
                voter -> world.aws.inGroup().anyMatch(it -> it.runs() && isIntact(it, voter) && counts.test(it));
        return newest(disksThatRun().filter(disk -> disk.decided() && !world.strays.contains(disk.cluster)))
                .filter(latest -> !world.aws.isGivenUp(latest.cluster()) && latest.hasQuorumOf(intact))
                .isPresent();
    }

    /** Whether nothing shows that a founder has run before: the group has no tag, or the founder has neither its note nor its tag, or cannot see its data. */
    public boolean mayFormAgain() {
        return world.aws.tag.isEmpty()
                && (world.aws.founders.isEmpty()
                        || !world.plan.dataSeen()
                        || world.machines().stream().anyMatch(it -> it.hasLostNotes && it.isUnrecordedFounder));
    }

    /**
     * Without a tag, a node that has lost its disk may form the cluster again, with the same ids and none of the data.
     */
    private boolean hasBegunAgain(SimulatedInstance machine) {
        return world.diskFaults.hasLost(machine) && mayFormAgain() && machine.hasData(it -> !it.decided());
    }

    /**
     * Only these disks determine the voters, because a leader may terminate before the others learn of its last change.
     */
    private Stream<DataDisk> disksThatRun() {
        return disks(world.aws.machines().stream().filter(SimulatedInstance::runs));
    }

    private static Stream<DataDisk> disks(Stream<SimulatedInstance> machines) {
        return machines.flatMap(machine -> Stream.ofNullable(machine.data));
    }

    private static Optional<ClusterState> newest(Stream<DataDisk> disks) {
        return disks.flatMap(disk -> Stream.ofNullable(disk.committed))
                .max(Comparator.comparingInt(Entry::term).thenComparingInt(Entry::index))
                .map(Entry::state);
    }

    /** The newest state of a cluster that any disk records as committed. */
    public Optional<ClusterState> newestState(ClusterId cluster) {
        return newest(disks(world.machines().stream()).filter(disk -> disk.cluster.equals(cluster)));
    }

    /**
     * No cluster serves, and no machine has data of the tagged cluster, so the nodes wait. A member that was isolated
     * before the first election counts as having no data.
     */
    boolean isAllLost() {
        Stream<DataDisk> used = world.survivingDisks().filter(disk -> disk.last != null && disk.last.before() != null);
        return world.leader().isEmpty()
                && world.aws.isTagged(tag -> !tag.forming() && used.noneMatch(disk -> tag.names(disk.cluster)));
    }

    /** The program must treat a dead member as foreign if its name and address match no instance. */
    private boolean foreignMemberIsDead() {
        return world.plan.has(Option.DNS_NAMES)
                && members()
                        .filter(member -> InstanceId.fromName(member.name()).isEmpty())
                        .anyMatch(member ->
                                world.etcd.processesOf(member.id()).findAny().isEmpty());
    }

    /**
     * Whether a node's data may be undetectable until its etcd starts: the data directory is unknown and there is no
     * tag.
     */
    public boolean dataUnseen() {
        return !world.plan.dataSeen() && world.aws.tag.isEmpty();
    }

    /**
     * Whether nodes have started with an initial cluster that can no longer form, because others used another list or
     * too few instances remain. The program reports this, and an operator must discard the data.
     */
    private boolean initialClusterCannotForm() {
        List<DataDisk> waiting = world.etcd.processes().stream()
                .map(process -> process.disk)
                .filter(disk -> !disk.decided())
                .toList();
        return waiting.stream().map(disk -> disk.cluster).distinct().count() > 1
                || !waiting.stream().allMatch(this::canStillForm);
    }

    /** No other instance may take the place of a founder, because the announced cluster may have served. */
    private boolean foundersLackQuorum() {
        List<InstanceId> founders = world.aws.announcedTo;
        long left = world.aws.group().expected().stream()
                .filter(instance -> founders.contains(instance.id()))
                .filter(instance ->
                        world.machines().stream().noneMatch(it -> it.hasLostFounding && it.id.equals(instance.id())))
                .count();
        return !founders.isEmpty() && left < ClusterView.quorumOf(founders.size());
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
     * Whether a member is listed as never started although it has run. Either a voter lost its disk before it published
     * its client URL, or a disk was rolled back to that point.
     */
    private boolean listsMemberAsUnstarted() {
        return members()
                .anyMatch(member -> !member.started()
                        && ((world.panicked && member.voter())
                                || world.survivingDisks()
                                        .anyMatch(it -> it.self.equals(member.id()) && it.isRolledBack())));
    }

    /**
     * A learner that serves outside of the group is not promoted, and stays as long as every instance of the group has
     * a member.
     */
    private boolean learnerServesOutside() {
        boolean outside = world.etcd.anyProcess(
                process -> process.own().filter(Member::learner).isPresent() && !process.machine.inGroup);
        return outside && world.aws.group().expected().stream().allMatch(this::hasMember);
    }

    private boolean hasMember(Instance instance) {
        SimulatedEtcd process = world.aws.machine(instance.id()).orElseThrow().etcd;
        return process != null && members().anyMatch(member -> member.id().equals(process.self()));
    }
}
