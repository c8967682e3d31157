package io.etcdaws.model.etcd;

import java.util.List;

/**
 * An entry of etcd's member list.
 *
 * @param name empty until the member has started
 * @param peerUrls at least one
 * @param clientUrls empty until the member has started
 * @param learner whether the member has no vote yet
 */
public record Member(MemberId id, String name, List<PeerUrl> peerUrls, List<String> clientUrls, boolean learner) {
    public Member {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    public boolean voter() {
        return !learner;
    }

    /** Whether its etcd has ever run. It may be down now. */
    public boolean started() {
        return !clientUrls.isEmpty();
    }

    public List<String> peerUrlTexts() {
        return peerUrls.stream().map(PeerUrl::text).toList();
    }

    /** Whether its peer URLs have only DNS names, which may lead to any instance. */
    public boolean hasOnlyDnsNames() {
        return peerUrls.stream().allMatch(url -> url.host().isName());
    }

    public boolean isAt(HostAddress address) {
        return peerUrls.stream().anyMatch(url -> url.host().equals(address));
    }

    /** Its name, which is usually its instance's id; before its first start, its address. */
    @Override
    public String toString() {
        return name.isEmpty() ? "the new member at " + peerUrls.getFirst().host() : name;
    }

    /** Its name with its id, peer URL and role, to recognize it in etcd's own logs and lists. */
    public String details() {
        return (name.isEmpty() ? "new member" : name) + " (" + id + " at " + peerUrls.getFirst()
                + (learner ? ", learner" : "") + (started() ? "" : ", never started") + ")";
    }
}
