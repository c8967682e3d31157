package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.advice.IpFamilyMismatch;
import io.etcdaws.membership.rules.data.SetAsideDataRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.AboutPeersFile;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataOwnerNote;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DuplicateEtcdIds;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Forming;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.LocalNode;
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
 * <p>The node asks no other node first unless a guard of the {@link StartGate} needs that, so a cluster recovers by itself after a power failure.
 */
public final class StartWithOwnDataRules {
    public static final String FIX_WITHOUT_LOG =
            "if etcd keeps its log in another directory, set etcd.wal-dir (ETCD_WAL_DIR). If that is not mounted,"
                    + " also in the container of etcd-aws, mount it. If the log is lost, move etcd's member directory away; the node then"
                    + " joins as a new member";

    private StartWithOwnDataRules() {}

    /** Starts etcd before any peer was asked. Returns empty if too little is known about this node to write its peers file. */
    static Optional<AboutPeersFile> decide(StartFacts facts, DecisionPolicy policy) {
        String flag = SetAsideDataRules.isGivenUp(facts.data(), policy)
                ? ". --force-empty-cluster has no effect here. " + SetAsideDataRules.TO_GIVE_UP
                : "";
        DecisionReason reason = Rule.START_WITH_OWN_DATA.because(
                "this node has its own data, so etcd starts with it" + flag, ObservationText.ownData(facts.data()));
        return facts.files().peersFile() == PeersFileState.CURRENT
                ? Optional.of(new KeepPeersFile(reason))
                : toRestart(facts, policy).map(content -> new WritePeersFile(content, reason));
    }

    /**
     * Returns the peers file for a restart. If only the settings have changed, the file keeps its members. That needs no metadata, and keeps the peer
     * URL at which the other members reach this one.
     */
    private static Optional<InitialCluster> toRestart(StartFacts facts, DecisionPolicy policy) {
        EarlierStart earlier = facts.earlier();
        return earlier.peersFile()
                .filter(file -> facts.instance().map(InstanceId::value).equals(Optional.of(file.name())))
                .filter(file -> facts.node().stream().allMatch(it -> file.mayLeadTo(it.address(), earlier.ownHosts())))
                .map(InitialClusterBuilder::toRestart)
                .or(() -> facts.node().map(node -> InitialClusterBuilder.toRestart(node, facts.data(), policy)));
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
        PeerUrl configured = policy.peerUrl(own.getFirst().host());
        Fix toChange = Fix.of(
                        "To change it, replace MEMBER_ID with the id of this member",
                        ExternalCommand.setPeerUrl(configured.toString()))
                .then("then delete the peers file, and restart etcd");
        return Optional.of(
                "etcd.peer-scheme and etcd.peer-port give the peer URL " + configured + ", but the peers file keeps "
                        + own.getFirst()
                        + ", because the other members may only know that one. " + toChange);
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

    static StartVerdict guardAgainstCopy(StartFacts facts, DecisionPolicy policy) {
        if (facts.seen().isPresent()) {
            Observation seen = facts.seen().get();
            return StartVerdict.of(stopDuplicateMember(seen, policy).or(() -> refuseCopiedData(seen)));
        }
        if (!facts.hasAsked(StartFacts.Stage.TAG)) {
            return Need.TAG.unlessTried(facts, "the metadata names this instance");
        }
        if (facts.instance().isEmpty() || facts.data().writtenOn().isEmpty()) {
            return Need.PEERS.unlessTried(facts, "nothing on the disk shows that this instance wrote the data");
        }
        return StartVerdict.of(refuseCopiedData(facts.data(), facts.instance().get()));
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
                .or(() -> servesElsewhere(observation).map(address -> refuseWhileServing(address, observation)))
                .or(() -> refuseUnseenCopy(observation));
    }

    /** Another instance's peers file shows that the disk is a copy. Only a data directory that is seen to be empty shows that its data was left out. */
    private static Optional<Decision> refuseUnseenCopy(Observation observation) {
        return observation
                .files()
                .earlier()
                .peersFile()
                .flatMap(file -> InstanceId.fromName(file.name()))
                .filter(origin -> !observation.isSelf(origin)
                        && observation.dataDirectory().isUnknown())
                .map(origin -> new Refuse(
                        "launch instances from an image without etcd's data and the peers file. To use this instance, move etcd's member directory"
                                + " away, and delete the peers file. If the image has no data, you can also let etcd-aws read etcd.data-dir",
                        Rule.REFUSE_COPIED_DATA.because("the peers file belongs to instance " + origin
                                + ", so the image (AMI) of this instance was made from a member. etcd-aws cannot see whether the image has that"
                                + " member's data, and two members with the same id would lose acknowledged writes")));
    }

    /**
     * Finds the member of this data in the cluster's list. Without quorum, the member does not count if its instance is gone: its disk may have been
     * moved here, and be needed.
     */
    private static Optional<Member> listed(DataDirectory.Identity own, Observation observation) {
        boolean gone = observation
                .history()
                .recordOf(own.member())
                .sighting()
                .filter(InstanceSighting::isGone)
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
        if (identity.isEmpty() || !(observation.ownEtcd() instanceof NotServing)) {
            return Optional.empty();
        }
        return identity.flatMap(own -> ClusterFinder.whereItServes(own.member(), own.cluster(), observation.peers()));
    }

    /**
     * Stops an etcd without quorum if the same member serves on another instance: two copies of one disk started at the same moment. The
     * next start is refused.
     */
    private static Optional<Decision> stopDuplicateMember(Observation observation, DecisionPolicy policy) {
        boolean withoutQuorum = switch (observation.ownEtcd()) {
            case Serving serving -> !serving.healthy();
            case Forming _, HoldsData _ -> true;
            case NotServing _, Silent _, Rejected _ -> false;
        };
        DataDirectory.Identity own = observation.dataDirectory().identity().orElse(null);
        if (own == null || !withoutQuorum || policy.periodic().isEmpty() || DuplicateEtcdIds.isSelfSplit(observation)) {
            return Optional.empty();
        }
        return observation
                .otherInstances()
                .filter(other -> observation.etcdOn(other).orElse(null) instanceof Serving there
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
        String usual = observation.dataDirectory().holdsData()
                ? "etcd can start with the data on this node"
                : "etcd may have data here that etcd-aws cannot see";
        DecisionReason reason = Rule.START_WITH_OWN_DATA.because(
                RebuildMemberRules.describeStart(observation).orElse(usual) + "; " + why);
        // An old file may say `new`. If the data is not visible, it may be lost, and members without data could form a
        // second cluster.
        return observation.files().peersFile() == PeersFileState.CURRENT
                        && observation.dataDirectory().holdsData()
                ? new KeepPeersFile(reason)
                : new WritePeersFile(InitialClusterBuilder.toRestart(observation, policy), reason);
    }
}
