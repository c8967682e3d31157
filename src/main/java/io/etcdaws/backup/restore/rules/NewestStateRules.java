package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.restore.rules.RestoreCandidate.Kind;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.tag.TlsStage;
import java.util.List;
import java.util.Optional;

/**
 * Decides where a restore takes the leases, their keys, the users and the roles from. They say who may act, so they do not go back with the data:
 * they come from the <i>newest state</i> of the data's cluster that is known, and not distrusted.
 *
 * @param data what is restored, with its exact revision
 */
public record NewestStateRules(RestoreCandidate data) {
    /**
     * Returns the end of the data's history in these places, or empty if the data is foreign to them. A restore continues a history, and an empty
     * cluster does not.
     *
     * @param members those that a file lists, which does not name its cluster
     * @param raisesRevisions whether a restored cluster can be told from an empty one by its revision
     */
    public Optional<PointInTime> endIn(
            RestoreInventory inventory, List<RestoreCandidate.KnownMember> members, boolean raisesRevisions) {
        DataStateVersion version = data.version();
        if (version.cluster().isEmpty()) {
            return Optional.of(PointInTime.LATEST)
                    .filter(_ -> members.stream().anyMatch(member -> isKnown(member, inventory)));
        }
        if (!version.isKnownTo(inventory.tag())
                && inventory.clustersWithRevision().noneMatch(version::isOf)) {
            return Optional.empty();
        }
        boolean isContinued = new RestoreCandidateRanking(RestoreIntent.plainLatest(), inventory)
                .all().stream()
                        .limit(1)
                        .allMatch(last -> isOfSameCluster(last, inventory)
                                || (last.version().revision() >= version.revision()
                                        && (!raisesRevisions
                                                || RevisionBumpRules.isRaised(
                                                        last.version().revision()))));
        return Optional.of(
                isContinued
                        ? PointInTime.LATEST
                        : PointInTime.endOf(version.cluster().get()));
    }

    /** Unlike {@link RestoreCandidate#isOfSameCluster}, this also holds for another history of the cluster. */
    private boolean isOfSameCluster(RestoreCandidate state, RestoreInventory inventory) {
        return inventory
                .inCluster(state)
                .cluster()
                .filter(inventory.inCluster(data)::isOf)
                .isPresent();
    }

    private static boolean isKnown(RestoreCandidate.KnownMember member, RestoreInventory inventory) {
        return inventory.all(RestoreCandidate.class).anyMatch(it -> it.members().contains(member))
                || inventory.group().stream()
                        .flatMap(seen -> seen.group().instances().stream())
                        .anyMatch(it -> it.id().value().equals(member.name()) && it.isAt(member.address()));
    }

    /** Returns a member of the cluster that serves. It has the newest state, whatever the backup has recorded since it told its revision. */
    public static Optional<RestoreCandidate> servingMember(RestoreSelection end) {
        return end.inventory()
                .group()
                .flatMap(seen -> seen.clusters().serving())
                .flatMap(cluster -> trusted(end).stream()
                        .filter(it -> it.kind() == Kind.RUNNING_MEMBER
                                && end.inventory().inCluster(it).isOf(cluster))
                        .findFirst());
    }

    /** Returns the newest state. A node wins against a backup with the same keys, because the end of a lease need not change a key. */
    public static Optional<RestoreCandidate> newest(RestoreSelection end) {
        List<RestoreCandidate> trusted = trusted(end);
        return trusted.stream()
                .findFirst()
                .map(first -> trusted.stream()
                        .filter(it -> it.isOnNode() && it.isOfSameCluster(first))
                        .filter(it -> it.version().revision() == first.version().revision())
                        .findFirst()
                        .orElse(first));
    }

    private static List<RestoreCandidate> trusted(RestoreSelection end) {
        boolean isCorrupt = end.inventory()
                .group()
                .filter(UnreadNodeDataRules::hasCorruptMember)
                .isPresent();
        return end.ranked().stream()
                .filter(it -> end.mayUseWithoutDoubt(it) && !(isCorrupt && it.isOnNode()))
                .toList();
    }

    /**
     * Returns whether data without users gets those of the cluster that it replaces. If that cluster continues the data, its users count anyway.
     *
     * @param isContinued whether the group's newest data is the end of the data's history
     */
    public static boolean keepsReplacedUsers(boolean dataHasUsers, boolean isContinued, RestoreRequest request) {
        return !dataHasUsers && !isContinued && !request.oldUsers();
    }

