package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.restore.rules.DataLoss.Need;
import io.etcdaws.backup.restore.rules.RestoreCandidate.Kind;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.ClusterId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says which data of the nodes a candidate may lose, because this node cannot read or fetch it. */
public record UnreadNodeDataRules(RestoreCandidateRanking ranking, Observation seen) {
    /**
     * Returns the loss that applies while most nodes do not answer. Without {@code --replace}, a restore that continues still ends if their cluster
     * serves. An export replaces no cluster, so it has no such loss.
     */
    public static Optional<DataLoss> silentMajority(Observation seen, RestoreConsent consent) {
        Fix fix = Fix.on(
                        unclear(seen).map(Instance::id).toList(),
                        "if they are starting, wait. If etcd hangs there, restart it",
                        ExternalCommand.RESTART_ETCD)
                .then("otherwise check the network between them and this node")
                .then(NodeFaultAdvice.LAST_RESORT);
        return whyMostAreUnclear(seen)
                .filter(_ -> !consent.isExport())
                .map(why -> DataLoss.unread(Need.HUNG_NODES, why, NodeFaultAdvice.unlessIsolated(fix, seen)));
    }

    static boolean hasCorruptMember(Observation seen) {
        return seen.peers(PeerState.Serving.class)
                .anyMatch(member -> member.database().corrupt());
    }

    Stream<DataLoss> of(RestoreCandidate data) {
        return Stream.of(
                        silentMajority(seen, ranking.intent().consent()).stream(),
                        outOfReach(data),
                        unidentified(data),
                        unread(data),
                        inLog(data),
                        inBrokenLog(data),
                        outside(
                                ranking.intent(),
                                ranking.inventory().all(InventoryEntry.Outsider.class),
                                ranking.inventory().inCluster(data)),
                        corrupt(data))
                .flatMap(it -> it)
                .filter(it -> !ranking.intent().consent().isExport() || it.need() != Need.NOTHING);
    }

    private boolean wantsLatest() {
        return ranking.intent().wantsLatest();
    }

    private Stream<DataLoss> outOfReach(RestoreCandidate data) {
        return ranking.all().stream()
                .filter(it -> wantsLatest() && it.kind() == Kind.OUT_OF_REACH && ranking.isNewer(it, data))
                .filter(it -> !ranking.inventory().isSuspect(it))
                .limit(1)
                .map(it -> DataLoss.newer(Need.ACCEPTED_LOSS, "newer data exists, but this node cannot fetch " + it));
    }

    /**
     * Returns the loss of a database whose cluster is unknown, which only etcd's log could tell. Each restore raises the revision, so a higher
     * revision suggests later changes.
     */
    private Stream<DataLoss> unidentified(RestoreCandidate data) {
        RestoreInventory inventory = ranking.inventory();
        return ranking.all().stream()
                .filter(it -> wantsLatest() && it.kind() == Kind.DATABASE && !inventory.isSuspect(it))
                .filter(it -> it.version().cluster().isEmpty()
                        && it.version().revision() > data.version().revision())
                .limit(1)
                .map(it -> DataLoss.unread(
                        Need.ACCEPTED_LOSS,
                        it + " may have later changes, but its log is missing or damaged, so its cluster is unknown",
                        Fix.of(
                                "if it is the data of this cluster, run",
                                ranking.intent()
                                        .consent()
                                        .again(inventory.group())
                                        .withData(DataName.parse(it.name()), PointInTime.LATEST)
                                        .commandLine())));
    }

    /** Returns the loss of writes in the log of a database that is behind the chosen data, if they may lead beyond it. */
    private Stream<DataLoss> inLog(RestoreCandidate data) {
        return ranking.inventory()
                .all(InventoryEntry.LogTail.class)
                .filter(it -> wantsLatest()
                        && !it.database().name().equals(data.name())
                        && it.database().isOfSameCluster(data)
                        && !ranking.inventory().isSuspect(it.database()))
                .filter(it -> it.database().version().revision() + it.mostRevisions()
                        > data.version().revision())
                .map(it -> DataLoss.unread(
                        Need.UNSAVED_WRITES,
                        "the log of " + it.database()
                                + " may have later writes, but the cluster may never have accepted them",
                        it.database().own() && seen.ownEtcd() instanceof PeerState.NotServing
                                ? Fix.of(
                                        "to include those that it is known to have accepted, let etcd start first",
                                        ExternalCommand.START_ETCD.here())
                                : Fix.NONE));
    }

