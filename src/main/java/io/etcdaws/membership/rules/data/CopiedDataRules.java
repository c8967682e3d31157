package io.etcdaws.membership.rules.data;

import io.etcdaws.membership.rules.advice.IpFamilyMismatch;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataOwnerNote;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DuplicateEtcdIds;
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
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.util.Optional;
import java.util.TreeMap;

/** Keeps a copy of another member's data from starting (rule {@code refuse-copied-data} in docs/reference/rules.md). */
public final class CopiedDataRules {
    private CopiedDataRules() {}

    public static StartVerdict guard(StartFacts facts, DecisionPolicy policy) {
        return facts.require(Need.TAG, "the metadata names this instance")
                .then(() -> facts.checkRound(seen -> stopDuplicateMember(seen, policy)))
                .then(() -> StartVerdict.of(refuseCopiedData(facts)))
                .then(() -> requireOwner(facts));
    }

    /** Without a note that can be compared with this instance, only the peers can show that the data is a copy. */
    private static StartVerdict requireOwner(StartFacts facts) {
        return switch (facts.data().ownerNote()) {
            case Known<?> _ when facts.instance().isPresent() -> StartVerdict.allows();
            case Known<?> _, Absent(), Unreadable<?> _ ->
                facts.require(Need.PEERS, "nothing on the disk shows that this instance wrote the data");
        };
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
    public static Optional<Decision> refuseCopiedData(StartFacts facts) {
        return facts.instance()
                .flatMap(self -> refuseByNote(facts.data(), self))
                .or(() -> facts.seen().flatMap(CopiedDataRules::refuseByPeers));
    }

    private static Optional<Decision> refuseByPeers(Observation observation) {
        if (isInUse(observation) && DuplicateEtcdIds.isSelfSplit(observation)) {
            // The list of another cluster with the same ids says nothing about this data.
            return Optional.empty();
        }
        DataDirectory data = observation.dataDirectory();
        return data.identity()
                .flatMap(own -> listed(own, observation))
                .flatMap(member -> OwnMemberFinder.ownerOf(member, observation))
                .flatMap(owner ->
                        refuseByNote(data.writtenOn(owner), observation.self().id()))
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

    private static Optional<Decision> refuseByNote(DataDirectory data, InstanceId self) {
        return data.copiedFrom(self).map(origin -> refuseCopyFrom("instance " + origin, data));
    }

    /** Returns the other address at which the member of this data serves, if any. */
    public static Optional<HostAddress> servesElsewhere(Observation observation) {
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
}
