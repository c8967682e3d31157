package io.etcdaws.model.etcd;

import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The content of the peers file, independent of its format.
 *
 * @param state whether etcd forms a cluster or joins one
 * @param name this node's member name
 * @param entries the members with their peer URLs, sorted by name; a member with several URLs has several entries
 * @param token the token of a new cluster; empty otherwise, or if etcd uses its own
 * @param proxy whether this node is not a member
 */
public record InitialCluster(State state, String name, List<Entry> entries, String token, boolean proxy) {
    /** The values of {@code ETCD_INITIAL_CLUSTER_STATE}. */
    public enum State {
        NEW,
        EXISTING
    }

    /** A member and one of its peer URLs. */
    public record Entry(String name, String peerUrl) {
        @Override
        public String toString() {
            return name + "=" + peerUrl;
        }
    }

    public InitialCluster {
        entries = entries.stream()
                .sorted(Comparator.comparing(Entry::name).thenComparing(Entry::peerUrl))
                .toList();
    }

    /** The peer URLs of this node's member. */
    public List<PeerUrl> ownPeerUrls() {
        return entries.stream()
                .filter(entry -> entry.name().equals(name))
                .map(entry -> PeerUrl.parse(entry.peerUrl()))
                .toList();
    }

    /** The hosts of all members, each once. */
    public List<HostAddress> hosts() {
        return entries.stream()
                .map(entry -> PeerUrl.parse(entry.peerUrl()).host())
                .distinct()
                .toList();
    }

    /** Whether other machines may reach a node with these addresses at its peer URL. A DNS name may lead anywhere. */
    public boolean mayLeadTo(HostAddress primary, Set<HostAddress> others) {
        return ownPeerUrls().stream()
                .map(PeerUrl::host)
                .anyMatch(
                        host -> host.equals(primary) || (!host.isLocal() && (host.isName() || others.contains(host))));
    }

    public boolean listsOthers() {
        return entries.stream().anyMatch(entry -> !entry.name().equals(name));
    }

    public InitialCluster withoutToken() {
        return new InitialCluster(state, name, entries, "", proxy);
    }
}