    /**
     * Returns the loss of writes after the place where a log on this node breaks off. A cluster that serves has those writes. Data that was set aside
     * only counts if it is used, because a member is rebuilt for such damage, and its old data stays on the disk.
     */
    private Stream<DataLoss> inBrokenLog(RestoreCandidate data) {
        return ranking.inventory()
                .all(InventoryEntry.BrokenLog.class)
                .map(InventoryEntry.BrokenLog::database)
                .filter(it -> it.name().equals(data.name())
                        || (wantsLatest()
                                && it.own()
                                && it.isOfSameCluster(data)
                                && !ranking.inventory().isSuspect(it)
                                && !seen.clusters().serves()))
                .map(it -> DataLoss.unread(
                        DataLossRules.unlessDeliberate(ranking.intent(), Need.UNSAVED_WRITES),
                        "the last writes may be missing, because the log of " + it + " is cut off or damaged",
                        Fix.of("if another member still has its disk, run the restore on its node")));
    }

    private Stream<DataLoss> unread(RestoreCandidate data) {
        List<Instance> unread = unreadInstances(data);
        if (unread.isEmpty()) {
            return Stream.empty();
        }
        List<Instance> unfenced = unfenced(data);
        String text = "cannot read the revision of the data on "
                + unread.stream().map(it -> it.id().value()).collect(Collectors.joining(", "))
                + ", which may have later changes";
        if (unfenced.isEmpty() || !wantsLatest()) {
            return Stream.of(DataLoss.unread(Need.NOTHING, text));
        }
        boolean allHang = unfenced.stream()
                .allMatch(it -> seen.etcdOn(it).filter(PeerState::isQuiet).isEmpty());
        // If most nodes are silent, the advice for that loss already has the steps for these nodes.
        Fix remedy = allHang && whyMostAreUnclear(seen).isPresent()
                ? Fix.NONE
                : NodeFaultAdvice.toBringBack(unfenced, seen)
                        .then(NodeFaultAdvice.LAST_RESORT)
                        .then(
                                allHang
                                        ? ProblemText.of(Rerun.THEN)
                                        : ProblemText.of(Rerun.THEN)
                                                .plus(
                                                        ". etcd cannot start on a node whose data directory is empty, but such a node has nothing to lose"));
        return Stream.of(DataLoss.unread(allHang ? Need.HUNG_NODES : Need.ACCEPTED_LOSS, text, remedy));
    }

    /** Returns the losses from members of the data's cluster that may have newer data, but were detached or are missing from an answer of AWS. */
    static Stream<DataLoss> outside(
            RestoreIntent intent, Stream<InventoryEntry.Outsider> members, DataStateVersion data) {
        return members.filter(it -> intent.wantsLatest() && data.isOf(it.cluster()))
                .filter(it -> it.revision().orElse(Long.MAX_VALUE) > data.revision())
                .map(it -> new DataLoss(
                        it.revision().isPresent() ? DataLoss.Finding.NEWER_DATA : DataLoss.Finding.UNREAD,
                        Need.ACCEPTED_LOSS,
                        (it.revision().isPresent()
                                        ? "newer data exists at " + it.address() + " (revision "
                                                + it.revision().getAsLong() + ")"
                                        : "newer data may exist at " + it.address()
                                                + ", where a member reports no revision")
                                + ", but AWS lists no such instance in the group",
                        Fix.of(ProblemText.of(Rerun.after("if it is in the group, "))
                                .plus(". If not, restore a snapshot of that member,"
                                        + " or terminate it if its data is lost"))));
    }

    private Stream<DataLoss> corrupt(RestoreCandidate data) {
        return data.kind() == Kind.DATABASE && hasCorruptMember(seen)
                ? Stream.of(DataLoss.distrusted(
                        Need.NOTHING, "etcd has the alarm CORRUPT, so this may be the corrupt copy", toLastSnapshot()))
                : Stream.empty();
    }

    private Fix toLastSnapshot() {
        RestoreRequest request = ranking.intent().consent().request();
        return new RestoreCandidateRanking(RestoreIntent.plainLatest(), ranking.inventory())
                .snapshots().stream()
                        .filter(it -> it.kind() == Kind.SNAPSHOT)
                        .findFirst()
                        .map(it -> Fix.of(
                                "to go back to the latest snapshot instead, which loses the writes after it, run",
                                request.plainRestoreOf(DataName.parse(it.name()))
                                        .with(RestoreOption.REPLACE)
                                        .commandLine()))
                        .orElse(Fix.NONE);
    }

