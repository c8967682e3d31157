package io.etcdaws.membership.rules.advice;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;

/** Finds out that the cluster uses IPv6 where {@code group.ip-family} chooses IPv4, or the reverse. */
public final class IpFamilyMismatch {
    private IpFamilyMismatch() {}

    /** Returns the address at which an instance's etcd answers, if it answers only in the other IP family. */
    public static Optional<HostAddress> on(Instance instance, Observation seen) {
        if (!seen.etcdOn(instance).stream().allMatch(ClusterFinder::isUnresponsive)) {
            return Optional.empty();
        }
        return instance.addressesOfOtherFamily(seen.self().address()).stream()
                .filter(address -> !seen.peers()
                        .getOrDefault(address, PeerState.Silent.NOT_ASKED)
                        .reportedMembers()
                        .isEmpty())
                .findFirst();
    }

    /**
     * Returns a problem if the members use another IP family than this node would join with. An etcd that answers in both families shows that
     * the members can use both.
     */
    public static Optional<Problem> ofCluster(ClusterView view, Observation seen) {
        HostAddress own = seen.self().address();
        List<HostAddress> hosts = view.voters().stream()
                .map(Member::peerUrls)
                .flatMap(List::stream)
                .map(PeerUrl::host)
                .toList();
        boolean answersInOwnFamily = seen.peers().entrySet().stream()
                .anyMatch(peer -> peer.getKey().isIpv6() == own.isIpv6()
                        && peer.getValue().reportedCluster().equals(Optional.of(view.id())));
        if (answersInOwnFamily || !hosts.stream().allMatch(host -> host.isInOtherFamilyThan(own))) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                "the members use " + nameOf(!own.isIpv6()) + ", but this node would join at " + own,
                toUse(!own.isIpv6())));
    }

    public static Fix toUse(boolean ipv6) {
        String value = ipv6 ? "ipv6" : "ipv4";
        return Fix.of(
                        "the cluster uses " + nameOf(ipv6) + ", so set group.ip-family to " + value
                                + " on all nodes, and in the launch template. With setup, run as root on each node",
                        EtcdAwsCommand.setIpFamily(value))
                .at(Fix.Machine.EACH);
    }

    private static String nameOf(boolean ipv6) {
        return ipv6 ? "IPv6" : "IPv4";
    }
}
