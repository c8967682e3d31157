package io.etcdaws.membership.rules.change;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;

/**
 * A voter that no other instance can reach at its peer URLs (rule {@code correct-peer-url} in docs/reference/rules.md).
 *
 * @param address the address of its instance, where its etcd has just answered
 */
public record UnusablePeerUrl(Member voter, Instance instance, HostAddress address) {
    public static List<UnusablePeerUrl> in(ClusterView view, Observation observation) {
        return view.voters().stream()
                .filter(Member::started)
                .flatMap(voter -> of(voter, view, observation).stream())
                .toList();
    }

    private static Optional<UnusablePeerUrl> of(Member voter, ClusterView view, Observation observation) {
        return observation
                .instanceOf(voter)
                .filter(instance -> voter.peerUrls().stream().noneMatch(url -> mayLeadTo(instance, url.host(), voter)))
                .flatMap(instance -> instance.address()
                        .filter(address ->
                                ClusterFinder.isMember(observation.peers().get(address), voter.id(), view.id()))
                        .map(address -> new UnusablePeerUrl(voter, instance, address)));
    }

    /**
     * Returns whether a host may lead to the voter's instance. A DNS name may lead anywhere. The address of a member that an operator has named may,
     * too, for example through NAT.
     */
    private static boolean mayLeadTo(Instance instance, HostAddress host, Member voter) {
        boolean isOperators = host.isName() || InstanceId.fromName(voter.name()).isEmpty();
        return instance.isAt(host) || (isOperators && !host.isLocal());
    }

    /** Returns whether the voter's peer URL may change: no member has the new address, and the change keeps the quorum. */
    public boolean mayChangeTo(PeerUrl url, ClusterView view) {
        return view.members().stream().noneMatch(other -> other.isAt(address))
                && (keepsQuorum(url, view) || isSureOf(url, view));
    }

    /** The other voters are already connected, whatever their URLs say. */
    private boolean keepsQuorum(PeerUrl url, ClusterView view) {
        return view.marginAfter(new Update(voter, url), view::healthy) >= 0;
    }

    /**
     * Returns whether the new URL is certain enough for a cluster of one or two, where a wrong URL would cost the quorum. Only the host may
     * differ. The only voter may also lose the scheme and port of a local URL, because no other member has ever used them.
     */
    private boolean isSureOf(PeerUrl url, ClusterView view) {
        int voters = view.voters().size();
        return voters <= 2
                && view.voters().stream().allMatch(view::healthy)
                && voter.peerUrls().stream()
                        .anyMatch(old -> old.differsOnlyInHost(url)
                                || (voters == 1 && old.host().isLocal()));
    }

    public String describe() {
        return "no other instance can reach " + voter + " at " + String.join(" or ", voter.peerUrlTexts())
                + ", and its etcd answers at a new address, " + address;
    }

    /** Returns the fix. It names the new URL only on a member, because only a member's settings have the cluster's peer scheme and port. */
    public Fix fix(DecisionPolicy policy) {
        return policy.role() == DecisionPolicy.Role.MEMBER
                ? Fix.of(
                                "periodic mode corrects the peer URL when that is safe. Without periodic mode, run on a member",
                                ExternalCommand.setPeerUrl(
                                        voter.id(), policy.peerUrl(address).text()))
                        .at(Fix.Machine.ONE)
                : Fix.of(
                                "periodic mode corrects the peer URL when that is safe. If it does not, run on a member",
                                EtcdAwsCommand.DOCTOR)
                        .at(Fix.Machine.ONE);
    }

    public Finding condition(DecisionPolicy policy) {
        return new Finding(Finding.Kind.UNUSABLE_PEER_URL, describe(), fix(policy));
    }
}
