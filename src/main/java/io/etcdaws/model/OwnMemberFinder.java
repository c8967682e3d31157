package io.etcdaws.model;

import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.Optional;

/** Finds this node in a member list. */
public final class OwnMemberFinder {
    private OwnMemberFinder() {}

    /** The member of this node, by the ids in its data or else by name and address. */
    public static Optional<Member> in(ClusterView view, Observation observation) {
        Optional<DataDirectory.Identity> identity = observation.identity();
        return identity.isPresent()
                ? identity.filter(own -> own.cluster().equals(view.id()))
                        .flatMap(own -> view.find(own.member()))
                        .filter(member -> !belongsToOtherInstance(member, observation))
                : view.members().stream()
                        .filter(member -> matchesNameOrAddress(member, observation))
                        .findFirst();
    }

    /** Whether the member belongs to another instance, so that the data is a copy. */
    private static boolean belongsToOtherInstance(Member member, Observation observation) {
        boolean runsHere = observation.ownEtcd() instanceof PeerState.Serving serving
                && serving.self().equals(member.id());
        return !runsHere && !ownerOf(member, observation).stream().allMatch(observation::isSelf);
    }

    /** The instance that the list gives to the member of this node's data. A note beside the data counts more than an address. */
    public static Optional<InstanceId> ownerOf(Member member, Observation observation) {
        boolean byAddress = InstanceId.isCustomName(member.name())
                && observation.dataDirectory().writtenOn().isEmpty()
                && !isHere(member, observation);
        return byAddress
                ? observation.group().instanceOf(member).map(Instance::id)
                : InstanceId.fromName(member.name());
    }

    /**
     * Whether name or address belong to this node. A name of another instance wins over the address, because addresses
     * are reused.
     */
    private static boolean matchesNameOrAddress(Member member, Observation observation) {
        return InstanceId.fromName(member.name())
                .map(observation.self().id()::equals)
                .orElseGet(() -> isHere(member, observation));
    }

    /**
     * Whether a cluster that is forming waits for this node as this member. At a reused address, it waits for the instance that had
     * it before, if etcd has run there: its votes must not be forgotten.
     */
    public static boolean isAwaited(Member member, Observation observation) {
        return matchesNameOrAddress(member, observation) || (!member.started() && isHere(member, observation));
    }

    /** Whether one of the member's peer URLs leads to this node. */
    public static boolean isHere(Member member, Observation observation) {
        LocalNode self = observation.self();
        Optional<Instance> instance = observation.group().find(self.id()).filter(held -> held.isAt(self.address()));
        return member.isAt(self.address())
                || (instance.isPresent()
                        && member.peerUrls().stream().map(PeerUrl::host).anyMatch(instance.get()::isAt));
    }

    /** Whether the member's peer URLs certainly do not lead to this node. */
    public static boolean isElsewhere(Member member, Observation observation) {
        return !isHere(member, observation)
                && member.peerUrls().stream().noneMatch(url -> url.host().isName());
    }
}
