package io.etcdaws.model.tag;

import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How far a running cluster is on its way to TLS. The group's record has the stage that the members must reach, and each node has its own. */
public enum TlsStage {
    OFF("http", "http"),
    /** Each member has its certificates, and serves clients with both schemes. */
    TRUST("http", "http", "https"),
    /** The members talk only over TLS. */
    PEERS("https", "https", "http"),
    /** Each client needs a user. That is a state of the data, so the nodes stay as in {@link #PEERS}. */
    AUTHENTICATION("https", "https", "http"),
    /** The plain client URL is gone, as in a cluster that began with TLS. */
    CLOSED("https", "https");

    /** The setting with the stage of a node. */
    public static final String VARIABLE = "ETCD_AWS_ETCD_TLS_STAGE";

    private final String scheme;
    private final String offered;

    TlsStage(String scheme, String... offered) {
        this.scheme = scheme;
        this.offered = String.join(",", offered);
    }

    public static Optional<TlsStage> parse(String text) {
        return Stream.of(values()).filter(it -> it.toString().equals(text)).findFirst();
    }

    /** Returns the stage of a node that has never been given one. */
    public static TlsStage impliedBy(String clientScheme) {
        return clientScheme.equals("https") ? CLOSED : OFF;
    }

    /** Returns the stage that a member's URLs show. Empty if it has not started, or if no stage has such URLs. */
    public static Optional<TlsStage> of(Member member) {
        return Stream.of(OFF, TRUST, PEERS, CLOSED)
                .filter(it -> schemesOf(member.peerUrlTexts()).equals(Set.of(it.scheme))
                        && schemesOf(member.clientUrls()).equals(Set.copyOf(it.clientSchemes())))
                .findFirst();
    }

    private static Set<String> schemesOf(List<String> urls) {
        return urls.stream().map(url -> url.replaceFirst(":.*", "")).collect(Collectors.toSet());
    }

    /** Returns the scheme of a node's peer port. etcd-aws calls the client ports with it, too, because the stages on both sides serve it there. */
    public String scheme() {
        return scheme;
    }

    /** Returns the schemes of a member's client port. */
    public List<String> clientSchemes() {
        return List.of(offered.split(","));
    }

    /** Returns the stage that each node has while the group has this one. */
    public TlsStage ofNodes() {
        return this == AUTHENTICATION ? PEERS : this;
    }

    public boolean isBefore(TlsStage other) {
        return compareTo(other) < 0;
    }

    /** Returns whether nodes of the two stages can work together. */
    public boolean worksWith(TlsStage other) {
        List<TlsStage> ofNodes = List.of(OFF, TRUST, PEERS, CLOSED);
        return Math.abs(ofNodes.indexOf(ofNodes()) - ofNodes.indexOf(other.ofNodes())) <= 1;
    }

    /** Returns whether other members may have another scheme on their peer port. */
    public boolean mixesPeerSchemes() {
        return this == TRUST || this == PEERS;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
