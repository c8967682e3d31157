package io.etcdaws.platform.etcd;

import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/** Finds possible client URLs of a member. */
public final class ClientUrlCandidates {
    private ClientUrlCandidates() {}

    /** The hosts of its peer URLs with the client ports of other members. */
    public static Stream<EtcdEndpoint> of(Member member, List<EtcdEndpoint> others) {
        return member.peerUrls().stream()
                .flatMap(url -> at(url, member, others.stream().limit(1).map(other -> onThePortOf(other, url.host()))));
    }

    /** The member's own client URLs, but only on the same host: behind a load balancer another member would answer. */
    public static Stream<EtcdEndpoint> at(PeerUrl peerUrl, Member member, Stream<String> otherClientUrls) {
        return Stream.concat(member.clientUrls().stream().filter(text -> isAt(peerUrl.host(), text)), otherClientUrls)
                .map(clientUrl -> new EtcdEndpoint(peerUrl.host(), clientUrl, peerUrl.text()));
    }

    private static boolean isAt(HostAddress host, String clientUrl) {
        try {
            return PeerUrl.parse(clientUrl).host().equals(host);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static String onThePortOf(EtcdEndpoint other, HostAddress host) {
        String url = other.clientUrl();
        return PeerUrl.of(URI.create(url).getScheme(), host, PeerUrl.parse(url).port())
                .text();
    }
}
