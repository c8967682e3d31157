package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.advice.IpFamilyMismatch;
import io.etcdaws.membership.rules.data.SetAsideDataRules;
import io.etcdaws.membership.rules.data.ShortWalRules;
import io.etcdaws.membership.rules.data.UnknownTagFormatRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataOwnerNote;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DuplicateEtcdIds;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Starts etcd with this node's own data (rule {@code start-with-own-data}).
 *
 * <p>The node asks no other node first, so that a cluster recovers by itself after a power failure. Three kinds of data
 * never start: copied data, data without all of its write-ahead log, and data of a replaced cluster, see {@link SetAsideDataRules}.
 */
public final class StartWithOwnDataRules {
    public static final String FIX_WITHOUT_LOG =
            "if etcd keeps its log in another directory, set etcd.wal-dir (ETCD_WAL_DIR). If that is not mounted,"
                    + " also in the container of etcd-aws, mount it. If the log is lost, move etcd's member directory away; the node then"
                    + " joins as a new member";

    private static final String TO_GIVE_UP = "To give up the data, stop etcd on all nodes that have it,"
            + " move etcd's member directory away on this node, and run this again";

    private StartWithOwnDataRules() {}

    /**
     * What a node knows without asking a peer.
     *
     * @param node this node; empty if the instance metadata cannot be read
     * @param stored the cluster that the peers file describes; empty if its peer URL no longer leads to this node
     * @param tag the group's tag; empty if there is none or AWS did not answer
     * @param doubt see {@link #findDoubt}
     */
    public record Known(
            InstanceId self,
            Optional<LocalNode> node,
            DataDirectory data,
            PeersFileState peersFile,
            Optional<InitialCluster> stored,
            Optional<ClusterTag> tag,
            Optional<String> doubt) {}

    /**
     * Returns whether the node waits for the group's tag as long as it can, because only the tag shows that its data is not of a second cluster.
     * After a failed start it asks its peers in any case.
     */
    public static boolean waitsForTag(DataDirectory data, Optional<InitialCluster> stored, boolean lastStartFailed) {
        return !lastStartFailed && SecondClusterRules.isPossible(data, stored, Optional.empty());
    }

    /**
     * Returns why the peers may know a reason against the start of etcd, or empty if there is no such doubt.
     *
     * @param group empty if AWS has not answered
     */
    public static Optional<String> findDoubt(
            DataDirectory data,
            Optional<InitialCluster> stored,
            boolean lastStartFailed,
            Optional<ScalingGroup> group) {
        if (lastStartFailed) {
            return Optional.of("the last start of etcd may have failed");
        }
        if (group.filter(it -> it.desiredCapacity() == 0).isPresent()) {
            return Optional.of("the group shuts down");
        }
        if (BootstrapIdCalculator.areDefaults(data)
                && group.filter(it -> it.instances().size() > 1).isPresent()) {
            return Optional.of("the data has etcd's default ids, which another instance may have, too");
        }
        return group.filter(it -> SecondClusterRules.isPossible(data, stored, it.clusterTag()))
                .map(it -> "the data may belong to another cluster than the group's");
    }

    /** Returns why this node must ask its peers before etcd starts, or empty if etcd can start without them. */
    public static Optional<String> whyPeersAreAsked(Known known) {
        if (ShortWalRules.isIn(known.data())) {
            return Optional.of("the write-ahead log is short, so the other voters must have quorum");
        }
        if (known.data().writtenOn().isEmpty()) {
            return Optional.of("nothing on the disk shows which instance wrote the data");
        }
        return known.tag()
                .filter(tag -> mayBeReplaced(known.data(), tag))
                .map(tag -> "by the group's tag, the cluster of this data may have been replaced")
                .or(() -> known.tag()
                        .filter(tag -> namesAnother(tag, known.data()))
                        .map(tag -> "the group's tag names another cluster than that of this data"))
                .or(known::doubt);
    }

    /** Decides about the start without asking a peer, or returns empty if the peers must be asked first. */
    public static Optional<Decision> decideWithoutPeers(Known known, DecisionPolicy policy) {
        Optional<Refuse> unreadable = UnknownTagFormatRules.ofNote(known.data());
        if (unreadable.isPresent()) {
            return Optional.of(unreadable.get());
        }
        if (!known.data().holdsData()) {
            return refuseDataWithoutLog(known.data());
        }
        Optional<Decision> copied = refuseCopiedData(known.data(), known.self());
        if (copied.isPresent()) {
            return copied;
        }
        if (isGivenUp(known.data(), policy) && known.tag().isEmpty()) {
            String why = "--force-empty-cluster names the cluster of this node's data, and without the group's tag"
                    + " it is unknown whether that cluster was replaced";
            return Optional.of(new Refuse(
                    "to keep the data, run without --force-empty-cluster. " + TO_GIVE_UP,
                    Rule.START_WITH_OWN_DATA.because(why, ObservationText.ownData(known.data()))));
        }
        if (whyPeersAreAsked(known).isPresent()) {
            return Optional.empty();
        }
        String flag =
                isGivenUp(known.data(), policy) ? ". --force-empty-cluster has no effect here. " + TO_GIVE_UP : "";
        DecisionReason reason = Rule.START_WITH_OWN_DATA.because(
                "this node has its own data, so etcd starts with it" + flag, ObservationText.ownData(known.data()));
        return known.peersFile() == PeersFileState.CURRENT
                ? Optional.of(new KeepPeersFile(reason))
                : toRestart(known, policy).map(content -> new WritePeersFile(content, reason));
    }