    /** Returns the instances with unread data that could still start it. Nodes that have given up their data for an earlier restore are left out. */
    List<Instance> unfenced(RestoreCandidate data) {
        return unreadInstances(data).stream()
                .filter(instance -> !seen.group().record().hasConfirmedRestore(instance.id()))
                .toList();
    }

    /**
     * Returns the other instances that may have data, but do not say which. An instance whose etcd does not run counts as new and empty if no known
     * member of the data's cluster may be on it.
     */
    private List<Instance> unreadInstances(RestoreCandidate data) {
        RestoreInventory inventory = ranking.inventory();
        List<RestoreCandidate.KnownMember> members = Stream.concat(
                        Stream.of(data),
                        data.version().cluster().stream().flatMap(it -> inventory.listing(it).stream()))
                .flatMap(it -> it.members().stream())
                .toList();
        return seen.otherInstances()
                .filter(instance -> !instance.state().terminal())
                .filter(instance -> inventory
                        .all(RestoreCandidate.class)
                        .noneMatch(it -> it.name().equals(instance.id().value())))
                .filter(instance -> members.isEmpty()
                        || members.stream()
                                .anyMatch(member -> member.isOn(instance) || member.mayBeAnywhereIn(seen.group()))
                        || mayRunEtcd(instance))
                .toList();
    }

    private boolean mayRunEtcd(Instance instance) {
        return instance.state().mayBeRunning()
                && seen.etcdOn(instance).filter(state -> !state.isQuiet()).isPresent();
    }

    /** Returns whether any instance may still have data of the old cluster, so that this cluster could come back. */
    boolean mayRecover(RestoreCandidate data) {
        if (isOldClusterTerminated() || isGroupNew()) {
            return false;
        }
        return !seen.dataDirectory().isEmpty()
                || !seen.group().isQuiet(seen.peers())
                || seen.group().lacksInstances()
                || !unreadInstances(data).isEmpty();
    }

    /**
     * Returns whether the old cluster can never have a quorum again. A snapshot's member list may be outdated, so every running etcd must have shown
     * its own list.
     */
    private boolean isOldClusterTerminated() {
        RestoreInventory inventory = ranking.inventory();
        Optional<ClusterId> old = seen.tag()
                .filter(tag -> tag.hasId() && tag.restore().isEmpty())
                .map(tag -> ClusterId.parseHex(tag.cluster()))
                .or(inventory::newestCluster);
        return inventory.all(InventoryEntry.Terminated.class).anyMatch(it -> old.equals(Optional.of(it.cluster())))
                && seen.otherInstances()
                        .filter(this::mayRunEtcd)
                        .allMatch(instance -> inventory
                                .all(RestoreCandidate.class)
                                .anyMatch(it -> it.name().equals(instance.id().value())));
    }

    /** Returns whether the group has never had a cluster. Without a tag, only an empty backup proves that. */
    private boolean isGroupNew() {
        RestoreInventory inventory = ranking.inventory();
        return BootstrapRestoreRules.whyNotNew(seen).isEmpty()
                && seen.group().isQuiet(seen.peers())
                && inventory.location().isPresent()
                && inventory.whyIncomplete().isEmpty()
                && inventory.candidates().allMatch(it -> it.kind() == Kind.GIVEN);
    }

    /**
     * Returns why the old cluster may be running where this node cannot see it, or empty if enough nodes give a clear answer. With such a reason, a
     * restore requires that the operator gives up the old data.
     */
    public static Optional<String> whyMostAreUnclear(Observation observation) {
        List<String> unclear =
                unclear(observation).map(ObservationText::instance).toList();
        return unclear.size()
                        < ClusterView.quorumOf(observation.group().expected().size())
                ? Optional.empty()
                : Optional.of(
                        "the old cluster may still be running, because most nodes do not answer or reject this node: "
                                + String.join(", ", unclear));
    }

    private static Stream<Instance> unclear(Observation observation) {
        return observation
                .otherInstances()
                .filter(instance -> instance.state().mayBeRunning())
                .filter(instance -> observation
                        .etcdOn(instance)
                        .filter(UnreadNodeDataRules::isUnclear)
                        .isPresent());
    }

    private static boolean isUnclear(PeerState etcd) {
        return switch (etcd) {
            case Silent _, Rejected _ -> true;
            case PeerState.MemberWithData _, PeerState.Forming _, PeerState.NotServing _ -> false;
        };
    }
}