    /**
     * Returns the states that have the users of the group's own cluster, in the order in which to try them. They are equally new. Recorded changes
     * have no users, and the backup of an earlier group says nothing about this one.
     */
    public static List<RestoreCandidate> statesWithReplacedUsers(RestoreInventory inventory) {
        RestoreSelection end = RestoreSelection.of(RestoreIntent.plainLatest(), inventory.withoutFetches());
        Optional<RestoreCandidate> serving = servingMember(end);
        if (serving.isPresent()) {
            return trusted(end).stream()
                    .filter(it -> it.kind() == Kind.RUNNING_MEMBER && it.isOfSameCluster(serving.get()))
                    .toList();
        }
        return newest(end).filter(it -> it.isOnNode() || inventory.inCluster(it).isKnownTo(inventory.tag())).stream()
                .toList();
    }

    /** Returns the loss of the group's own users, which could not be read. */
    public static DataLoss unreadReplacedUsers(String why) {
        return DataLoss.unread(
                DataLoss.Need.CONFIRMATION, "the users of this group's cluster may be lost, because etcd-aws " + why);
    }

    /** Returns whether a state can have other leases or users than the data. They can change without a new revision. */
    public boolean mayBeLater(RestoreCandidate state, RestoreInventory inventory) {
        if (isOfSameCluster(state, inventory) && !state.isOfSameCluster(data)) {
            // A new history uses revisions again.
            return inventory.histories().earlierThan(state.version().cluster().orElseThrow())
                    > inventory.histories().earlierThan(data.version().cluster().orElseThrow());
        }
        long ahead = state.version().revision() - data.version().revision();
        return ahead > 0
                || (ahead == 0
                        && (state.kind() == Kind.RUNNING_MEMBER
                                || !state.baseName().equals(data.baseName())));
    }

    /** Returns whether the data has later users than a state with later keys. A replay has only the users of its snapshot. */
    public boolean hasLaterUsers(long ofData, RestoreCandidate state, long ofState) {
        return ofData > ofState
                && (state.isOfSameCluster(data)
                        || state.version().revision() == data.version().revision());
    }

    /** Returns whether this node's etcd goes on from the newest state, so that its data has the last leases and users when the restore stops it. */
    public static boolean goesOnHere(RestoreCandidate state, RestoreInventory inventory, RestoreRequest request) {
        return request.replace()
                && inventory
                        .group()
                        .filter(seen -> !(seen.ownEtcd() instanceof PeerState.NotServing))
                        .filter(seen -> !UnreadNodeDataRules.hasCorruptMember(seen))
                        .flatMap(seen -> seen.dataDirectory().cluster())
                        .filter(inventory.inCluster(state)::isOf)
                        .isPresent()
                && inventory.all(RestoreCandidate.class).noneMatch(it -> it.own() && inventory.isSuspect(it));
    }

    /** Returns the loss of a restore on a node that cannot see what a serving cluster does until it stops. */
    public static Optional<DataLoss> lateChanges(LeasesAndUsers kept, RestoreInventory inventory) {
        Observation seen = inventory.group().orElseThrow();
        return kept.followed()
                .filter(_ -> !kept.untilStop() && kept.exist() && kept.takesAny())
                .filter(it -> seen.clusters()
                        .serving()
                        .filter(inventory.inCluster(it)::isOf)
                        .isPresent())
                .map(_ -> DataLoss.unread(
                        DataLoss.Need.CONFIRMATION,
                        "a lock or a user that changes from now on goes back, because this node is no sound member of the cluster that serves",
                        Fix.of("restore on another node")));
    }

    /** Returns the loss of a state that could not be read. Consent is needed only if older leases or users take its place. */
    public static DataLoss unread(String why, LeasesAndUsers instead) {
        return DataLoss.unread(
                instead.exist() ? DataLoss.Need.CONFIRMATION : DataLoss.Need.NOTHING,
                "the newest leases and users may be lost, because etcd-aws " + why);
    }

    /**
     * Returns whether a restore turns authentication on in data that has it off. Only the group's own newest state can say that the operator has
     * turned it off, and the generated CA allows not even that. On the way to TLS, the clients get their users only in the stage for that.
     */
    public static boolean turnsAuthenticationOn(
            NodeLogin login, boolean hasGroupsNewestUsers, Optional<TlsStage> stage) {
        return stage.filter(it -> it.isBefore(TlsStage.AUTHENTICATION)).isEmpty()
                && (login.restrictsClients() || !hasGroupsNewestUsers);
    }
}