    /**
     * Returns the peers file for a restart. If only the settings have changed, the file keeps its members. That needs no metadata, and keeps the peer
     * URL at which the other members reach this one.
     */
    private static Optional<InitialCluster> toRestart(Known known, DecisionPolicy policy) {
        return known.stored()
                .filter(stored -> stored.name().equals(known.self().value()))
                .map(InitialClusterBuilder::toRestart)
                .or(() -> known.node().map(node -> InitialClusterBuilder.toRestart(node, known.data(), policy)));
    }

    /**
     * Returns a warning if the peers file of a member with data has another peer port or scheme than the settings. The settings alone must not
     * move a member: the others would still call its old URL, and could lose their quorum.
     */
    public static Optional<String> describeOtherPeerUrl(InitialCluster file, DecisionPolicy policy) {
        List<PeerUrl> own = file.ownPeerUrls();
        if (own.isEmpty() || own.stream().anyMatch(url -> url.differsOnlyInHost(policy.peerUrl(url.host())))) {
            return Optional.empty();
        }
        PeerUrl configured = policy.peerUrl(own.get(0).host());
        Fix toChange = Fix.of(
                        "To change it, replace MEMBER_ID with the id of this member",
                        ExternalCommand.setPeerUrl(configured.toString()))
                .then("then delete the peers file, and restart etcd");
        return Optional.of(
                "etcd.peer-scheme and etcd.peer-port give the peer URL " + configured + ", but the peers file keeps "
                        + own.get(0)
                        + ", because the other members may only know that one. " + toChange);
    }

    private static boolean isGivenUp(DataDirectory data, DecisionPolicy policy) {
        return data.cluster().map(ClusterId::toString).filter(policy::givesUp).isPresent();
    }

    static Optional<Decision> refuseDataWithoutLog(DataDirectory data) {
        if (data.content() != DataDirectory.Content.WITHOUT_LOG) {
            return Optional.empty();
        }
        return Optional.of(new Refuse(
                FIX_WITHOUT_LOG,
                Rule.REFUSE_DATA_WITHOUT_LOG.because(
                        "the data on this node has no write-ahead log, so etcd would lose acknowledged writes")));
    }

    private static boolean namesAnother(ClusterTag tag, DataDirectory data) {
        return tag.hasId() && data.cluster().filter(own -> !tag.names(own)).isPresent();
    }

    private static boolean mayBeReplaced(DataDirectory data, ClusterTag tag) {
        boolean replacesAny = !tag.replaced().isEmpty() || tag.restore().isPresent();
        return !tag.isReadable() || data.cluster().map(tag::replaces).orElse(replacesAny);
    }

    /**
     * Returns whether etcd on this node serves with the data on its disk. Until then, the data may be a copy from another node whose etcd has
     * not started yet.
     */
    public static boolean isInUse(Observation seen) {
        PeerState here = seen.ownEtcd();
        return seen.dataDirectory()
                .identity()
                .filter(own -> ClusterFinder.isMember(here, own.member(), own.cluster()))
                .isPresent();
    }

    /** Refuses data that belongs to a member on another instance. */
    static Optional<Decision> refuseCopiedData(Observation observation) {
        InstanceId self = observation.self().id();
        DataDirectory data = observation.dataDirectory();
        if (isInUse(observation) && DuplicateEtcdIds.isSelfSplit(observation)) {
            // The list of another cluster with the same ids says nothing about this data.
            return refuseCopiedData(data, self);
        }
        Optional<InstanceId> listedAs = data.identity()
                .flatMap(own -> listed(own, observation))
                .flatMap(member -> OwnMemberFinder.ownerOf(member, observation));
        return refuseCopiedData(data, self)
                .or(() -> listedAs.flatMap(instance -> refuseCopiedData(data.writtenOn(instance), self)))
                .or(() -> servesElsewhere(observation).map(address -> refuseWhileServing(address, observation)));
    }

    /**
     * Finds the member of this data in the cluster's list. Without quorum, the member does not count if its instance is gone: its disk may have been
     * moved here, and be needed.
     */
    private static Optional<Member> listed(DataDirectory.Identity own, Observation observation) {
        boolean gone = Optional.ofNullable(observation.history().sightings().get(own.member()))
                .filter(sighting -> sighting.state().terminal() || sighting.state() == InstanceState.NOT_FOUND)
                .isPresent();
        Optional<ObservedCluster> seen = ObservedCluster.in(observation)
                .filter(it -> own.cluster().equals(it.view().id()));
        if (seen.isPresent()) {
            return seen.filter(cluster -> cluster.hasQuorum() || !gone)
                    .flatMap(cluster -> cluster.view().find(own.member()));
        }
        // No list is reliable, or another cluster runs in the group.
        return new TreeMap<>(observation.peers())
                .values().stream()
                        .filter(peer -> !gone && peer.reportedCluster().equals(Optional.of(own.cluster())))
                        .flatMap(peer -> peer.reportedMembers().stream())
                        .filter(member -> member.id().equals(own.member()))
                        .findFirst();
    }

    private static Optional<Decision> refuseCopiedData(DataDirectory data, InstanceId self) {
        return data.copiedFrom(self).map(origin -> refuseCopyFrom("instance " + origin, data));
    }

    /** Returns the other address at which the member of this data serves, if any. */
    static Optional<HostAddress> servesElsewhere(Observation observation) {
        Optional<DataDirectory.Identity> identity = observation.dataDirectory().identity();
        if (identity.isEmpty() || !(observation.ownEtcd() instanceof PeerState.NotServing)) {
            return Optional.empty();
        }
        return identity.flatMap(own -> ClusterFinder.whereItServes(own.member(), own.cluster(), observation.peers()));
    }

    /**
     * Stops an etcd without quorum if the same member serves on another instance: two copies of one disk started at the same moment. The
     * next start is refused.
     */
    static Optional<Decision> stopDuplicateMember(Observation observation, DecisionPolicy policy) {
        PeerState here = observation.ownEtcd();
        boolean withoutQuorum = ClusterFinder.waitsFor(here).isPresent()
                || (here instanceof PeerState.Serving serving && !serving.healthy());
        DataDirectory.Identity own = observation.dataDirectory().identity().orElse(null);
        if (own == null || !withoutQuorum || policy.periodic().isEmpty() || DuplicateEtcdIds.isSelfSplit(observation)) {
            return Optional.empty();
        }
        return observation
                .otherInstances()
                .filter(other -> observation.etcdOn(other).orElse(null) instanceof PeerState.Serving there
                        && there.healthy()
                        && ClusterFinder.isMember(there, own.member(), own.cluster()))
                .findFirst()
                .map(twin -> new StopEtcd(Rule.REFUSE_COPIED_DATA.because(
                        "the same member serves on instance " + twin.id() + ", so one of the two disks is a copy",
                        ObservationText.ownData(observation.dataDirectory()))));
    }

    public static String fixOfCopy(String origin) {
        return "move etcd's member directory away; the node then joins as a new member. Only if the disk itself was moved here,"
                + " terminate " + origin + " and delete the file " + DataOwnerNote.FILE + " beside the data instead";
    }

    /**
     * Refuses the start, because the member of this data serves at another address. If that address belongs to this instance, the data is not a copy:
     * this node's own etcd serves there.
     */
    private static Decision refuseWhileServing(HostAddress address, Observation observation) {
        LocalNode self = observation.self();
        if (observation
                .group()
                .find(self.id())
                .filter(it -> it.aliases().contains(address))
                .isEmpty()) {
            return refuseCopyFrom("the node at " + address, observation.dataDirectory());
        }
        return new Refuse(
                address.isInOtherFamilyThan(self.address())
                        ? IpFamilyMismatch.toUse(address.isIpv6())
                        : Fix.of("add " + self.address()
                                + " to etcd's --listen-client-urls and --listen-peer-urls, and restart etcd"),
                Rule.START_WITH_OWN_DATA.because("etcd on this node serves at " + address + ", but not at "
                        + self.address() + ", where etcd-aws asks it"));
    }

    private static Decision refuseCopyFrom(String origin, DataDirectory data) {
        String why = (BootstrapIdCalculator.areDefaults(data)
                        ? "the data on this node has etcd's default ids, like the data of "
                        : "the data on this node was copied from ")
                + origin + ", and two members with the same id would lose acknowledged writes";
        return new Refuse(fixOfCopy(origin), Rule.REFUSE_COPIED_DATA.because(why, ObservationText.ownData(data)));
    }

    static Decision decide(String why, Observation observation, DecisionPolicy policy) {
        DecisionReason reason = Rule.START_WITH_OWN_DATA.because(
                RebuildMemberRules.describeStart(observation).orElse("etcd can start with the data on this node") + "; "
                        + why);
        // An old file may say `new`. If the data is not visible, it may be lost, and members without data could form a
        // second cluster.
        return observation.files().peersFile() == PeersFileState.CURRENT
                        && observation.dataDirectory().holdsData()
                ? new KeepPeersFile(reason)
                : new WritePeersFile(InitialClusterBuilder.toRestart(observation, policy), reason);
    }
}
